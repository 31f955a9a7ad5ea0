package io.moldau.broker.coordinator;

import io.moldau.broker.partition.AppendReply;
import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.TransactionMarker;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.record.Codecs;
import io.moldau.protocol.record.Compression;
import io.moldau.protocol.record.RecordBatch;
import io.moldau.protocol.record.RecordBatchBuilder;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The journal of a coordinator, over a partition that this broker leads. Owned by the partition's loop. */
final class PartitionJournal<R> implements Journal<R> {

    private static final short ACKS_ALL = -1;
    private static final short NO_PRODUCER_EPOCH = -1;
    private static final int NO_SEQUENCE = -1;
    private static final int INITIAL_BYTES = 512;

    private final Partition partition;
    private final RecordFormat<R> format;
    private final CoordinatorState<R> state;
    private final int timeoutMs;
    private final Clock clock;
    private final Loop loop;

    /** Only for uncompressed batches, so it holds nothing that needs closing. */
    private final Codecs codecs = new Codecs();

    /** Callbacks that arrived during an append. They run after it, because a callback may append again. */
    private final Deque<Runnable> replies = new ArrayDeque<>();

    private boolean appending;
    private boolean ended;

    /** @param loop runs the coordinator's callbacks on the partition's loop, and contains their failures */
    PartitionJournal(
            Partition partition,
            RecordFormat<R> format,
            CoordinatorState<R> state,
            int timeoutMs,
            Clock clock,
            Loop loop) {
        this.partition = partition;
        this.format = format;
        this.state = state;
        this.timeoutMs = timeoutMs;
        this.clock = clock;
        this.loop = loop;
    }

    /** Refuses all further records. */
    void end() {
        ended = true;
    }

    @Override
    public void append(List<R> records, Consumer<ErrorCode> onReplicated) {
        Consumer<ErrorCode> reply = error -> onReplicated.accept(toCoordinatorError(error));
        ByteBuffer batch = batch(records);
        if (batch == null) {
            answer(reply, ErrorCode.MESSAGE_TOO_LARGE);
        } else {
            append(
                    appended -> partition.appends().append(batch, ACKS_ALL, timeoutMs, appended),
                    () -> records.forEach(state::replay),
                    reply);
        }
    }

    @Override
    public void appendInTransaction(TransactionalProducer producer, List<R> records, Consumer<ErrorCode> onReplicated) {
        Consumer<ErrorCode> reply = error -> onReplicated.accept(toCoordinatorError(error));
        ByteBuffer batch = batch(producer, records);
        if (batch == null) {
            answer(reply, ErrorCode.MESSAGE_TOO_LARGE);
        } else {
            append(
                    appended -> partition.appends().appendOffsets(batch, timeoutMs, appended),
                    () -> records.forEach(record -> state.replayPending(producer.id(), record)),
                    reply);
        }
    }

    /**
     * Appends the end of a producer's transaction, and applies or drops its pending records.
     *
     * @param onReplicated runs on the loop, once, now or later: NONE, or the partition's error
     */
    void endTransaction(TransactionMarker end, Consumer<ErrorCode> onReplicated) {
        append(
                appended -> partition.appends().endTransaction(end, timeoutMs, appended),
                () -> state.endTransaction(end.producerId(), end.isCommit()),
                onReplicated);
    }

    /**
     * Appends to the log, and then changes the state.
     *
     * @param append appends to the partition's log
     * @param replay applies the records to the state; runs only if the leader's log has them
     * @param onReplicated receives the partition's error
     */
    private void append(Consumer<Reply> append, Runnable replay, Consumer<ErrorCode> onReplicated) {
        if (ended) {
            onReplicated.accept(ErrorCode.NOT_LEADER_OR_FOLLOWER);
            return;
        }
        if (appending) {
            throw new IllegalStateException(partition.id() + ": an append within an append");
        }
        appending = true;
        Reply reply = new Reply(onReplicated);
        append.accept(reply);
        if (!reply.isRefusal) {
            replay.run();
        }
        appending = false;
        while (!replies.isEmpty() && !appending) {
            loop.run(replies.removeFirst());
        }
    }

    private @Nullable ByteBuffer batch(List<R> records) {
        return build(records, RecordBatch.NO_PRODUCER_ID, NO_PRODUCER_EPOCH, NO_SEQUENCE);
    }

    /** Every such batch has sequence 0, as Kafka's do: the log does not check the sequence of committed offsets. */
    private @Nullable ByteBuffer batch(TransactionalProducer producer, List<R> records) {
        ByteBuffer batch = build(records, producer.id(), producer.epoch(), 0);
        if (batch == null) {
            return null;
        }
        new RecordBatch().wrap(batch, 0).setTransactional(false);
        return batch;
    }

    /** The records as one batch; null if the batch exceeds {@code max.message.bytes}. */
    private @Nullable ByteBuffer build(List<R> records, long producerId, short producerEpoch, int sequence) {
        long nowMs = clock.wallMs();
        int limitBytes = partition.log().config().maxMessageBytes();
        RecordBatchBuilder builder = new RecordBatchBuilder(Compression.NONE, INITIAL_BYTES, limitBytes);
        for (R record : records) {
            byte[] value = format.value(record);
            boolean fits = builder.tryAppend(
                    nowMs,
                    ByteBuffer.wrap(format.key(record)),
                    value == null ? null : ByteBuffer.wrap(value),
                    List.of());
            if (!fits) {
                return null;
            }
        }
        return builder.build(codecs, producerId, producerEpoch, sequence);
    }

    /** The partition's reply to one append. */
    private final class Reply implements Consumer<AppendReply> {

        private final Consumer<ErrorCode> onReplicated;

        /** Whether the log refused the records; such a reply always arrives during the append. */
        private boolean isRefusal;

        private Reply(Consumer<ErrorCode> onReplicated) {
            this.onReplicated = onReplicated;
        }

        @Override
        public void accept(AppendReply reply) {
            isRefusal = reply.error() != ErrorCode.NONE;
            answer(onReplicated, reply.error());
        }
    }

    @Override
    public void awaitReplicated(Consumer<ErrorCode> onReplicated) {
        if (ended) {
            onReplicated.accept(ErrorCode.NOT_COORDINATOR);
        } else {
            partition
                    .appends()
                    .awaitReplicated(
                            timeoutMs, error -> answer(own -> onReplicated.accept(toCoordinatorError(own)), error));
        }
    }

    @Override
    public int leaderEpoch() {
        return partition.role().leaderEpoch();
    }

    private void answer(Consumer<ErrorCode> onReplicated, ErrorCode error) {
        ErrorCode current = ended ? ErrorCode.NOT_LEADER_OR_FOLLOWER : error;
        if (appending) {
            replies.addLast(() -> onReplicated.accept(current));
        } else {
            loop.run(() -> onReplicated.accept(current));
        }
    }

    /** Maps a partition's error to one that the clients of a coordinator understand. */
    private static ErrorCode toCoordinatorError(ErrorCode error) {
        return switch (error) {
            case NOT_ENOUGH_REPLICAS, NOT_ENOUGH_REPLICAS_AFTER_APPEND, REQUEST_TIMED_OUT, UNKNOWN_TOPIC_OR_PARTITION ->
                ErrorCode.COORDINATOR_NOT_AVAILABLE;
            case NOT_LEADER_OR_FOLLOWER, KAFKA_STORAGE_ERROR -> ErrorCode.NOT_COORDINATOR;
            default -> error;
        };
    }
}
