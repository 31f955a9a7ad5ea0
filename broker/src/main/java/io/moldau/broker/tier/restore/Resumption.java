package io.moldau.broker.tier.restore;

import io.moldau.broker.log.Log;
import io.moldau.broker.log.producer.ActiveProducer;
import io.moldau.broker.partition.Continuity;
import io.moldau.broker.partition.PartitionState;
import io.moldau.broker.partition.TransactionMarker;
import io.moldau.broker.tier.Duty;
import io.moldau.broker.tier.TieredReplica;
import io.moldau.broker.tier.bucket.Manifest;
import io.moldau.protocol.record.RecordBatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a leader that has lost its records continue where the bucket ends. Until then the replica does not lead: see
 * {@link Continuity}.
 */
public final class Resumption implements Duty {
    private static final Logger LOG = LoggerFactory.getLogger(Resumption.class);

    /** The epochs that stay unused above a manifest's: clients may know later ones, of records that are lost. */
    static final int EPOCH_GAP = 1_000;

    private final TieredReplica replica;
    private final EpochRequests epochs;
    private final UnwrittenMark mark;

    /** The leadership for which the controller has given a higher epoch, which is on its way. */
    private @Nullable PartitionState superseded;

    public Resumption(TieredReplica replica, EpochRequests epochs) {
        this.replica = replica;
        this.epochs = epochs;
        this.mark = new UnwrittenMark(replica.log(), replica.partition().continuity());
    }

    @Override
    public String name() {
        return "restoring";
    }

    @Override
    public @Nullable CompletableFuture<?> step() {
        CompletableFuture<?> marking = mark.step();
        PartitionState awaited = replica.partition().awaitedLeadership();
        if (marking != null || awaited == null || awaited.equals(superseded)) {
            return marking;
        } else if (replica.partition().continuity().past() == Continuity.Past.UNWRITTEN) {
            replica.partition().takeLeadership();
            return null;
        }
        return whileAwaited(awaited, replica.objects().manifest(), stored -> {
            if (stored == null) {
                return lead(awaited, List.of());
            }
            Manifest manifest = stored.manifest();
            return (manifest.endOffset() > replica.log().endOffset() && manifest.leaderEpoch() >= awaited.leaderEpoch())
                            || manifest.leaderEpoch() > awaited.leaderEpoch()
                    ? raiseEpoch(awaited, manifest)
                    : whileAwaited(
                            awaited, skipToEnd(awaited, manifest), skipped -> endTransactions(awaited, manifest));
        });
    }

    private boolean isAwaited(PartitionState awaited) {
        return !replica.hasEnded() && awaited.equals(replica.partition().awaitedLeadership());
    }

    private <T extends @Nullable Object> CompletableFuture<Boolean> whileAwaited(
            PartitionState awaited, CompletableFuture<T> first, Function<T, CompletableFuture<Boolean>> next) {
        return first.thenCompose(
                result -> isAwaited(awaited) ? next.apply(result) : CompletableFuture.completedFuture(false));
    }

    /** Before the log takes the bucket's epochs: with these it would count as newer than the metadata. */
    private CompletableFuture<Boolean> raiseEpoch(PartitionState awaited, Manifest manifest) {
        return epochs.raise(replica.log(), awaited, manifest.leaderEpoch() + EPOCH_GAP)
                .thenApplyAsync(
                        raised -> {
                            superseded = awaited;
                            return false;
                        },
                        replica.loop());
    }

    /** Completes when the log durably ends at the manifest's end, or beyond it. */
    private CompletableFuture<Boolean> skipToEnd(PartitionState awaited, Manifest manifest) {
        Log log = replica.log();
        if (manifest.endOffset() <= log.endOffset() || log.sizeInBytes() > 0) {
            return onceTruncated();
        }
        LOG.warn(
                "{} has lost its records, and continues at offset {}, where the bucket ends",
                log.partition(),
                manifest.endOffset());
        if (Math.max(manifest.startOffset(), log.logStartOffset()) >= manifest.endOffset()) {
            log.truncateFullyAndStartAt(manifest.endOffset(), nowMs());
            return onceTruncated();
        }
        return whileAwaited(awaited, replica.tail(), tail -> {
            if (tail == null || tail.endOffset() != manifest.endOffset()) {
                throw new UncheckedIOException(new IOException("another leader still writes the manifest"));
            }
            long start = Math.max(tail.startOffset(), log.logStartOffset());
            return whileAwaited(
                    awaited,
                    log.tier().restartAt(tail, start, log.config().segments(), () -> isAwaited(awaited)),
                    restarted -> restarted
                            ? onceTruncated()
                            : CompletableFuture.failedFuture(new IOException("the log cannot be changed")));
        });
    }

    private CompletableFuture<Boolean> onceTruncated() {
        CompletableFuture<Boolean> durable = new CompletableFuture<>();
        replica.log().onceTruncated(() -> durable.complete(true));
        return durable;
    }

    private CompletableFuture<Boolean> endTransactions(PartitionState awaited, Manifest manifest) {
        List<ActiveProducer> stranded = replica.partition().continuity().strandedTransactions();
        return whileAwaited(
                awaited, LostMarkers.of(stranded, replica.objects(), manifest), markers -> lead(awaited, markers));
    }

    private CompletableFuture<Boolean> lead(PartitionState awaited, List<TransactionMarker> markers) {
        for (TransactionMarker end : markers) {
            ByteBuffer batch = end.marker().toBatch(end.producerId(), end.producerEpoch(), nowMs());
            var unused =
                    replica.log().appendAsCoordinator(new RecordBatch().wrap(batch, 0), awaited.leaderEpoch(), nowMs());
        }
        replica.partition().takeLeadership();
        return CompletableFuture.completedFuture(true);
    }

    private long nowMs() {
        return replica.ports().clock().wallMs();
    }
}
