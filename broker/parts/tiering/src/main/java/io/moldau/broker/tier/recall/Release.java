package io.moldau.broker.tier.recall;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.moldau.broker.jobs.Cancellation;
import io.moldau.broker.log.Log;
import io.moldau.broker.log.LogTier;
import io.moldau.broker.log.segment.OffsetRange;
import io.moldau.broker.partition.Role;
import io.moldau.broker.tier.Duty;
import io.moldau.broker.tier.ManifestKeeper;
import io.moldau.broker.tier.SoleWriter;
import io.moldau.broker.tier.TieredReplica;
import io.moldau.broker.tier.bucket.Manifest;
import io.moldau.broker.tier.bucket.RemotePartition;
import io.moldau.broker.tier.upload.DiskProof;
import io.moldau.broker.tier.upload.Lineage;
import io.moldau.broker.tier.upload.Salvage;
import io.moldau.broker.tier.upload.Sweep;
import io.moldau.config.RemoteConfig;
import io.moldau.config.TopicTiering;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.CheckRecallResponse;
import io.moldau.protocol.transport.client.Backoff;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A leader's last duty once tiering is off: deletes the partition's objects, after every assigned replica has confirmed
 * that its disk has their records. An empty manifest stays until the topic is deleted, and fences former leaders.
 */
public final class Release implements Duty {

    private static final Logger LOG = LoggerFactory.getLogger(Release.class);

    private static final long NEVER = Long.MAX_VALUE;

    private final TieredReplica replica;
    private final ManifestKeeper manifests;
    private final RecallChecks checks;
    private final DiskProof proof;
    private final RecallJob job;

    /** The leader epoch to which the other fields belong, or −1. */
    private int epoch = -1;

    private long dueMs;

    /** Whether it looks once more, for the writes that have landed late. */
    private boolean repeats;

    /** How often the replicas were asked in vain. The known manifest serves meanwhile: the write checks it. */
    private int waits;

    public Release(TieredReplica replica, RecallChecks checks) {
        this.replica = replica;
        this.manifests = replica.manifests();
        this.checks = checks;
        this.proof = new DiskProof(replica);
        this.job = new RecallJob(
                replica,
                "objects of " + replica.partition().id(),
                "wait for every replica, then delete the objects",
                Cancellation.refused("the objects stay only if the topic is tiered again"));
    }

    @Override
    public String name() {
        return "deleting the objects";
    }

    @Override
    public void onChange() {
        if (tiering().enabled() || manifests.leaderEpoch() != epoch) {
            job.cancel(tiering().enabled() ? "the topic is tiered again" : "the leader has changed");
            epoch = -1;
        }
    }

    @Override
    public @Nullable CompletableFuture<?> step() {
        if (!isInCharge()) {
            return null;
        } else if (epoch != manifests.leaderEpoch()) {
            epoch = manifests.leaderEpoch();
            dueMs = nowMs();
            repeats = true;
            waits = 0;
        }
        if (nowMs() < dueMs) {
            return null;
        }
        CompletableFuture<@Nullable Manifest> current =
                waits > 0 ? completedFuture(manifests.known()) : Salvage.readForRelease(replica);
        return current.thenCompose(this::release).whenComplete((done, error) -> {
            if (error != null) {
                waits = 0;
                job.waits(String.valueOf((error.getCause() == null ? error : error.getCause()).getMessage()));
            }
        });
    }

    private TopicTiering tiering() {
        return TopicTiering.of(replica.log().config());
    }

    private boolean isInCharge() {
        return manifests.leaderEpoch() >= 0
                && !tiering().enabled()
                && replica.log().mayRemoveRecords()
                && replica.log().head().isSettled()
                && !replica.log().tier().isMarked();
    }

    private boolean goesOn() {
        return isInCharge() && epoch == manifests.leaderEpoch();
    }

    private long nowMs() {
        return replica.ports().clock().monotonicMs();
    }

