package io.moldau.broker.tier.recall;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.moldau.broker.jobs.Cancellation;
import io.moldau.broker.log.Log;
import io.moldau.broker.log.SegmentReturn;
import io.moldau.broker.log.directory.LogDir;
import io.moldau.broker.log.disk.DiskFullException;
import io.moldau.broker.log.segment.SegmentFiles;
import io.moldau.broker.partition.Role;
import io.moldau.broker.tier.Duty;
import io.moldau.broker.tier.TieredReplica;
import io.moldau.broker.tier.bucket.DamagedObjectException;
import io.moldau.broker.tier.bucket.Manifest;
import io.moldau.broker.tier.bucket.ManifestPage;
import io.moldau.broker.tier.bucket.RemotePartition;
import io.moldau.broker.tier.bucket.RemoteSegment;
import io.moldau.config.TopicTiering;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.runtime.Background;
import java.io.EOFException;
import java.io.FileNotFoundException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings the records that only the bucket has back to the disk once tiering is off, a segment in each step, the newest
 * first. Every replica does that for itself.
 */
public final class Recall implements Duty {

    private static final Logger LOG = LoggerFactory.getLogger(Recall.class);
    private static final long PAUSE_AFTER_CANCEL_MS = 3_600_000;

    /** What stays free for producers: this part of the volume, up to a limit. */
    private static final int RESERVE_DIVISOR = 20;

    private static final long MAX_RESERVE_BYTES = 10L << 30;

    /** How often a follower misses a segment before it turns to its leader: one download may have been unlucky. */
    private static final int MAX_MISSES = 3;

    private final TieredReplica replica;
    private final RecallTurns turns;
    private final RecallChecks checks;
    private final Background threads;
    private final RecallJob job;
    private long pausedUntilMs = Long.MIN_VALUE;
    private int misses;

    /** Takes the threads that verify whole segments. */
    public Recall(TieredReplica replica, RecallTurns turns, RecallChecks checks, Background threads) {
        this.replica = replica;
        this.turns = turns;
        this.checks = checks;
        this.threads = threads;
        this.job = new RecallJob(
                replica,
                replica.partition().id().toString(),
                "copy the records from the bucket",
                Cancellation.by(() -> pausedUntilMs = nowMs() + PAUSE_AFTER_CANCEL_MS));
    }

    @Override
    public String name() {
        return "recalling";
    }

    @Override
    public void onChange() {
        if (replica.hasEnded()) {
            job.cancel("the broker no longer serves the replica");
        } else if (tiering().enabled()) {
            job.cancel("the topic is tiered again");
            pausedUntilMs = Long.MIN_VALUE;
        }
    }

    @Override
    public @Nullable CompletableFuture<?> step() {
        Log log = replica.log();
        if (tiering().enabled() || !log.tier().isSettled() || !log.dir().isOnline()) {
            return null;
        } else if (!log.tier().isMarked()) {
            job.succeed("the disk has all records");
            return null;
        } else if (!log.tier().hasRemoteRecords()) {
            return log.tier().settle();
        } else if (tiering().deleteOnDisable() && mayRaiseStart()) {
            LOG.info(
                    "{} gives up the records below offset {}: only the bucket has them",
                    log.partition(),
                    log.localStartOffset());
            log.advanceLogStartOffset(log.localStartOffset());
            return completedFuture(true);
        } else if (!isWanted() || !SegmentReturn.isPossible(log)) {
            return null;
        }
        job.begin();
        long border = log.localStartOffset();
        return replica.objects()
                .manifest()
                .thenCompose(stored -> recallBelow(border, stored == null ? null : stored.manifest()))
                .exceptionallyCompose(this::onFailure);
    }

    private TopicTiering tiering() {
        return TopicTiering.of(replica.log().config());
    }

    private boolean mayRaiseStart() {
        return replica.partition().role() instanceof Role.Leader
                && replica.log().mayRemoveRecords();
    }

    /** Unconfirmed settings may only have lost the key, and the bucket may have far more than the disks can take. */
    private boolean isWanted() {
        return !replica.hasEnded()
                && !tiering().enabled()
                && replica.log().mayRemoveRecords()
                && nowMs() >= pausedUntilMs;
    }

    private long nowMs() {
        return replica.ports().clock().monotonicMs();
    }

    private CompletableFuture<Boolean> recallBelow(long border, @Nullable Manifest manifest) {
        if (manifest == null || manifest.endOffset() < border || manifest.startOffset() >= border) {
            return lacking(border);
        }
        List<ManifestPage> older = manifest.pages().stream()
                .filter(page -> page.endOffset() < border)
                .toList();
        CompletableFuture<List<RemoteSegment>> around =
                older.size() < manifest.pages().size()
                        ? replica.objects().segmentsOf(manifest.pages().get(older.size()))
                        : completedFuture(manifest.segments());
        return around.thenCompose(segments -> {
            long start = replica.log().logStartOffset();
            List<RemoteSegment> due = segments.stream()
                    .filter(segment -> segment.baseOffset() < border && segment.endOffset() > start)
                    .toList();
            if (due.isEmpty()) {
                return lacking(border);
            }
            long bytes = due.stream().mapToLong(RemoteSegment::sizeInBytes).sum()
                    + older.stream()
                            .filter(page -> page.endOffset() > start)
                            .mapToLong(ManifestPage::sizeInBytes)
                            .sum();
            job.remaining(bytes);
            RemoteSegment segment = due.get(due.size() - 1);
            return turns.run(
                            segment.sizeInBytes(),
                            replica.loop(),
                            others -> requireRoom(bytes, others)
                                    .thenCompose(room -> describe(manifest, segment))
                                    .thenCompose(source -> fetch(border, segment, source)))
                    .thenApply(returned -> {
                        if (returned) {
                            misses = 0;
                            job.advanced(bytes - segment.sizeInBytes());
                        }
                        return returned;
                    });
        });
    }

