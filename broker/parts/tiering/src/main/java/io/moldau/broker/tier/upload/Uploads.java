package io.moldau.broker.tier.upload;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.moldau.broker.log.LeaderEpochs;
import io.moldau.broker.log.Log;
import io.moldau.broker.log.LogIntegrity.Sealed;
import io.moldau.broker.log.Quarantine;
import io.moldau.broker.log.checkpoint.EpochStart;
import io.moldau.broker.log.segment.LogSlice;
import io.moldau.broker.log.segment.OffsetRange;
import io.moldau.broker.log.segment.SegmentExtent;
import io.moldau.broker.tier.Duty;
import io.moldau.broker.tier.TieredReplica;
import io.moldau.broker.tier.bucket.Manifest;
import io.moldau.broker.tier.bucket.ManifestPage;
import io.moldau.broker.tier.bucket.RemoteSegment;
import io.moldau.config.TopicTiering;
import io.moldau.protocol.runtime.Clock;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A leader's uploads: each continues at the manifest's end, and ends with a local segment. */
final class Uploads implements Duty {
    /** The manifest names this many segments itself, and then moves them into a page. */
    static final int PAGE_SEGMENTS = 100;

    private static final long FIRST_WAIT_MS = 10;

    private static final long MIN_SEGMENT_MS = 1_000;

    private final TieredReplica replica;
    private final Log log;
    private final Turn turn;
    private final UploadMeter meter;
    private final Supplier<CompletableFuture<Boolean>> describeTopic;
    private final Wakeup wakeup;
    private final Orphans orphans;

    /** The end of the last segment whose upload has asked for an audit. */
    private long suspectedEnd = -1;

    /** How long to wait for the followers, the transactions and the flush of a sealed segment. */
    private long waitMs = FIRST_WAIT_MS;

    /** The last time at which all records were uploaded or sealed, on the monotonic clock; unknown at first. */
    private OptionalLong cleanMs = OptionalLong.empty();

    Uploads(
            TieredReplica replica,
            UploadLimiter turns,
            Orphans orphans,
            UploadMeter meter,
            Supplier<CompletableFuture<Boolean>> describeTopic) {
        this.replica = replica;
        this.log = replica.log();
        this.turn = new Turn(replica, turns);
        this.orphans = orphans;
        this.meter = meter;
        this.describeTopic = describeTopic;
        this.wakeup = new Wakeup(replica);
        log.tier().onRoll(() -> {
            waitMs = FIRST_WAIT_MS;
            cleanMs = OptionalLong.of(replica.ports().clock().monotonicMs());
            replica.loop().execute(replica::work);
        });
    }

    @Override
    public String name() {
        return "uploading";
    }

    @Override
    public @Nullable CompletableFuture<?> step() {
        Manifest manifest = replica.manifests().claimed();
        if (manifest == null || !mayUpload() || manifest.endOffset() < log.localStartOffset()) {
            return null;
        }
        long from = manifest.endOffset();
        if (from >= log.integrity().sealedEnd()) {
            sealIfOld(manifest);
            return null;
        }
        // A record that a crash could take away would later be replaced by another one.
        long stable = Math.min(log.lastStableOffset(), log.recoveryPoint());
        Sealed local = log.integrity()
                .sealed(OffsetRange.ALL.from(from))
                .takeWhile(each -> each.offsets().end() <= stable)
                .filter(each -> bytesBelow(log, each.segment().extent(), from) < each.sizeInBytes())
                .findFirst()
                .orElse(null);
        if (local == null) {
            awaitStable();
            return null;
        } else if (manifest.generation() == 0 && !replica.partition().isStartUndisputed()) {
            // Replicas take a manifest's start for an order.
            return CompletableFuture.failedFuture(new IOException("another replica may have records before offset "
                    + from + ", and no order has deleted them. Start all replicas; then let the one with the oldest"
                    + " records lead, or delete these records"));
        }
        long position = bytesBelow(log, local.segment().extent(), from);
        var offsets = new OffsetRange(from, local.offsets().end());
        return turn.take(local.sizeInBytes() - position, () -> {
            meter.copyRequested(log.partition().topic());
            return stored(manifest)
                    .thenCompose(basis -> upload(basis, local, position, offsets))
                    .whenComplete((uploaded, error) -> {
                        if (error != null) {
                            meter.copyFailed(log.partition().topic());
                        }
                    });
        });
    }

    @Override
    public boolean isWaiting() {
        return turn.isAwaited()
                || (Tiering.isInCharge(replica) && replica.manifests().claimed() == null);
    }

    private boolean mayUpload() {
        return Tiering.isOn(replica) && !TopicTiering.of(log.config()).copyDisabled();
    }

    /** The bytes of a segment's batches that end below an offset. Reads a few headers if the offset is inside. */
    static long bytesBelow(Log log, SegmentExtent segment, long offset) {
        if (offset <= segment.baseOffset()) {
            return 0;
        }
        if (offset > log.localStartOffset() && log.integrity().quarantine().isDamaged(OffsetRange.of(offset))) {
            // The offsets of a missing segment count to the one before it, whose batches are intact.
            try (LogSlice before = log.read(offset - 1, 1, offset, true)) {
                if (!before.isEmpty()) {
                    return before.position() + before.sizeInBytes();
                }
            }
        }
        try (LogSlice slice = log.read(offset, 1, segment.endOffset(), true)) {
            return slice.isEmpty() ? segment.logBytes() : slice.position();
        }
    }

