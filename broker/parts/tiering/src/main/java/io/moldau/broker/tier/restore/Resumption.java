package io.moldau.broker.tier.restore;

import io.moldau.broker.log.Log;
import io.moldau.broker.log.RemoteLog;
import io.moldau.broker.log.checkpoint.StrayAlias;
import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.disk.DiskFile;
import io.moldau.broker.log.producer.ActiveProducer;
import io.moldau.broker.log.segment.SegmentFiles;
import io.moldau.broker.partition.EmptyLogGuard;
import io.moldau.broker.partition.LostLogs;
import io.moldau.broker.partition.PartitionState;
import io.moldau.broker.partition.RefusedReplicas;
import io.moldau.broker.partition.TransactionMarker;
import io.moldau.broker.tier.Duty;
import io.moldau.broker.tier.TieredReplica;
import io.moldau.broker.tier.bucket.BucketUse;
import io.moldau.broker.tier.bucket.Manifest;
import io.moldau.broker.tier.bucket.RemotePartition;
import io.moldau.broker.tier.upload.Lineage;
import io.moldau.broker.tier.upload.Salvage;
import io.moldau.config.RemoteConfig;
import io.moldau.config.TopicTiering;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.record.RecordBatch;
import io.moldau.protocol.runtime.Alarms;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the log of a new leader with the bucket. If the bucket reaches further, the log is set aside, and the
 * partition continues where the bucket ends. Until then the replica does not lead: {@link EmptyLogGuard} says which replica
 * waits, and how long.
 */
public final class Resumption implements Duty {
    private static final Logger LOG = LoggerFactory.getLogger(Resumption.class);

    /** The epochs that stay unused above a manifest's: clients may know later ones, of records that are lost. */
    static final int EPOCH_GAP = 1_000;

    public static final String ALARM = "leader-awaits-bucket";

    /** How long a leader waits for the bucket while nothing speaks against its log. */
    private static final long BRIEF_WAIT_MS = 5_000;

    private final TieredReplica replica;
    private final EmptyLogGuard continuity;
    private final EpochRequests epochs;
    private final BucketUse use;
    private final RefusedReplicas awaiting;
    private final LostLogs lostLogs;
    private final UnwrittenMark mark;

    /** The leader epoch that is about to end: the controller has given a higher one, or the log is being set aside. */
    private int supersededEpoch = -1;

    /** How far a manifest has reached beyond the log while the replica waits to lead; exclusive, or 0. */
    private long seenEnd;

    private boolean alarmed;

    /** @param awaiting the broker's {@link #alarm}, on the loop of {@code use} */
    public Resumption(
            TieredReplica replica, EpochRequests epochs, BucketUse use, RefusedReplicas awaiting, LostLogs lostLogs) {
        this.replica = replica;
        this.continuity = replica.partition().continuity();
        this.epochs = epochs;
        this.use = use;
        this.awaiting = awaiting;
        this.lostLogs = lostLogs;
        this.mark = new UnwrittenMark(replica.log(), continuity);
    }

    /** Names the leaders that cannot compare their logs. */
    public static RefusedReplicas alarm(Alarms alarms) {
        return new RefusedReplicas(
                alarms,
                ALARM,
                "%s: not served, because the log may lack records of the bucket, which cannot be read or lacks the manifest",
                "Mount or repair the bucket, and check " + RemoteConfig.URL
                        + "; server.log has the cause. To go on without it, set " + TopicTiering.LEADER_WAITS
                        + "=false on the topic: new records may then get the offsets of the bucket's.");
    }

    @Override
    public String name() {
        return "restoring";
    }

    @Override
    public void onChange() {
        PartitionState awaited = replica.partition().awaitedLeadership();
        if (awaited == null || replica.hasEnded()) {
            setAlarm(false);
            seenEnd = 0;
        } else {
            replica.loop().schedule(BRIEF_WAIT_MS, () -> stopWaiting(awaited));
        }
    }

    /** Leads without the bucket's answer, or else raises the alarm. */
    private void stopWaiting(PartitionState awaited) {
        if (!isAwaited(awaited) || !replica.log().dir().isOnline()) {
            return;
        } else if (continuity.insists()) {
            setAlarm(true);
        } else {
            if (!continuity.isAdopted()) {
                continuity.leadUnchecked();
            }
            takeLeadership();
        }
    }