    private static <T> CompletableFuture<T> lacking(long border) {
        return failedFuture(new FileNotFoundException("the bucket lacks the records below offset " + border));
    }

    /** Fails unless all that is left fits, beside the segments that other replicas are fetching. */
    private CompletableFuture<Boolean> requireRoom(long bytes, long othersBytes) {
        LogDir dir = replica.log().dir();
        var checked = new CompletableFuture<Boolean>();
        threads.run(
                () -> {
                    long reserve = Math.min(dir.disk().totalBytes() / RESERVE_DIVISOR, MAX_RESERVE_BYTES);
                    // The indexes take less than a hundredth.
                    long lacking = bytes
                            + bytes / 100
                            + othersBytes
                            + reserve
                            - dir.disk().usableBytes();
                    if (lacking > 0) {
                        throw new DiskFullException("%s lacks %d MiB: %d MiB have to return, and %d MiB stay free"
                                .formatted(dir, mebibytes(lacking), mebibytes(bytes), mebibytes(reserve)));
                    }
                    return true;
                },
                replica.loop(),
                (fits, error) -> {
                    if (error == null) {
                        checked.complete(true);
                    } else {
                        checked.completeExceptionally(error);
                    }
                });
        return checked;
    }

    private static long mebibytes(long bytes) {
        return (bytes + (1 << 20) - 1) >> 20;
    }

    private CompletableFuture<SegmentReturn.Source> describe(Manifest manifest, RemoteSegment segment) {
        RemotePartition objects = replica.objects();
        return objects.abortedIn(segment)
                .thenCompose(aborted -> producersBefore(manifest, segment)
                        .thenApply(producers -> new SegmentReturn.Source(
                                objects.key(segment, SegmentFiles.LOG),
                                segment.baseOffset(),
                                segment.sizeInBytes(),
                                segment.crc32c(),
                                segment.lastAppendMs(),
                                aborted,
                                producers.orElse(null))));
    }

    /** A log has a snapshot where each segment begins: repairs, truncations and later uploads start from them. */
    private CompletableFuture<Optional<ByteBuffer>> producersBefore(Manifest manifest, RemoteSegment segment) {
        RemotePartition objects = replica.objects();
        return objects.segmentAt(manifest, segment.baseOffset() - 1)
                .thenCompose(before -> before == null || before.endOffset() != segment.baseOffset()
                        ? completedFuture(Optional.empty())
                        : objects.readIfIntact(before, SegmentFiles.SNAPSHOT)
                                .thenApply(found -> found.map(ByteBuffer::wrap)));
    }

    private CompletableFuture<Boolean> fetch(long border, RemoteSegment segment, SegmentReturn.Source source) {
        if (!isWanted() || replica.log().localStartOffset() != border) {
            return completedFuture(false);
        }
        return new SegmentReturn(replica.log(), source, threads)
                .run(
                        file -> replica.objects()
                                .bucket()
                                .call(store -> store.download(source.name(), 0, segment.sizeInBytes(), file, 0)),
                        this::isWanted);
    }

    private CompletableFuture<Boolean> onFailure(Throwable error) {
        if (!isWanted() || !replica.log().tier().hasRemoteRecords()) {
            return completedFuture(false);
        }
        Throwable cause = error instanceof CompletionException && error.getCause() != null ? error.getCause() : error;
        job.waits(String.valueOf(cause.getMessage()));
        boolean isMiss = cause instanceof FileNotFoundException
                || cause instanceof EOFException
                || cause instanceof DamagedObjectException
                || cause instanceof SegmentReturn.MismatchException;
        if (isMiss
                && ++misses >= MAX_MISSES
                && replica.partition().role() instanceof Role.Follower follower
                && follower.leader() >= 0) {
            return copyFrom(follower, cause);
        }
        return failedFuture(cause);
    }

    /** Gives up this log only if the leader has all that it lacks. The log is set aside, not deleted. */
    private CompletableFuture<Boolean> copyFrom(Role.Follower follower, Throwable cause) {
        Log log = replica.log();
        return checks.ask(follower.leader(), replica, log.highWatermark()).thenCompose(leader -> {
            if (leader.errorCode() == ErrorCode.NONE.code()
                    && leader.logStartOffset() < log.localStartOffset()
                    && isWanted()
                    && log.tier().hasRemoteRecords()
                    && follower.equals(replica.partition().role())) {
                replica.partition().copyAgain(String.valueOf(cause.getMessage()));
            }
            return failedFuture(cause);
        });
    }
}