    private void awaitStable() {
        if (log.recoveryPoint() < log.integrity().sealedEnd() && waitMs > 1_000) {
            // The flush of a roll may have ended with an earlier run.
            log.flush();
        }
        wakeup.after(waitMs);
        waitMs = Math.min(2 * waitMs, Integer.MAX_VALUE);
    }

    /** Seals the active segment once a record that the bucket lacks may be older than the topic allows. */
    private void sealIfOld(Manifest manifest) {
        Clock clock = replica.ports().clock();
        long maxAgeMs = log.config().settings().getLong("moldau.remote.upload.max.age.ms");
        if (manifest.endOffset() >= log.endOffset()) {
            cleanMs = OptionalLong.of(clock.monotonicMs());
            return;
        } else if (cleanMs.isEmpty()) {
            // An earlier leader has appended the records, at some time after those of its last upload.
            List<RemoteSegment> uploaded = manifest.segments();
            long sinceMs = uploaded.isEmpty()
                    ? log.lastAppendMs()
                    : uploaded.get(uploaded.size() - 1).lastAppendMs();
            cleanMs = OptionalLong.of(clock.monotonicMs() - Math.max(0, clock.wallMs() - sinceMs));
        }
        long ageMs = clock.monotonicMs() - cleanMs.getAsLong();
        // A limit below the time of an upload must not seal a segment for each batch.
        long dueMs = Math.max(
                maxAgeMs,
                Math.min(MIN_SEGMENT_MS, replica.ports().config().get().intervalMs()));
        if (maxAgeMs >= 0 && ageMs >= dueMs) {
            log.integrity().seal(log.config().segments());
        } else if (maxAgeMs >= 0) {
            wakeup.after(dueMs - ageMs);
        }
    }

    /**
     * Only a manifest can prove that the objects of a failed upload are orphans, so it comes before the first. An empty
     * one may be rebuilt in a bucket that has lost the topic's file too.
     */
    private CompletableFuture<Manifest> stored(Manifest manifest) {
        return manifest.segmentCount() > 0
                ? completedFuture(manifest)
                : describeTopic
                        .get()
                        .thenCompose(described -> manifest.generation() > 0
                                ? completedFuture(manifest)
                                : replica.manifests().write(manifest));
    }

    private CompletableFuture<Manifest> upload(Manifest basis, Sealed local, long position, OffsetRange offsets) {
        var copy = new SegmentCopy(replica, basis);
        Quarantine quarantine = log.integrity().quarantine();
        // An audit that has found the batches healthy leaves the log's list of epochs to blame.
        boolean audited = suspectedEnd == offsets.end() && !quarantine.isSuspected(offsets);
        return copy.upload(local, position, offsets, !audited)
                .thenCompose(segment -> append(basis, segment))
                .thenCompose(next -> basis.equals(replica.manifests().claimed()) && mayUpload()
                        ? completedFuture(next)
                        : failedFuture(new IOException("the leader or the topic's settings have changed")))
                .whenComplete((next, error) -> {
                    if (quarantine.isSuspected(offsets)) {
                        suspectedEnd = offsets.end();
                    }
                    if (error != null && !copy.sentKeys().isEmpty()) {
                        // No write of a manifest has named them, and a replica that has ended sweeps no more.
                        var unused = replica.objects().bucket().call(store -> store.delete(copy.sentKeys()));
                    }
                })
                .thenCompose(replica.manifests()::write)
                .whenComplete((written, error) -> {
                    if (error == null) {
                        meter.copied(log.partition().topic(), written.sizeInBytes() - basis.sizeInBytes());
                    } else if (!copy.sentKeys().isEmpty()) {
                        replica.manifests().release();
                        orphans.requestTwice();
                    }
                });
    }

    private CompletableFuture<Manifest> append(Manifest basis, RemoteSegment segment) {
        if (segment.baseOffset() < basis.endOffset() && basis.segmentCount() > 0) {
            return failedFuture(
                    new IOException("the bucket ends at offset " + basis.endOffset() + ", inside a batch of the log"));
        }
        // The log may have lost its older epochs with their file.
        List<EpochStart> epochs = new ArrayList<>(basis.epochs());
        int last = epochs.isEmpty()
                ? LeaderEpochs.NO_EPOCH
                : epochs.get(epochs.size() - 1).epoch();
        log.epochs().entries().stream().filter(each -> each.epoch() > last).forEach(epochs::add);
        Manifest longer = basis.withOffsets(basis.startOffset(), segment.endOffset(), epochs);
        List<ManifestPage> pages = new ArrayList<>(basis.pages());
        if (basis.segments().size() < PAGE_SEGMENTS) {
            List<RemoteSegment> latest = new ArrayList<>(basis.segments());
            latest.add(segment);
            return completedFuture(longer.withSegments(pages, latest));
        }
        return replica.objects()
                .putPage(ObjectNames.page(basis, replica.ports().random()), basis.segments())
                .thenApply(page -> {
                    pages.add(page);
                    return longer.withSegments(pages, List.of(segment));
                });
    }
}
