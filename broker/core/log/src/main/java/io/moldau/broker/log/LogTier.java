package io.moldau.broker.log;

import io.moldau.broker.log.checkpoint.EpochStart;
import io.moldau.broker.log.checkpoint.PartitionMetadataFile;
import io.moldau.broker.log.checkpoint.TierFile;
import io.moldau.broker.log.directory.LogContext;
import io.moldau.broker.log.segment.SegmentList;
import io.moldau.config.RemoteConfig;
import io.moldau.config.TopicConfig;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The border between a log's segments and the older records that only the bucket has. Owned by the log, on the
 * partition's loop.
 *
 * <p>Invariant: the log starts below its first segment only while its directory has a {@link TierFile}.
 */
public final class LogTier {
    /** In place of an offset: the replica has not read the manifest. */
    public static final long UNKNOWN = -1;

    private final LogContext context;
    private final LogState state;

    /** Whether the directory has a {@link TierFile}, or is about to. */
    private boolean marked;

    /** The offset up to which that file leaves records to the bucket; 0 if it leaves none. */
    private long markedEnd;

    /** Whether the next file needs the checkpoint written first: a start below the file's border counts as an order. */
    private boolean lowersCheckpoint;

    private long uploadedEnd = UNKNOWN;
    private @Nullable Supplier<@Nullable RemoteLog> remote;

    private Runnable onRoll = () -> {};

    /** The last change of the file. Changes run in the order of their calls. */
    private @Nullable CompletableFuture<Boolean> lastChange;

    LogTier(LogContext context, LogState state, boolean marked) {
        this.context = context;
        this.state = state;
        this.marked = marked;
        this.markedEnd = marked ? state.localStart() : 0;
    }

    /** Whether the log's directory says that the bucket has, or had, records that the segments lack. */
    public boolean isMarked() {
        return marked;
    }

    /** Whether the log starts below its first segment. */
    public boolean hasRemoteRecords() {
        return state.start() < state.localStart();
    }

    /** The exclusive end of this log's records in the bucket, when the replica last looked; or {@link #UNKNOWN}. */
    public long uploadedEnd() {
        return uploadedEnd;
    }

    public void setUploadedEnd(long offset) {
        uploadedEnd = offset;
    }

    /** Sets the listener that runs in the middle of each roll; it must not use the log. */
    public void onRoll(Runnable listener) {
        onRoll = listener;
    }

    void rolled() {
        onRoll.run();
    }

    /** Connects the log with the bucket. The source is asked whenever a request needs the bucket. */
    public void attach(Supplier<@Nullable RemoteLog> source) {
        remote = source;
    }

    /** The partition in the bucket; null if this broker has no bucket, or the topic has no id. */
    public @Nullable RemoteLog remote() {
        return remote == null ? null : remote.get();
    }

    /**
     * The records below the first segment.
     *
     * @throws ApiException KAFKA_STORAGE_ERROR if this broker has no bucket
     */
    public RemoteRecords records() {
        RemoteLog found = remote();
        if (found == null) {
            throw new ApiException(
                    ErrorCode.KAFKA_STORAGE_ERROR,
                    "only the bucket has offsets " + state.start() + " to " + state.localStart() + " of "
                            + context.partition() + ", and this broker has none: set " + RemoteConfig.ENABLE + " and "
                            + RemoteConfig.URL);
        }
        return found.records();
    }

    /** Called when a replica leaves: it deletes what the leader shows it, and a cache may outlive the objects. */
    public void forgetCached() {
        RemoteLog found = hasRemoteRecords() ? remote() : null;
        if (found != null) {
            found.records().forgetCached();
        }
    }

    /**
     * Deletes the sealed segments that end at or below an offset. The log start offset stays.
     *
     * @param offset the caller has proof that the bucket has this log's records from its start up to there
     * @param stillProven asked once the deletion is noted on the disk, because the proof may age while the disk stalls;
     *     completes on the loop. Unless it confirms, the segments stay
     * @return the number of deleted segments, on the loop; 0 if the log was truncated or closed meanwhile
     */
    public CompletableFuture<Integer> deleteLocalBelow(
            long offset, TopicConfig.Segments limits, Supplier<CompletableFuture<Boolean>> stillProven) {
        context.requireWritable();
        SegmentList segments = state.segments();
        // Below the recovery point the next segment and its producer snapshot survive a crash.
        long safe = Math.min(
                offset, Math.min(state.highWatermark(), state.durability().recoveryPoint()));
        int count = segments.floor(safe);
        // The file would turn any start into an ordered one.
        if (count <= 0 || state.ordered() < state.start()) {
            return CompletableFuture.completedFuture(0);
        }
        long border = segments.get(count).baseOffset();
        int truncations = state.durability().truncations();
        return mark(state.start(), border)
                .thenCompose(holds -> holds ? stillProven.get() : CompletableFuture.completedFuture(false))
                .exceptionallyCompose(
                        error -> withdraw().thenCompose(withdrawn -> CompletableFuture.failedFuture(error)))
                .thenCompose(proven -> {
                    if (context.isClosed()
                            || !context.dir().isOnline()
                            || truncations != state.durability().truncations()) {
                        return CompletableFuture.completedFuture(0);
                    }
                    return proven
                            ? CompletableFuture.completedFuture(state.deleteLocalBelow(border, limits))
                            : withdraw().thenApply(withdrawn -> 0);
                });
    }

