package io.moldau.broker.log;

import io.moldau.broker.log.checkpoint.PartitionMetadataFile;
import io.moldau.broker.log.directory.LogContext;
import io.moldau.broker.log.directory.LogDir;
import io.moldau.broker.log.move.MoveThrottle;
import io.moldau.broker.log.producer.ProducerStates;
import io.moldau.broker.log.segment.AbortedTransaction;
import io.moldau.broker.log.segment.ColdRead;
import io.moldau.broker.log.segment.LogSlice;
import io.moldau.broker.log.segment.OffsetRange;
import io.moldau.broker.log.segment.Segment;
import io.moldau.broker.log.segment.SegmentRange;
import io.moldau.config.RecordFormats;
import io.moldau.config.TopicConfig;
import io.moldau.config.TopicTiering;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.record.RecordBatch;
import io.moldau.protocol.wire.Uuid;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The log of one partition: record batches by offset, in segments, with their leader epochs and producers. Owned by the
 * partition's loop; every method runs there unless it says otherwise.
 *
 * <p>An appended batch is in the page cache: it survives a process kill, not a machine crash. It is
 * durable once {@link #recoveryPoint()} has passed it. An I/O error takes the whole log directory offline: from then on
 * appends fail with KAFKA_STORAGE_ERROR, and reads succeed as far as the disk lets them.
 *
 * <p>A log may {@link #rest}. The methods that only describe it leave it so, and all others wake it.
 *
 * <p>Invariants: {@code orderedStartOffset <= logStartOffset <= localStartOffset <= highWatermark <= endOffset}, {@code recoveryPoint <= endOffset}.
 */
public final class Log {

    private record Awake(LogState state, LogAppender appender, LogReader reader) {}

    private final LogContext context;

    /** Null while the log rests. */
    private @Nullable Awake awake;

    private volatile @Nullable RestingLog resting;
    private Runnable onWake = () -> {};
    private Consumer<Log> onRestOrWake = log -> {};
    private int pins;
    private TopicConfig config;
    private RecordFormats formats;
    private @Nullable Uuid topicId;
    private boolean held;
    private @Nullable LogMove move;

    /** May be called on any thread; the log belongs to the context's loop from then on. */
    Log(LogContext context, TopicConfig config, LoadedLog loaded) {
        this(context, config, loaded.topicId(), new LogState(context, loaded));
    }

    Log(LogContext context, TopicConfig config, @Nullable Uuid topicId, LogState state) {
        this.context = context;
        this.config = config;
        this.topicId = topicId;
        this.formats = RecordFormats.of(config);
        this.awake = assemble(state);
    }

    private Awake assemble(LogState state) {
        var parts = new Awake(
                state, new LogAppender(context, state, state.cursor()), new LogReader(context, state, state.cursor()));
        applyConfig(parts);
        return parts;
    }

    private void applyConfig(Awake parts) {
        parts.state.epochs().keep(!formats.storesLegacy());
        parts.appender.chooseJitter(config.segments());
        parts.state.compaction().configure(config.compaction());
    }

    private Awake awake() {
        if (awake == null) {
            wake();
        }
        return Objects.requireNonNull(awake);
    }

    private LogState state() {
        return awake().state;
    }

    private LogDurability durability() {
        return state().durability();
    }

    /** The state, or a copy of it while the log rests. */
    private LogState view() {
        return awake != null ? awake.state : RestingLog.unpack(atRest().packed(), context, config);
    }

    private RestingLog atRest() {
        return Objects.requireNonNull(resting);
    }

    /**
     * Closes the files and packs the state, unless the log has work to do. It forgets the listeners of its parts, and
     * callers must drop the parts that they hold. The thread that has opened the log may call this too.
     *
     * @return whether the log rests now
     */
    public boolean rest() {
        if (awake != null
                && !context.isClosed()
                && context.isIdle()
                && !awake.appender.awaitsFlush()
                && pack(awake.state)) {
            checkpointHighWatermark();
            awake = null;
            onRestOrWake.accept(this);
        }
        return awake == null;
    }

    private boolean pack(LogState state) {
        try {
            if (pins == 0
                    && move == null
                    && dir().isOnline()
                    && RestingLog.suits(partition().topic(), config)
                    && RestingLog.canHold(state, config)) {
                state.files().rest();
                resting = new RestingLog(state, config, context.clock().wallMs());
            }
        } catch (IOException e) {
            dir().fail("putting " + partition() + " to rest", e);
        }
        return resting != null;
    }

    /** Ends a rest, without reading a file. */
    public void wake() {
        if (awake == null) {
            atRest().end();
            awake = assemble(view());
            resting = null;
            onRestOrWake.accept(this);
            onWake.run();
        }
    }

    /** Null unless the log rests, or was closed by {@link #closeAndRest}. Each rest has its own object. Any thread. */
    public @Nullable RestingLog resting() {
        return resting;
    }

    /** Sets the listener that runs when the log has woken, before the method that has woken it goes on. */
    public void onWake(Runnable listener) {
        onWake = listener;
    }

    /** Sets the store's listener, before the log passes to its loop. */
    public void onRestOrWake(Consumer<Log> listener) {
        onRestOrWake = listener;
    }

    /** Keeps the log awake until the returned action runs, on the loop: for work that holds parts of it between tasks. */
    public Runnable pin() {
        wake();
        pins++;
        return () -> pins--;
    }

    /** False for a log that has needed no file so far. Any thread. */
    public boolean hasDirectory() {
        return context.hasDirectory();
    }

    /** Creates the directory unless the log has one. A failure takes the log directory offline. */
    public void createDirectory() {
        context.createDirectoryOrFail();
    }

    LogContext context() {
        return context;
    }

    public TopicPartition partition() {
        return context.partition();
    }

    /** The log directory, which a move changes. Any thread. */
    public LogDir dir() {
        return context.dir();
    }

    /**
     * Begins a move to another log directory. It must have ended before the next one, and before the log is closed.
     *
     * @param future the name of the copy in {@code target}
     * @param onEnd runs on the loop, once
     */
    public LogMove moveTo(LogDir target, String future, MoveThrottle throttle, Consumer<LogMove.Outcome> onEnd) {
        context.requireOpen();
        createDirectory();
        move = new LogMove(this, state(), target, future, throttle, outcome -> {
            move = null;
            onEnd.accept(outcome);
        });
        return move;
    }

    /** The copy in the log directory to which the log is moving, or null. */
    public @Nullable FutureLog future() {
        return move == null ? null : move.describe();
    }

    /** The topic's id, or null if {@code partition.metadata} is missing or damaged. */
    public @Nullable Uuid topicId() {
        return topicId;
    }

    /** Sets the topic's id where it is unknown, and writes it to disk off the loop. */
    public void assignTopicId(Uuid id) {
        context.requireWritable();
        topicId = id;
        boolean wasTied = context.dir().logStartOffsets().release(context.partition());
        context.inBackground(
                "writing the topic id of",
                () -> {
                    if (wasTied) {
                        context.dir().logStartOffsets().writeIfChanged();
                    }
                    PartitionMetadataFile.write(context.disk(), context.directory(), id);
                    return id;
                },
                written -> {
                    if (written != null && written.equals(topicId) && !context.isClosed()) {
                        claimStart(written);
                    }
                });
    }

    /** The next start may take an entry without the topic's id for no order. */
    private void claimStart(Uuid id) {
        var starts = context.dir().logStartOffsets();
        if (starts.get(context.partition(), 0) > state().ordered()) {
            starts.claimNext(context.partition(), id);
        } else {
            starts.claim(context.partition(), id);
        }
    }

    /** The first offset of the partition. In a tiered log it may lie below the first segment. */
    public long logStartOffset() {
        return awake == null ? atRest().start : awake.state.start();
    }

    /**
     * The offset below which an order has deleted the records: DeleteRecords, or retention on some replica. Nothing but
     * this may make a copy go. It lies below the log start offset where the disk does not show why the log starts there,
     * as after Kafka's retention.
     */
    public long orderedStartOffset() {
        return view().ordered();
    }

    public LogHead head() {
        return state().head();
    }

    /** The first offset that can be read from the segments. */
    public long localStartOffset() {
        return awake == null ? atRest().start : awake.state.localStart();
    }

    public LogTier tier() {
        return state().tier();
    }

    /** The log start offset that survives a kill and a machine crash. It follows a raised one within a write. */
    public long durableStartOffset() {
        return durability().durableStart() < state().ordered() ? durability().durableStart() : state().start();
    }

    /** Sets the listener that runs on the loop when {@link #durableStartOffset()} has risen; a log at rest ignores it. */
    public void onStartDurable(Runnable listener) {
        if (awake != null) {
            durability().onStartDurable(listener);
        }
    }

    public long endOffset() {
        return awake == null ? atRest().end : awake.state.end();
    }

    /** Everything below it survives a machine crash. */
    public long recoveryPoint() {
        return view().durability().recoveryPoint();
    }

    public long highWatermark() {
        return awake == null ? atRest().end : awake.state.highWatermark();
    }

    /** The high watermark, or the first record below it whose transaction is undecided (KIP-98). */
    public long lastStableOffset() {
        return awake == null ? atRest().end : awake.state.lastStableOffset();
    }

    /**
     * The offset that {@link #recoveryPoint()} has to reach before a batch that ends at {@code endOffset} may be
     * acknowledged: a machine crash must lose fewer than {@code flush.messages} acknowledged records.
     */
    public long syncedBefore(long endOffset) {
        return endOffset - config.flush().maxRecords() + 1;
    }

    /** The state of the idempotent producers; only the log changes it. */
    public ProducerStates producers() {
        return view().producers().states();
    }

    public int producerCount() {
        return awake == null
                ? atRest().producers
                : awake.state.producers().states().size();
    }

    public LeaderEpochs epochs() {
        return view().epochs().epochs();
    }

    /** See {@link LeaderEpochs#latestEpoch}. */
    public int latestEpoch() {
        return awake == null
                ? atRest().latestEpoch
                : awake.state.epochs().epochs().latestEpoch();
    }

    /** Sets the listener that runs on the loop after each flush, also after one that took the directory offline. */
    public void onFlushed(Runnable listener) {
        durability().onFlushed(listener);
    }

    /** Sets the listener that runs on the loop when the log start offset may have changed, for example by retention. */
    public void onStart(Runnable listener) {
        state().onStart(listener);
    }

    public TopicConfig config() {
        return config;
    }

    /** The limit on the decompressed records of one append that changes their format, in bytes. */
    public int maxConvertedBytes() {
        return context.services().maxConvertedBytes();
    }

    /** What the configuration says about record formats. */
    public RecordFormats formats() {
        return formats;
    }

    public void configure(TopicConfig changed) {
        context.loop().assertOnLoop();
        if (awake == null && changed.equals(config)) {
            return;
        }
        Awake parts = awake();
        config = changed;
        formats = RecordFormats.of(changed);
        applyConfig(parts);
        flushIfDue();
    }

    /** Holds retention and compaction back while the log may belong to another topic than its configuration. */
    public void hold(boolean isHeld) {
        held = isHeld;
    }

    /** Whether the configuration is known to be this log's, and current: retention and compaction wait for that. */
    public boolean mayRemoveRecords() {
        return !held && !config.isUnconfirmed();
    }

    public long sizeInBytes() {
        return awake == null ? atRest().sizeInBytes : awake.state.segments().sizeInBytes();
    }

    public int segmentCount() {
        return awake == null ? atRest().segments : awake.state.segments().size();
    }

    /** Describes each segment, oldest first; {@code description} must neither change nor keep the segment. */
    public <T> List<T> describeSegments(Function<Segment, T> description) {
        return view().segments().all().stream().map(description).toList();
    }

    /** When the last batch was appended; after a restart, the time of the last segment's file. */
    public long lastAppendMs() {
        return view().segments().active().lastAppendMs();
    }

    public LogIntegrity integrity() {
        return state().integrity();
    }

    public LogCompaction compaction() {
        return state().compaction();
    }

    /** Sets the partition's high watermark, which bounds retention and compaction. */
    public void setHighWatermark(long offset) {
        state().setHighWatermark(offset);
    }

    /** Puts the high watermark into the directory's checkpoint, which is written periodically. */
    public void checkpointHighWatermark() {
        if (hasDirectory()) {
            dir().highWatermarks().set(partition(), highWatermark());
        }
    }

    /** Notes that the records appended from here on belong to this epoch (KAFKA-7415). */
    public void startEpoch(int leaderEpoch) {
        context.requireOpen();
        state().epochs().begin(leaderEpoch, state().end());
    }

    /**
     * Appends a batch as the leader, which stamps offsets and epoch into the buffer. The caller may reuse the buffer at
     * once.
     *
     * @param batch passed {@link io.moldau.protocol.record.BatchValidator}
     * @throws ApiException the error for the producer; the log is unchanged then
     */
    public AppendResult appendAsLeader(RecordBatch batch, int leaderEpoch, long nowMs) {
        return formats.storesLegacy()
                ? awake().appender.asMessages(batch, formats.stored(), config, nowMs)
                : awake().appender.asLeader(batch, leaderEpoch, config, nowMs);
    }

    /**
     * Appends a coordinator's batch as the leader: a transaction marker, or the
     * offsets that a transaction commits. The caller still owns the buffer.
     *
     * @throws ApiException the error for the coordinator; the log is unchanged then
     */
    public AppendResult appendAsCoordinator(RecordBatch batch, int leaderEpoch, long nowMs) {
        return formats.storesLegacy() && !batch.isControl()
                ? awake().appender.asMessages(batch, formats.stored(), config, nowMs)
                : awake().appender.asCoordinator(batch, leaderEpoch, config, nowMs);
    }

    /**
     * Appends batches with the offsets and epochs of the leader's log. Skips a partial batch at the end of the buffer.
     * The caller still owns the buffer.
     *
     * @return the number of bytes appended; 0 while {@link #isTruncating()}
     * @throws ApiException OFFSET_OUT_OF_RANGE if the batches do not begin at the end of this log
     */
    public int appendAsFollower(ByteBuffer batches, long nowMs) {
        return awake().appender.asFollower(batches, config, nowMs);
    }

    /**
     * Returns a slice that starts with the batch containing {@code offset}. Reads headers only.
     *
     * @param upperOffset nothing at or beyond it is returned
     * @param wholeFirstBatch whether to return the first batch even if it is larger than {@code maxBytes} (KIP-74)
     * @return the caller closes it; empty if there is nothing between the two offsets, or only a first batch that is
     *     too large ({@link LogSlice#isWithheld})
     * @throws ApiException OFFSET_OUT_OF_RANGE, or the {@link Quarantine}'s error for damage on the way
     */
    public LogSlice read(long offset, int maxBytes, long upperOffset, boolean wholeFirstBatch) {
        return awake().reader.read(offset, maxBytes, upperOffset, wholeFirstBatch);
    }

    /**
     * Like {@link #read}, for a consumer: the slice begins after the batches that compaction has emptied, in whatever
     * segment. kafkajs, Sarama and kafka-go advance by records only, and never get past a response without any. If only
     * empty batches are left below {@code upperOffset}, the slice has the last of them, from which other clients learn
     * that they have reached the end.
     */
    public LogSlice readRecords(long offset, int maxBytes, long upperOffset, boolean wholeFirstBatch) {
        return awake().reader.readRecords(offset, maxBytes, upperOffset, wholeFirstBatch);
    }

    /**
     * Like {@link #read}, for a consumer of format 0 or 1, which advances by records only: the slice begins with a batch
     * that has a record for it, and is empty if there is none.
     */
    public LogSlice readMessages(long offset, int maxBytes, long upperOffset, boolean wholeFirstBatch) {
        return awake().reader.readMessages(offset, maxBytes, upperOffset, wholeFirstBatch);
    }

    /**
     * Ends a slice before the second of two consecutive empty batches, after which kafka-go takes a header for a
     * record. Reads all headers of the slice if the log is compacted, and none otherwise.
     *
     * @param slice belongs to this method; the caller closes the result
     */
    public LogSlice beforeEmptyBatches(LogSlice slice) {
        return awake().reader.beforeEmptyBatches(slice);
    }

    /** Whether the process has a descriptor to spare for a slice from this offset on. Reads no file. */
    public boolean hasFileFor(long offset, boolean forFollower) {
        return state().files().mayOpen(offset, forFollower);
    }

    /**
     * What a read between these offsets may have to wait for, or null if there is nothing to read, or the page cache
     * presumably has it. Reads no file.
     */
    public @Nullable ColdRead coldRead(long offset, int maxBytes, long upperOffset) {
        return awake().reader.coldRead(offset, maxBytes, upperOffset);
    }

    /**
     * Work for any thread that loads what {@link #offsetForTimestamp} may have to wait for, or null if there is none.
     * Reads no file.
     *
     * @param timestamp negative for {@link #offsetOfMaxTimestamp}
     */
    public @Nullable Runnable coldSearch(long timestamp) {
        return awake().reader.coldSearch(timestamp);
    }

    /**
     * The aborted transactions that have records in a slice, and possibly some that begin shortly after it.
     *
     * @param fromOffset the offset that the reader requested; transactions that ended before it are left out
     * @throws ApiException the {@link Quarantine}'s error if an index of aborted transactions is damaged
     */
    public List<AbortedTransaction> abortedTransactions(long fromOffset, LogSlice slice) {
        return awake().reader.aborted(fromOffset, slice);
    }

    /**
     * The aborted transactions that have records or their marker in a range; all of them if it ends at or below the last
     * stable offset.
     *
     * @throws ApiException the {@link Quarantine}'s error if an index of aborted transactions is damaged
     */
    public List<AbortedTransaction> abortedTransactions(OffsetRange range) {
        return awake().reader.aborted(range.start(), range::end);
    }

    /** The first record whose timestamp is at least {@code timestamp}, or null. May wait for the disk. */
    public @Nullable TimestampedOffset offsetForTimestamp(long timestamp) {
        return hasDirectory() ? awake().reader.offsetForTimestamp(timestamp) : null;
    }

    /** The first record with the largest timestamp (KIP-734), or null if there is none. May wait for the disk. */
    public @Nullable TimestampedOffset offsetOfMaxTimestamp() {
        return hasDirectory() ? awake().reader.offsetOfMaxTimestamp() : null;
    }

    /** Whether the batches from a local offset on show that one of them was acknowledged. May wait for the disk. */
    public boolean showsAcknowledgement(long from) {
        return Boolean.TRUE.equals(
                awake().reader.search((all, cursor) -> ProducerWindows.isExceeded(all, cursor, from)));
    }

    /**
     * The checksum of the batch that has the record before an offset. May wait for the disk.
     *
     * @return {@link LastChecksum#NONE} unless the disk has that batch, intact and as it was first appended
     */
    public long checksumBefore(long offset) {
        return offset <= localStartOffset() || offset > endOffset()
                ? LastChecksum.NONE
                : Objects.requireNonNull(
                        awake().reader.search((all, cursor) -> LastChecksum.before(all, cursor, offset)));
    }

    /** Divides offsets into ranges: see {@link SegmentRange#split}. May wait for the disk. */
    public List<SegmentRange> split(long startOffset, long endOffset, int rangeBytes, int maxRanges) {
        return Objects.requireNonNull(awake().reader
                .search((segments, cursor) ->
                        SegmentRange.split(segments, cursor, startOffset, endOffset, rangeBytes, maxRanges)));
    }

    /** The first offset of each segment, with the time of the segment's last append. */
    public List<TimestampedOffset> segmentStarts() {
        context.requireOpen();
        return describeSegments(segment ->
                new TimestampedOffset(segment.lastAppendMs(), Math.max(segment.baseOffset(), state().start()), -1));
    }

    /** What the next round of retention does with each segment, and why. May wait for the disk. */
    public List<SegmentRetention> segmentRetention(long nowMs) {
        return Objects.requireNonNull(awake().reader
                .search(
                        new Retention(
                                        config.retention(),
                                        state().ordered(),
                                        state().highWatermark(),
                                        nowMs,
                                        sizeInBytes())::explain));
    }

    /** Where an epoch ends in this log: followers and consumers compare it with their own position. */
    public EpochEnd endOfEpoch(int leaderEpoch) {
        return epochs().endOf(leaderEpoch, endOffset());
    }

    /**
     * Stores the order to delete the records below an offset, at most the high watermark. Retention deletes their
     * segments later.
     */
    public void advanceLogStartOffset(long offset) {
        state().startAt(offset);
    }

    /** Removes every batch that ends at or after {@code offset}: the log may end below it. */
    public void truncateTo(long offset, long nowMs) {
        state().truncateTo(offset, config.segments(), nowMs);
    }

    /** Removes everything; the next record gets {@code offset}. */
    public void truncateFullyAndStartAt(long offset, long nowMs) {
        state().restartAt(offset, offset, config.segments(), nowMs);
    }

    /** Whether a truncation is not durable yet. Until then, {@link #appendAsFollower} appends nothing. */
    public boolean isTruncating() {
        return durability().isTruncationPending();
    }

    /** Runs {@code action} once, on the loop, when no truncation is pending: at once or later. */
    public void onceTruncated(Runnable action) {
        context.loop().assertOnLoop();
        durability().afterTruncations(action);
    }

    /** Runs one round of retention; returns how many segments it deleted. Their files go after the topic's delay. */
    public int deleteOldSegments(long nowMs) {
        context.loop().assertOnLoop();
        if (context.isClosed() || !dir().isOnline() || !mayRemoveRecords()) {
            return 0;
        }
        int deleted = state().deleteOldSegments(config, nowMs);
        if (durability().durableStart() < state().ordered()
                && TopicTiering.of(config).enabled()) {
            durability().afterNextStart(() -> deleteOldSegments(nowMs));
        }
        return deleted;
    }

    /** Expires idle producers. */
    public void expireProducers() {
        state().producers().expire();
    }

    /** Starts a flush if the topic's limits require one. */
    public void flushIfDue() {
        if (!context.isClosed()) {
            awake().appender.flushIfDue(config);
        }
    }

    /** Closes the files that no reader uses; they are opened again when needed. */
    public void closeIdleFiles() {
        if (!context.isClosed()) {
            state().files().sweep();
        }
    }

    /** Requests that everything appended so far becomes durable; {@link #recoveryPoint()} shows when it is. */
    public void flush() {
        context.requireOpen();
        durability().flush(state().end());
    }

    /** Flushes and closes the log, as a clean shutdown does; no other method may be called afterwards. */
    public void close(Runnable done) {
        stopCleaning();
        context.close(
                hasDirectory() ? () -> context.inBackground("closing", state()::close, closed -> done.run()) : done);
    }

    /** Like {@link #close}; afterwards {@link #resting} describes the closed log, if it can. */
    public void closeAndRest(Runnable done) {
        close(() -> {
            if (awake != null && pack(awake.state)) {
                awake = null;
            }
            done.run();
        });
    }

    private void stopCleaning() {
        if (awake != null) {
            compaction().stop();
        }
    }

    /**
     * Closes the files as they are; no other method may be called afterwards.
     *
     * @param done runs when no task of this log uses its directory any more, so that it can be deleted
     */
    public void abandon(Runnable done) {
        stopCleaning();
        context.close(() -> {
            if (awake != null) {
                awake.state.abandon();
            } else {
                atRest().end();
            }
            context.unlist();
            done.run();
        });
    }

    /**
     * Runs work that may block on the partition's directory, which is neither renamed nor deleted meanwhile. An {@link
     * IOException} takes the log directory offline.
     *
     * @param operation what the work does, for the operator
     * @param done receives the result on the loop, or null if the disk failed
     */
    public <T> void inDirectory(String operation, DirectoryWork<T> work, Consumer<@Nullable T> done) {
        context.inBackground(operation, () -> work.run(context.disk(), context.directory()), done);
    }

    @Override
    public String toString() {
        return "log[%s in %s, offsets %d-%d]".formatted(partition(), dir(), logStartOffset(), endOffset() - 1);
    }
}
