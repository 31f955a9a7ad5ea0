package io.moldau.broker.log;

import io.moldau.broker.log.checkpoint.PartitionMetadataFile;
import io.moldau.broker.log.directory.LogContext;
import io.moldau.broker.log.directory.LogDir;
import io.moldau.broker.log.move.MoveThrottle;
import io.moldau.broker.log.producer.ProducerStates;
import io.moldau.broker.log.segment.AbortedTransaction;
import io.moldau.broker.log.segment.BatchCursor;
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
 * <p>Invariants: {@code orderedStartOffset <= logStartOffset <= localStartOffset <= highWatermark <= endOffset}, {@code recoveryPoint <= endOffset}.
 */
public final class Log {
    private final LogContext context;
    private final LogState state;
    private final LogDurability durability;
    private final LogAppender appender;
    private final LogReader reader;
    private TopicConfig config;
    private RecordFormats formats;
    private @Nullable Uuid topicId;
    private boolean held;
    private @Nullable LogMove move;

    /** May be called on any thread; the log belongs to the context's loop from then on. */
    Log(LogContext context, TopicConfig config, LoadedLog loaded) {
        var cursor = new BatchCursor(BatchCursor.SMALL_WINDOW_BYTES);
        this.context = context;
        this.config = config;
        this.topicId = loaded.topicId();
        this.state = new LogState(context, loaded, cursor);
        this.durability = state.durability();
        this.appender = new LogAppender(context, state, cursor);
        this.reader = new LogReader(context, state, cursor);
        this.formats = RecordFormats.of(config);
        state.epochs().keep(!formats.storesLegacy());
        appender.chooseJitter(config.segments());
        compaction().configure(config.compaction());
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
        move = new LogMove(this, state, target, future, throttle, outcome -> {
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
        if (starts.get(context.partition(), 0) > state.ordered()) {
            starts.claimNext(context.partition(), id);
        } else {
            starts.claim(context.partition(), id);
        }
    }

    /** The first offset of the partition. In a tiered log it may lie below the first segment. */
    public long logStartOffset() {
        return state.start();
    }

    /**
     * The offset below which an order has deleted the records: DeleteRecords, or retention on some replica. Nothing but
     * this may make a copy go. It lies below the log start offset where the disk does not show why the log starts there,
     * as after Kafka's retention.
     */
    public long orderedStartOffset() {
        return state.ordered();
    }

    public LogHead head() {
        return state.head();
    }

    /** The first offset that can be read from the segments. */
    public long localStartOffset() {
        return state.localStart();
    }

    public LogTier tier() {
        return state.tier();
    }

    /** The log start offset that survives a kill and a machine crash. It follows a raised one within a write. */
    public long durableStartOffset() {
        return durability.durableStart() < state.ordered() ? durability.durableStart() : state.start();
    }

    /** Sets the listener that runs on the loop when {@link #durableStartOffset()} has risen. */
    public void onStartDurable(Runnable listener) {
        durability.onStartDurable(listener);
    }

    public long endOffset() {
        return state.end();
    }

    /** Everything below it survives a machine crash. */
    public long recoveryPoint() {
        return durability.recoveryPoint();
    }

    public long highWatermark() {
        return state.highWatermark();
    }

    /** The high watermark, or the first record below it whose transaction is undecided (KIP-98). */
    public long lastStableOffset() {
        return state.lastStableOffset();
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
        return state.producers().states();
    }

    public LeaderEpochs epochs() {
        return state.epochs().epochs();
    }

    /** Sets the listener that runs on the loop after each flush, also after one that took the directory offline. */
    public void onFlushed(Runnable listener) {
        durability.onFlushed(listener);
    }

    /** Sets the listener that runs on the loop when the log start offset may have changed, for example by retention. */
    public void onStart(Runnable listener) {
        state.onStart(listener);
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
        config = changed;
        formats = RecordFormats.of(changed);
        state.epochs().keep(!formats.storesLegacy());
        appender.chooseJitter(changed.segments());
        compaction().configure(changed.compaction());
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
        return state.segments().sizeInBytes();
    }

    public int segmentCount() {
        return state.segments().size();
    }

    /** Describes each segment, oldest first; {@code description} must neither change nor keep the segment. */
    public <T> List<T> describeSegments(Function<Segment, T> description) {
        return state.segments().all().stream().map(description).toList();
    }

    /** When the last batch was appended; after a restart, the time of the last segment's file. */
    public long lastAppendMs() {
        return state.segments().active().lastAppendMs();
    }

    public LogIntegrity integrity() {
        return state.integrity();
    }

    public LogCompaction compaction() {
        return state.compaction();
    }

    /** Sets the partition's high watermark, which bounds retention and compaction. */
    public void setHighWatermark(long offset) {
        state.setHighWatermark(offset);
    }

    /** Puts the high watermark into the directory's checkpoint, which is written periodically. */
    public void checkpointHighWatermark() {
        dir().highWatermarks().set(partition(), state.highWatermark());
    }

    /** Notes that the records appended from here on belong to this epoch (KAFKA-7415). */
    public void startEpoch(int leaderEpoch) {
        context.requireOpen();
        state.epochs().begin(leaderEpoch, state.end());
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
                ? appender.asMessages(batch, formats.stored(), config, nowMs)
                : appender.asLeader(batch, leaderEpoch, config, nowMs);
    }

    /**
     * Appends a coordinator's batch as the leader: a transaction marker, or the
     * offsets that a transaction commits. The caller still owns the buffer.
     *
     * @throws ApiException the error for the coordinator; the log is unchanged then
     */
    public AppendResult appendAsCoordinator(RecordBatch batch, int leaderEpoch, long nowMs) {
        return formats.storesLegacy() && !batch.isControl()
                ? appender.asMessages(batch, formats.stored(), config, nowMs)
                : appender.asCoordinator(batch, leaderEpoch, config, nowMs);
    }

    /**
     * Appends batches with the offsets and epochs of the leader's log. Skips a partial batch at the end of the buffer.
     * The caller still owns the buffer.
     *
     * @return the number of bytes appended; 0 while {@link #isTruncating()}
     * @throws ApiException OFFSET_OUT_OF_RANGE if the batches do not begin at the end of this log
     */
    public int appendAsFollower(ByteBuffer batches, long nowMs) {
        return appender.asFollower(batches, config, nowMs);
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
        return reader.read(offset, maxBytes, upperOffset, wholeFirstBatch);
    }

    /**
     * Like {@link #read}, for a consumer: the slice begins after the batches that compaction has emptied, in whatever
     * segment. kafkajs, Sarama and kafka-go advance by records only, and never get past a response without any. If only
     * empty batches are left below {@code upperOffset}, the slice has the last of them, from which other clients learn
     * that they have reached the end.
     */
    public LogSlice readRecords(long offset, int maxBytes, long upperOffset, boolean wholeFirstBatch) {
        return reader.readRecords(offset, maxBytes, upperOffset, wholeFirstBatch);
    }

    /**
     * Like {@link #read}, for a consumer of format 0 or 1, which advances by records only: the slice begins with a batch
     * that has a record for it, and is empty if there is none.
     */
    public LogSlice readMessages(long offset, int maxBytes, long upperOffset, boolean wholeFirstBatch) {
        return reader.readMessages(offset, maxBytes, upperOffset, wholeFirstBatch);
    }

    /**
     * Ends a slice before the second of two consecutive empty batches, after which kafka-go takes a header for a
     * record. Reads all headers of the slice if the log is compacted, and none otherwise.
     *
     * @param slice belongs to this method; the caller closes the result
     */
    public LogSlice beforeEmptyBatches(LogSlice slice) {
        return reader.beforeEmptyBatches(slice);
    }

    /** Whether the process has a descriptor to spare for a slice from this offset on. Reads no file. */
    public boolean hasFileFor(long offset, boolean forFollower) {
        return state.files().mayOpen(offset, forFollower);
    }

    /**
     * What a read between these offsets may have to wait for, or null if there is nothing to read, or the page cache
     * presumably has it. Reads no file.
     */
    public @Nullable ColdRead coldRead(long offset, int maxBytes, long upperOffset) {
        return reader.coldRead(offset, maxBytes, upperOffset);
    }

    /**
     * Work for any thread that loads what {@link #offsetForTimestamp} may have to wait for, or null if there is none.
     * Reads no file.
     *
     * @param timestamp negative for {@link #offsetOfMaxTimestamp}
     */
    public @Nullable Runnable coldSearch(long timestamp) {
        return reader.coldSearch(timestamp);
    }

    /**
     * The aborted transactions that have records in a slice, and possibly some that begin shortly after it.
     *
     * @param fromOffset the offset that the reader requested; transactions that ended before it are left out
     * @throws ApiException the {@link Quarantine}'s error if an index of aborted transactions is damaged
     */
    public List<AbortedTransaction> abortedTransactions(long fromOffset, LogSlice slice) {
        return reader.aborted(fromOffset, slice);
    }

    /**
     * The aborted transactions that have records or their marker in a range; all of them if it ends at or below the last
     * stable offset.
     *
     * @throws ApiException the {@link Quarantine}'s error if an index of aborted transactions is damaged
     */
    public List<AbortedTransaction> abortedTransactions(OffsetRange range) {
        return reader.aborted(range.start(), range::end);
    }

    /** The first record whose timestamp is at least {@code timestamp}, or null. May wait for the disk. */
    public @Nullable TimestampedOffset offsetForTimestamp(long timestamp) {
        return reader.offsetForTimestamp(timestamp);
    }

    /** The first record with the largest timestamp (KIP-734), or null if there is none. May wait for the disk. */
    public @Nullable TimestampedOffset offsetOfMaxTimestamp() {
        return reader.offsetOfMaxTimestamp();
    }

    /** Whether the batches from a local offset on show that one of them was acknowledged. May wait for the disk. */
    public boolean showsAcknowledgement(long from) {
        return Boolean.TRUE.equals(reader.search((all, cursor) -> ProducerWindows.isExceeded(all, cursor, from)));
    }

    /**
     * The checksum of the batch that has the record before an offset. May wait for the disk.
     *
     * @return {@link LastChecksum#NONE} unless the disk has that batch, intact and as it was first appended
     */
    public long checksumBefore(long offset) {
        return offset <= localStartOffset() || offset > endOffset()
                ? LastChecksum.NONE
                : Objects.requireNonNull(reader.search((all, cursor) -> LastChecksum.before(all, cursor, offset)));
    }

    /** Divides offsets into ranges: see {@link SegmentRange#split}. May wait for the disk. */
    public List<SegmentRange> split(long startOffset, long endOffset, int rangeBytes, int maxRanges) {
        return Objects.requireNonNull(reader.search((segments, cursor) ->
                SegmentRange.split(segments, cursor, startOffset, endOffset, rangeBytes, maxRanges)));
    }

    /** The first offset of each segment, with the time of the segment's last append. */
    public List<TimestampedOffset> segmentStarts() {
        context.requireOpen();
        return describeSegments(segment ->
                new TimestampedOffset(segment.lastAppendMs(), Math.max(segment.baseOffset(), state.start()), -1));
    }

    /** What the next round of retention does with each segment, and why. May wait for the disk. */
    public List<SegmentRetention> segmentRetention(long nowMs) {
        return Objects.requireNonNull(reader.search(new Retention(
                config.retention(), state.ordered(), state.highWatermark(), nowMs, sizeInBytes())::explain));
    }

    /** Where an epoch ends in this log: followers and consumers compare it with their own position. */
    public EpochEnd endOfEpoch(int leaderEpoch) {
        return epochs().endOf(leaderEpoch, state.end());
    }

    /**
     * Stores the order to delete the records below an offset, at most the high watermark. Retention deletes their
     * segments later.
     */
    public void advanceLogStartOffset(long offset) {
        state.startAt(offset);
    }

    /** Removes every batch that ends at or after {@code offset}: the log may end below it. */
    public void truncateTo(long offset, long nowMs) {
        state.truncateTo(offset, config.segments(), nowMs);
    }

    /** Removes everything; the next record gets {@code offset}. */
    public void truncateFullyAndStartAt(long offset, long nowMs) {
        state.restartAt(offset, offset, config.segments(), nowMs);
    }

    /** Whether a truncation is not durable yet. Until then, {@link #appendAsFollower} appends nothing. */
    public boolean isTruncating() {
        return durability.isTruncationPending();
    }

    /** Runs {@code action} once, on the loop, when no truncation is pending: at once or later. */
    public void onceTruncated(Runnable action) {
        context.loop().assertOnLoop();
        durability.afterTruncations(action);
    }

    /** Runs one round of retention; returns how many segments it deleted. Their files go after the topic's delay. */
    public int deleteOldSegments(long nowMs) {
        context.loop().assertOnLoop();
        if (context.isClosed() || !dir().isOnline() || !mayRemoveRecords()) {
            return 0;
        }
        int deleted = state.deleteOldSegments(config, nowMs);
        if (durability.durableStart() < state.ordered()
                && TopicTiering.of(config).enabled()) {
            durability.afterNextStart(() -> deleteOldSegments(nowMs));
        }
        return deleted;
    }

    /** Expires idle producers. */
    public void expireProducers() {
        state.producers().expire();
    }

    /** Starts a flush if the topic's limits require one. */
    public void flushIfDue() {
        if (!context.isClosed()) {
            appender.flushIfDue(config);
        }
    }

    /** Closes the files that no reader uses; they are opened again when needed. */
    public void closeIdleFiles() {
        if (!context.isClosed()) {
            state.files().sweep();
        }
    }

    /** Requests that everything appended so far becomes durable; {@link #recoveryPoint()} shows when it is. */
    public void flush() {
        context.requireOpen();
        durability.flush(state.end());
    }

    /** Flushes and closes the log, as a clean shutdown does; no other method may be called afterwards. */
    public void close(Runnable done) {
        compaction().stop();
        context.close(() -> context.inBackground("closing", state::close, closed -> done.run()));
    }

    /**
     * Closes the files as they are; no other method may be called afterwards.
     *
     * @param done runs when no task of this log uses its directory any more, so that it can be deleted
     */
    public void abandon(Runnable done) {
        compaction().stop();
        context.close(() -> {
            state.abandon();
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
        return "log[%s in %s, offsets %d-%d]".formatted(partition(), dir(), state.start(), state.end() - 1);
    }
}