    /**
     * Removes all records, and continues where the bucket ends. For a follower.
     *
     * @param startOffset of the partition; below the tail's end
     * @param stillWanted asked just before the log changes
     * @return whether the log has restarted, on the loop; it appends nothing before that is durable
     */
    public CompletableFuture<Boolean> restartAt(
            RemoteLog.Tail tail, long startOffset, TopicConfig.Segments limits, BooleanSupplier stillWanted) {
        context.requireWritable();
        return mark(startOffset, tail.endOffset()).thenApply(holds -> {
            if (holds && stillWanted.getAsBoolean()) {
                state.restartAt(tail, startOffset, limits, context.clock().wallMs());
                return true;
            }
            var unused = withdraw();
            return false;
        });
    }

    /**
     * Makes the log continue in the bucket below its first records. The offsets between the two become damage.
     *
     * @param bucketEnd the bucket has this log's records from the ordered start up to there, exclusive
     * @param epochs the leader epochs of these records
     * @return whether the log now begins at its ordered start, on the loop; false if it has changed meanwhile
     */
    public CompletableFuture<Boolean> continueBelow(
            long bucketEnd, List<EpochStart> epochs, TopicConfig.Segments limits) {
        context.requireWritable();
        // The checkpoint may have another release's start.
        context.dir().logStartOffsets().set(context.partition(), state.ordered());
        lowersCheckpoint = true;
        long first = state.head().firstStoredOffset();
        long border = Math.min(bucketEnd, first);
        if (first <= state.ordered()) {
            state.serveFrom(state.ordered());
            return CompletableFuture.completedFuture(true);
        }
        return mark(state.ordered(), border).thenApply(holds -> {
            if (holds && first == state.head().firstStoredOffset() && state.ordered() < border) {
                state.epochs().prepend(epochs, bucketEnd, state.ordered(), state.end());
                state.head().reopen(state.ordered(), border, limits);
                return true;
            }
            var unused = withdraw();
            return false;
        });
    }

    /** Called before an order is checkpointed: see {@link LoadedTier#orderedStart}. */
    void ordered(long offset) {
        if (markedEnd > 0 && offset >= markedEnd) {
            state.durability().startNeeds(change(new TierFile(offset, markedEnd)));
        }
    }

    /** Completes with whether the file is durable, and the log is still the one of this call. */
    private CompletableFuture<Boolean> mark(long startOffset, long localOffset) {
        int truncations = state.durability().truncations();
        marked = true;
        var file = new TierFile(startOffset, localOffset);
        return change(file)
                .thenApply(
                        written -> written && truncations == state.durability().truncations());
    }

    /**
     * Makes the file claim no more than the segments lack, and removes it if they lack nothing. Otherwise the next start
     * would drop segments whose records the bucket may not have.
     *
     * @return whether that is durable, on the loop
     */
    CompletableFuture<Boolean> withdraw() {
        if (!marked) {
            return CompletableFuture.completedFuture(true);
        }
        marked = hasRemoteRecords();
        return change(marked ? new TierFile(state.start(), state.localStart()) : null);
    }

    /**
     * Makes the segments' names and the log's checkpoints durable, and then lowers or removes the file. Only while
     * {@link #isSettled()}.
     *
     * @return whether that is durable, on the loop
     */
    public CompletableFuture<Boolean> settle() {
        context.requireWritable();
        // A start may have come from the file alone.
        context.dir().logStartOffsets().set(context.partition(), state.ordered());
        CompletableFuture<Boolean> synced = new CompletableFuture<>();
        lastChange = synced;
        context.inBackground(
                "making durable the segments of",
                () -> {
                    context.disk().syncDirectory(context.directory());
                    context.dir().writeAll();
                    return true;
                },
                done -> synced.complete(done != null));
        return withdraw();
    }

    /** Whether no change of the file is under way. */
    public boolean isSettled() {
        return lastChange == null || lastChange.isDone();
    }

    LogState state() {
        return state;
    }

    /** Called after a truncation: the log may get other records than the bucket has. */
    void truncated() {
        uploadedEnd = UNKNOWN;
        var unused = withdraw();
    }

    private CompletableFuture<Boolean> change(@Nullable TierFile file) {
        markedEnd = file == null || file.startOffset() >= file.localOffset() ? 0 : file.localOffset();
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        CompletableFuture<Boolean> before = lastChange == null ? CompletableFuture.completedFuture(true) : lastChange;
        lastChange = done;
        var unused = before.thenRun(() -> write(file, done));
        return done;
    }

    private void write(@Nullable TierFile file, CompletableFuture<Boolean> done) {
        if (context.isClosed() || !context.dir().isOnline()) {
            done.complete(false);
            return;
        }
        boolean needsCheckpoint = lowersCheckpoint;
        lowersCheckpoint = false;
        context.inBackground(
                "noting the remote records of",
                () -> {
                    if (needsCheckpoint) {
                        context.dir().logStartOffsets().writeIfChanged();
                    }
                    if (file == null) {
                        TierFile.delete(context.disk(), context.directory());
                    } else {
                        // A log without its id would pass for that of any topic of this name, with other objects.
                        PartitionMetadataFile.force(context.disk(), context.directory());
                        file.write(context.disk(), context.directory());
                    }
                    return true;
                },
                written -> done.complete(written != null && !context.isClosed()));
    }
}