    private CompletableFuture<Boolean> release(@Nullable Manifest manifest) {
        if (!goesOn()) {
            return completedFuture(false);
        } else if (manifests.contest() != null) {
            // A contest ends, and so does an outage of the store: the step is tried again.
            return CompletableFuture.failedFuture(new IOException(manifests.contest()));
        } else if (manifests.obstacle() != null) {
            LOG.warn(
                    "{} leaves its directory in the bucket alone: {}",
                    replica.partition().id(),
                    manifests.obstacle());
            dueMs = NEVER;
            return completedFuture(false);
        } else if (!replica.ports().writer().isOriginal()) {
            return CompletableFuture.failedFuture(new IOException(SoleWriter.MAY_BE_COPY));
        } else if (manifest == null) {
            // A first upload may have begun.
            RemotePartition objects = replica.objects();
            return objects.listAll()
                    .thenCombine(
                            objects.bucket().call(store -> store.unfinished(objects.directory())),
                            (keys, uploads) -> keys.isEmpty() && uploads.isEmpty())
                    .thenCompose(none -> none
                            ? completedFuture(onReleased())
                            : empty(Manifest.empty(replica.ports().clusterId(), 0)));
        } else if (manifest.segmentCount() == 0) {
            return repeats ? empty(manifest) : sweep(manifest);
        }
        job.begin();
        job.remaining(0);
        if (!manifest.releasing() && isOnDisk(manifest)) {
            // Before the replicas are asked: one that sees tiering on again must not rely on what is about to go.
            manifests.release();
            return manifests.write(manifest.withReleasing(true)).thenCompose(this::release);
        }
        return objection(manifest).thenCompose(objection -> {
            if (objection.isEmpty()) {
                return empty(manifest);
            }
            job.waits(objection.get());
            RemoteConfig config = replica.ports().config().get();
            long delayMs = new Backoff(
                            config.retryMs(),
                            config.maxRetryMs(),
                            replica.ports().random())
                    .delayMs(++waits);
            dueMs = nowMs() + delayMs;
            replica.loop().schedule(delayMs, replica::work);
            return completedFuture(false);
        });
    }

    /** Whether the leader has the manifest's records, as far as they are not deleted. */
    private boolean isOnDisk(Manifest manifest) {
        Log log = replica.log();
        return Math.max(Lineage.commonEnd(log, manifest), log.logStartOffset()) >= manifest.endOffset();
    }

    /** Why the manifest's records are still needed; empty if every replica has just confirmed that they are not. */
    private CompletableFuture<Optional<String>> objection(Manifest manifest) {
        Log log = replica.log();
        long common = Lineage.commonEnd(log, manifest);
        if (tiering().deleteOnDisable()) {
            return askReplicas(common);
        } else if (!isOnDisk(manifest)) {
            // No wait ends this, so it fails, which raises an alarm.
            return CompletableFuture.failedFuture(new IOException("the leader lacks the bucket's "
                    + new OffsetRange(common, manifest.endOffset()) + ". With " + TopicTiering.ENABLE
                    + "=true they become a stray"));
        }
        return proof.objection(manifest, this::goesOn)
                .thenCompose(found -> found.isPresent() ? completedFuture(found) : askReplicas(common));
    }

    private CompletableFuture<Optional<String>> askReplicas(long common) {
        List<Integer> assigned = assigned();
        CompletableFuture<Optional<String>> first = completedFuture(Optional.empty());
        for (int broker : assigned) {
            first = first.thenCombine(
                    checks.ask(broker, replica, common),
                    (earlier, answer) ->
                            earlier.or(() -> objection(answer).map(why -> "broker " + broker + ": " + why)));
        }
        return first.thenApply(found -> found.or(
                () -> assigned.equals(assigned()) ? Optional.empty() : Optional.of("the replicas have changed")));
    }

    private Optional<String> objection(CheckRecallResponse answer) {
        if (answer.errorCode() != ErrorCode.NONE.code()) {
            return Optional.of(String.valueOf(answer.errorMessage()));
        }
        return answer.logStartOffset() > replica.log().logStartOffset()
                ? Optional.of("its log starts at offset " + answer.logStartOffset())
                : Optional.empty();
    }

    private List<Integer> assigned() {
        return replica.partition().role() instanceof Role.Leader leader ? leader.replicas() : List.of();
    }

    /** No disk has the segments that are set aside: they stay until an operator discards them. */
    private CompletableFuture<Boolean> empty(Manifest manifest) {
        if (!goesOn()) {
            return completedFuture(false);
        }
        long start = replica.log().logStartOffset();

        return manifests
                .write(manifest.withSegments(List.of(), List.of())
                        .withOffsets(start, start, List.of())
                        .withReleasing(false))
                .thenCompose(written -> {
                    manifests.release();
                    replica.log().tier().setUploadedEnd(LogTier.UNKNOWN);
                    return sweep(manifest);
                });
    }

    private CompletableFuture<Boolean> sweep(Manifest emptied) {
        return Sweep.after(replica, emptied.pages(), emptied.segments()).thenApply(swept -> onReleased());
    }

    private boolean onReleased() {
        job.succeed("the bucket no longer has the records");
        dueMs = repeats ? nowMs() + replica.ports().config().get().recheckMs() : NEVER;
        repeats = false;
        waits = 0;
        return true;
    }
}
