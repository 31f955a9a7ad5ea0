package io.moldau.broker.tier.recall;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.moldau.broker.log.Log;
import io.moldau.broker.log.LogHead;
import io.moldau.broker.log.checkpoint.EpochStart;
import io.moldau.broker.log.segment.OffsetRange;
import io.moldau.broker.tier.Duty;
import io.moldau.broker.tier.TieredReplica;
import io.moldau.broker.tier.bucket.BucketUse;
import io.moldau.broker.tier.bucket.LostRecordsException;
import io.moldau.broker.tier.bucket.Manifest;
import io.moldau.broker.tier.upload.Lineage;
import io.moldau.broker.tier.upload.Salvage;
import io.moldau.config.RemoteConfig;
import io.moldau.config.TopicTiering;
import io.moldau.protocol.wire.Uuid;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives a log its oldest records back from the bucket, if they have left the disk without an order. While the log's start
 * is not {@link LogHead#isSettled settled}, the replica changes nothing in the bucket.
 */
public final class StartCheck implements Duty {
    private static final Logger LOG = LoggerFactory.getLogger(StartCheck.class);

    private final TieredReplica replica;
    private final Log log;
    private final BucketUse use;

    /** What the other duties knew of the bucket at the last look. */
    private @Nullable Manifest known;

    /** When to look again for missing records, which another leader may still upload; on the monotonic clock. */
    private long dueMs = Long.MIN_VALUE;

    public StartCheck(TieredReplica replica, BucketUse use) {
        this.use = use;
        this.replica = replica;
        this.log = replica.log();
    }

    @Override
    public String name() {
        return "looking for the oldest records";
    }

    @Override
    public void onChange() {
        log.head().compared(LogHead.NONE);
    }

    @Override
    public @Nullable CompletableFuture<?> step() {
        boolean isDue = !log.head().isSettled()
                || (!isOrdered() && !Objects.equals(known, replica.manifests().known()))
                || (log.head().missing() != null && nowMs() >= dueMs);
        if (!isDue || !mayChange()) {
            return null;
        }
        known = replica.manifests().known();
        // The claim, which rebuilds a lost manifest otherwise, waits for the start.
        CompletableFuture<?> salvaged =
                !isOrdered() && replica.manifests().leaderEpoch() >= 0 ? Salvage.read(replica) : completedFuture(true);
        return salvaged.thenCompose(done -> replica.objects().manifest()).thenCompose(stored -> {
            dueMs = nowMs() + replica.ports().config().get().intervalMs();
            return mayChange() ? compare(stored == null ? null : stored.manifest()) : completedFuture(false);
        });
    }

    private boolean isOrdered() {
        return log.orderedStartOffset() == log.logStartOffset();
    }

    private boolean wouldUpload() {
        return replica.manifests().leaderEpoch() >= 0
                && TopicTiering.of(log.config()).enabled()
                && !replica.partition().continuity().isAdopted();
    }

    private boolean mayChange() {
        return !replica.hasEnded()
                && !log.integrity().context().isClosed()
                && log.dir().isOnline()
                && !log.isTruncating();
    }

    private long nowMs() {
        return replica.ports().clock().monotonicMs();
    }

    private CompletableFuture<Boolean> compare(@Nullable Manifest manifest) {
        if (manifest == null) {
            return isOrdered() ? settle() : withoutManifest();
        } else if (!manifest.clusterId().equals(replica.ports().clusterId())) {
            return settle();
        }
        // A manifest's start is a stored order.
        log.advanceLogStartOffset(Math.min(manifest.startOffset(), log.logStartOffset()));
        OffsetRange missing = log.head().missing();
        long from = isOrdered() && missing != null ? missing.start() : log.orderedStartOffset();
        if (!isOrdered() && missing == null && manifest.endOffset() <= from && wouldUpload()) {
            // Nothing else shows this loss, and no upload can continue the manifest.
            return failedFuture(new LostRecordsException(
                    replica.ports().store().name() + " lacks " + new OffsetRange(from, log.logStartOffset())
                            + ", which no order has deleted. If no copy exists, delete the records before offset "
                            + log.logStartOffset()));
        } else if ((isOrdered() && missing == null)
                || manifest.startOffset() > log.logStartOffset()
                || manifest.endOffset() <= from) {
            return settle();
        }
        var offsets =
                new OffsetRange(from, Math.min(manifest.endOffset(), log.head().firstStoredOffset()));
        if (!precedesLog(manifest, offsets.end())) {
            return failedFuture(new LostRecordsException(
                    "the bucket's " + offsets + " have other leader epochs than the log, and no"
                            + " order has deleted them. Elect another replica, or delete the records before offset "
                            + offsets.end()));
        }
        LOG.warn("{} takes {} from the bucket: no order has deleted them", log.partition(), offsets);
        return log.tier()
                .continueBelow(
                        manifest.endOffset(), manifest.epochs(), log.config().segments());
    }

    /** An empty or wrong bucket says nothing about a partition that has had a manifest. */
    private CompletableFuture<Boolean> withoutManifest() {
        long start = log.logStartOffset();
        return hasHadManifest()
                .whenCompleteAsync((noted, error) -> {}, replica.loop())
                .thenCompose(noted -> noted
                        ? failedFuture(new IOException(replica.ports().store().name()
                                + " lacks the manifest, which may list records below offset " + start + ". Check "
                                + RemoteConfig.URL
                                + "; only if the objects are lost as well, delete the records before that offset"))
                        : settle());
    }

    /** A recovery loses the store's note. The start that no order explains renews it, so that it outlasts the confirmation. */
    private CompletableFuture<Boolean> hasHadManifest() {
        Uuid topicId = Objects.requireNonNull(log.topicId());
        int partition = log.partition().partition();
        boolean mayLackNote = log.config().isUnconfirmed() && wouldUpload();
        return use.isNoted(topicId, partition)
                .thenCompose(noted -> noted || !mayLackNote
                        ? completedFuture(noted)
                        : use.note(topicId, List.of(partition)).thenApply(created -> true));
    }

    /** Whether the bucket's records below an offset can be those of this log. */
    private boolean precedesLog(Manifest manifest, long end) {
        List<EpochStart> own = log.epochs().entries();
        return Lineage.commonEnd(log, manifest) >= end
                && (own.isEmpty()
                        || manifest.epochs().stream()
                                .noneMatch(each -> each.startOffset()
                                                < Math.min(end, own.get(0).startOffset())
                                        && each.epoch() > own.get(0).epoch()));
    }

    private CompletableFuture<Boolean> settle() {
        log.head().compared(log.logStartOffset());
        return completedFuture(true);
    }
}