    /** The bucket may lose the later records, or has lost them, and nothing else would show that they have existed. */
    private void takeLeadership() {
        Log log = replica.log();
        if (log.endOffset() < seenEnd && !continuity.isAdopted()) {
            LOG.warn(
                    "{} leads from offset {}, although the bucket has reached {}",
                    log.partition(),
                    log.endOffset(),
                    seenEnd);
            lostLogs.onShortLeader(log.partition(), log.dir());
        }
        replica.partition().takeLeadership();
    }

    private void setAlarm(boolean raised) {
        if (alarmed != raised) {
            alarmed = raised;
            TopicPartition id = replica.partition().id();
            use.loop().execute(() -> awaiting.set(id, raised));
        }
    }

    @Override
    public @Nullable CompletableFuture<?> step() {
        CompletableFuture<?> marking = mark.step();
        PartitionState awaited = replica.partition().awaitedLeadership();
        if (marking != null || replica.partition().role().leaderEpoch() == supersededEpoch) {
            return marking;
        } else if (awaited == null) {
            return checkLate();
        }
        CompletableFuture<Boolean> used =
                continuity.isKnownInBucket() ? CompletableFuture.completedFuture(true) : isNoted();
        return whileAwaited(awaited, used, isUsed -> isUsed ? compare(awaited) : leadUntiered(awaited))
                .whenComplete((led, error) -> {
                    if (error != null) {
                        replica.loop().execute(() -> stopWaiting(awaited));
                    }
                });
    }

    /** A leader that has not waited steps back if the bucket turns out to win, and it has written nothing since. */
    private @Nullable CompletableFuture<?> checkLate() {
        Manifest known = replica.manifests().known();
        int epoch = replica.manifests().leaderEpoch();
        if (known == null || epoch < 0) {
            return null;
        } else if (known.leaderEpoch() > epoch
                && foreign(known) == null
                && replica.manifests().contest() == null
                && replica.manifests().isUncompared(known)) {
            // The later epoch is the other writer's, and no election of this cluster would pass it.
            continuity.setUnchecked(true);
            return raiseEpoch(epoch, known);
        } else if (!continuity.isUnchecked()) {
            return null;
        } else if (foreign(known) == null && Lineage.isOutrun(replica.log(), known)) {
            // No leader continues a contested manifest, so one that need not wait would step back again and again.
            boolean wouldReturn = replica.manifests().contest() != null
                    && !replica.log().config().settings().getBoolean(TopicTiering.LEADER_WAITS);
            return wouldReturn ? requireUncontested() : raiseEpoch(epoch, known);
        }
        continuity.setUnchecked(false);
        return null;
    }

    /** Fails while the contest lasts, so that the duty is repeated after a pause. */
    private CompletableFuture<Boolean> requireUncontested() {
        return replica.manifests().read().thenCompose(manifest -> {
            String contest = replica.manifests().contest();
            return contest == null ? CompletableFuture.completedFuture(true) : refuse("is not continued: " + contest);
        });
    }

    private CompletableFuture<Boolean> leadUntiered(PartitionState awaited) {
        CompletableFuture<Boolean> led = lead(awaited, List.of());
        if (!replica.log().config().settings().isSet(TopicTiering.ENABLE)) {
            replica.retire();
        }
        return led;
    }

    private CompletableFuture<Boolean> isNoted() {
        return use.isNoted(
                        Objects.requireNonNull(replica.log().topicId()),
                        replica.partition().id().partition())
                .whenCompleteAsync((noted, error) -> {}, replica.loop());
    }

    private CompletableFuture<Boolean> compare(PartitionState awaited) {
        return whileAwaited(awaited, isAdopted(), adopted -> {
            continuity.setAdopted(adopted);
            return whileAwaited(
                    awaited,
                    readManifest(),
                    manifest -> manifest == null ? withoutManifest(awaited) : compare(awaited, manifest));
        });
    }

    /** A listing can take longer than a brief wait, so a replica that does not insist lists only without a manifest. */
    private CompletableFuture<@Nullable Manifest> readManifest() {
        return continuity.insists()
                ? Salvage.read(replica)
                : replica.manifests()
                        .read()
                        .thenCompose(found -> found == null && continuity.mayBeShort()
                                ? Salvage.read(replica)
                                : CompletableFuture.completedFuture(found));
    }

    /** An adoption leaves an alias in the directory, and the topic unconfirmed. */
    private CompletableFuture<Boolean> isAdopted() {
        Log log = replica.log();
        if (!log.config().isUnconfirmed()) {
            return CompletableFuture.completedFuture(false);
        }
        CompletableFuture<Boolean> found = new CompletableFuture<>();
        log.inDirectory(
                "reading the alias of",
                (disk, directory) -> StrayAlias.read(disk, directory) != null,
                has -> found.complete(has != null && has));
        return found;
    }

    private CompletableFuture<Boolean> withoutManifest(PartitionState awaited) {
        if (continuity.isAdopted()) {
            return lead(awaited, List.of());
        }
        return whileAwaited(
                awaited,
                isNoted(),
                noted -> noted
                        ? refuse("is missing in " + replica.ports().store().name()
                                + ", and the partition has had one. Check " + RemoteConfig.URL
                                + ", and that its volume is mounted")
                        : lead(awaited, List.of()));
    }

    private CompletableFuture<Boolean> refuse(String reason) {
        return CompletableFuture.failedFuture(
                new IOException(replica.objects().key(RemotePartition.MANIFEST) + " " + reason));
    }

    /** Why the manifest's records may be another cluster's; null if they are this one's. */
    private @Nullable String foreign(Manifest manifest) {
        return manifest.clusterId().equals(replica.ports().clusterId())
                ? null
                : "belongs to the cluster " + manifest.clusterId();
    }

    private CompletableFuture<Boolean> compare(PartitionState awaited, Manifest manifest) {
        Log log = replica.log();
        String foreign = foreign(manifest);
        if (foreign != null) {
            return log.endOffset() > 0 ? lead(awaited, List.of()) : refuse(foreign);
        }
        if (log.endOffset() > 0 && replica.manifests().isOverruled(manifest)) {
            continuity.setAdopted(true);
        }
        boolean isOutrun = !continuity.isAdopted() && Lineage.isOutrun(log, manifest);
        if (isOutrun) {
            continuity.doubt();
            seenEnd = Math.max(seenEnd, manifest.endOffset());
            if (replica.manifests().contest() != null) {
                return refuse("is not continued: " + replica.manifests().contest());
            }
        }
        if (manifest.leaderEpoch() > awaited.leaderEpoch()
                || ((isOutrun || replica.manifests().isOverruled(manifest))
                        && manifest.leaderEpoch() == awaited.leaderEpoch())) {
            return raiseEpoch(awaited.leaderEpoch(), manifest);
        } else if (isOutrun && log.sizeInBytes() > 0) {
            // Not deleted: only a manifest says that the bucket has these records.
            supersededEpoch = awaited.leaderEpoch();
            replica.partition()
                    .copyAgain("the log ended at offset %d, and the bucket has the partition up to %d"
                            .formatted(log.endOffset(), manifest.endOffset()));
            return CompletableFuture.completedFuture(false);
        }
        return whileAwaited(
                awaited,
                isOutrun ? skipToEnd(awaited, manifest) : finishSkip(awaited, manifest),
                skipped -> endTransactions(awaited, manifest));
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
    private CompletableFuture<Boolean> raiseEpoch(int leaderEpoch, Manifest manifest) {
        return epochs.raise(replica.log(), replica.ports().brokerId(), leaderEpoch, manifest.leaderEpoch() + EPOCH_GAP)
                .thenApplyAsync(
                        raised -> {
                            supersededEpoch = leaderEpoch;
                            return false;
                        },
                        replica.loop());
    }

    /** Completes when a log without batches durably ends at the manifest's end. */
    private CompletableFuture<Boolean> skipToEnd(PartitionState awaited, Manifest manifest) {
        Log log = replica.log();
        LOG.warn(
                "{} has lost its records, and continues at offset {}, where the bucket ends",
                log.partition(),
                manifest.endOffset());
        continuity.onSkip();
        if (Math.max(manifest.startOffset(), log.orderedStartOffset()) >= manifest.endOffset()) {
            log.truncateFullyAndStartAt(manifest.endOffset(), nowMs());
            return onceTruncated();
        }
        return whileAwaited(awaited, replica.tail(), tail -> restartAt(awaited, requireEnd(tail, manifest)));
    }

    /** A crash in a skip may have kept the new segment, and taken the epochs or the open transactions. */
    private CompletableFuture<Boolean> finishSkip(PartitionState awaited, Manifest manifest) {
        Log log = replica.log();
        if (log.sizeInBytes() > 0
                || !log.tier().hasRemoteRecords()
                || manifest.endOffset() != log.endOffset()
                || manifest.startOffset() >= manifest.endOffset()
                || Lineage.commonEnd(log, manifest) < log.endOffset()) {
            return onceTruncated();
        }
        boolean lacksEpochs = log.epochs().epochFor(log.endOffset() - 1) < 0;
        if (!lacksEpochs && !log.producers().describe().isEmpty()) {
            return onceTruncated();
        }
        return whileAwaited(awaited, replica.tail(), found -> {
            RemoteLog.Tail tail = requireEnd(found, manifest);
            return lacksEpochs || !LostMarkers.openIn(tail.producers()).isEmpty()
                    ? restartAt(awaited, tail)
                    : onceTruncated();
        });
    }

    private static RemoteLog.Tail requireEnd(RemoteLog.@Nullable Tail tail, Manifest manifest) {
        if (tail == null || tail.endOffset() != manifest.endOffset()) {
            throw new UncheckedIOException(new IOException("another leader still writes the manifest"));
        }
        return tail;
    }

    private CompletableFuture<Boolean> restartAt(PartitionState awaited, RemoteLog.Tail tail) {
        Log log = replica.log();
        long start = Math.max(tail.startOffset(), log.orderedStartOffset());
        return whileAwaited(
                awaited,
                log.tier().restartAt(tail, start, log.config().segments(), () -> isAwaited(awaited)),
                restarted -> restarted
                        ? onceTruncated()
                        : CompletableFuture.failedFuture(new IOException("the log cannot be changed")));
    }

    private CompletableFuture<Boolean> onceTruncated() {
        CompletableFuture<Boolean> durable = new CompletableFuture<>();
        replica.log().onceTruncated(() -> durable.complete(true));
        return durable;
    }

    private CompletableFuture<Boolean> endTransactions(PartitionState awaited, Manifest manifest) {
        List<ActiveProducer> stranded = continuity.strandedTransactions();
        if (stranded.isEmpty()) {
            return lead(awaited, List.of());
        }
        return whileAwaited(
                awaited,
                forceProducers(),
                forced -> whileAwaited(
                        awaited,
                        LostMarkers.of(stranded, replica.objects(), Lineage.viewOf(replica.log(), manifest)),
                        markers -> lead(awaited, markers)));
    }

    /** A crash that kept some of the markers, but not the snapshot before them, would leave the other transactions open. */
    private CompletableFuture<Boolean> forceProducers() {
        long offset = replica.log().localStartOffset();
        CompletableFuture<Boolean> forced = new CompletableFuture<>();
        replica.log()
                .inDirectory(
                        "forcing a producer snapshot of",
                        (disk, directory) -> {
                            String path = SegmentFiles.path(directory, offset, SegmentFiles.SNAPSHOT);
                            if (disk.exists(path)) {
                                try (DiskFile file = disk.open(path, Disk.Access.WRITE)) {
                                    file.force();
                                }
                                disk.syncDirectory(directory);
                            }
                            return true;
                        },
                        done -> forced.complete(done != null));
        return forced;
    }

    private CompletableFuture<Boolean> lead(PartitionState awaited, List<TransactionMarker> markers) {
        for (TransactionMarker end : markers) {
            ByteBuffer batch = end.marker().toBatch(end.producerId(), end.producerEpoch(), nowMs());
            var unused =
                    replica.log().appendAsCoordinator(new RecordBatch().wrap(batch, 0), awaited.leaderEpoch(), nowMs());
        }
        takeLeadership();
        return CompletableFuture.completedFuture(true);
    }

    private long nowMs() {
        return replica.ports().clock().wallMs();
    }
}
