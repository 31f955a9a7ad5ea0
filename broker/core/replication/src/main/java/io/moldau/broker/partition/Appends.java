package io.moldau.broker.partition;

import io.moldau.broker.log.AppendResult;
import io.moldau.broker.log.Log;
import io.moldau.config.TopicConfig;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.metrics.Counters;
import io.moldau.protocol.record.RecordBatch;
import io.moldau.protocol.runtime.ContainedLoop;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes to the log of one partition while this replica leads, and replies when the records are as safe as the producer
 * requires. Owned by the partition's loop.
 */
public final class Appends {

    /** Acknowledgement by every in-sync replica. */
    private static final short ALL = -1;

    private static final int DOUBT_RECHECK_MS = 500;

    private final Log log;
    private final PartitionPorts ports;
    private final ParkedRequests parked;
    private final Supplier<LeaderState> leadership;
    private final Runnable onParked;
    private final Counters<TopicMetric> metrics;
    private final ProduceValidator validator;

    /**
     * @param leadership supplies the current leader state; throws NOT_LEADER_OR_FOLLOWER if there is none
     * @param onParked runs when a reply must wait
     */
    Appends(Log log, PartitionPorts ports, ParkedRequests parked, Supplier<LeaderState> leadership, Runnable onParked) {
        this.log = log;
        this.ports = ports;
        this.parked = parked;
        this.leadership = leadership;
        this.onParked = onParked;
        this.metrics = ports.metrics().of(log.partition().topic());
        this.validator = new ProduceValidator(log.config(), log.maxConvertedBytes(), metrics);
    }

    /** Applies a changed configuration. */
    void configure(TopicConfig config) {
        validator.configure(config);
    }

    /** The method of the log that appends a batch. */
    private interface Write {
        AppendResult run(RecordBatch batch, int leaderEpoch, long wallMs);
    }

    /**
     * Appends a batch, and replies when its acknowledgement is due: with acks=0 at once, with acks=1 when as much is on
     * disk as {@code flush.messages} demands, with acks=all when every in-sync replica has the batch as well.
     * While another broker may lead already, acks=1 waits as acks=all does.
     *
     * @param records one batch between position and limit, into which the broker writes its offsets; the caller may
     *     reuse the buffer on return
     * @param requiredAcks 0, 1 or −1
     * @param reply runs on this loop, once, now or later
     */
    public void append(ByteBuffer records, short requiredAcks, int timeoutMs, Consumer<AppendReply> reply) {
        AppendReply appended =
                tryAppend(requiredAcks, wallMs -> validateAndWrite(records, wallMs, log::appendAsLeader));
        if (requiredAcks == 0) {
            reply.accept(appended);
        } else if (requiredAcks > 0 && appended.isInLog() && mayBeDeposed()) {
            awaitInDoubt(appended, ports.deadlineMs(timeoutMs), reply);
        } else {
            await(appended, requiredAcks < 0, timeoutMs, reply);
        }
    }

    /** Replies to acks=1 when the ISR has the batch, or the doubt has ended. */
    private void awaitInDoubt(AppendReply appended, long deadlineMs, Consumer<AppendReply> reply) {
        long recheckMs = Math.min(deadlineMs, ports.deadlineMs(DOUBT_RECHECK_MS));
        Consumer<AppendReply> onResult = result -> {
            boolean mayWaitOn = result.error() == ErrorCode.REQUEST_TIMED_OUT && recheckMs < deadlineMs;
            if (mayWaitOn && mayBeDeposed()) {
                awaitInDoubt(appended, deadlineMs, reply);
            } else if (mayWaitOn || result.error() == ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND) {
                await(appended, false, (int) (deadlineMs - ports.nowMs()), reply);
            } else {
                reply.accept(result);
            }
        };
        if (parked.acknowledgements().await(appended, true, recheckMs, onResult)) {
            onParked.run();
        }
    }

    /**
     * A leader that has hung would acknowledge all that waits in its sockets, and then truncate it. Below the minimum
     * ISR the high watermark does not rise, so there is nothing to wait for.
     */
    private boolean mayBeDeposed() {
        return ports.replication().doubts().getAsBoolean() && !leadership.get().isUnderMinIsr();
    }

    /**
     * Appends a batch of a client, whose transaction must include this partition (KIP-890).
     *
     * @param records one batch; the caller may reuse the buffer when {@code onRelease} runs, or when this method throws
     * @param check asks the coordinator before the first batch of a transaction is appended
     * @param onRelease runs on this loop, once, now or later
     */
    public void append(
            ByteBuffer records,
            short requiredAcks,
            int timeoutMs,
            TransactionCheck check,
            Runnable onRelease,
            Consumer<AppendReply> reply) {
        if (!parked.verifications().mustVerify(records)) {
            append(records, requiredAcks, timeoutMs, reply);
            onRelease.run();
            return;
        }
        parked.verifications().verify(check, error -> {
            if (error == ErrorCode.NONE) {
                // May run long after the request's own task, which would have contained a failure.
                ContainedLoop.contain(() -> append(records, requiredAcks, timeoutMs, reply), failure -> {
                    ports.loop().onContained("appending to " + log.partition(), failure);
                    reply.accept(AppendReply.failed(ErrorCode.UNKNOWN_SERVER_ERROR, null));
                });
            } else {
                reply.accept(refusal(
                        error, "the coordinator does not confirm that the transaction includes this partition"));
            }
            onRelease.run();
        });
    }

    /**
     * Verifies that a producer's transaction includes this partition, before a group's offsets are appended in that
     * transaction (KIP-890).
     *
     * @param callback receives NONE or the reason for a refusal, on this loop, once, now or later. The offsets must be
     *     appended before it returns: after that the transaction may end.
     */
    public void verifyOffsets(long producerId, short epoch, TransactionCheck check, Consumer<ErrorCode> callback) {
        parked.verifications().verifyOffsets(producerId, epoch, check, callback);
    }

    /**
     * Appends offsets that a group commits in a producer's transaction, and replies when every in-sync replica has
     * them.
     *
     * @param records as for a producer, but without meaningful sequence numbers
     * @param reply runs on this loop, once, now or later
     */
    public void appendOffsets(ByteBuffer records, int timeoutMs, Consumer<AppendReply> reply) {
        await(
                tryAppend(ALL, wallMs -> validateAndWrite(records, wallMs, log::appendAsCoordinator)),
                true,
                timeoutMs,
                reply);
    }

    /**
     * Ends a producer's transaction in this partition, and replies when every in-sync replica has the marker. A late
     * copy of a marker is refused with INVALID_PRODUCER_EPOCH where the leader can distinguish it from the next one
     * (KIP-1228).
     *
     * @param reply runs on this loop, once, now or later
     */
    public void endTransaction(TransactionMarker end, int timeoutMs, Consumer<AppendReply> reply) {
        AppendReply appended = tryAppend(ALL, wallMs -> {
            if (log.formats().storesLegacy() && !log.producers().knows(end.producerId())) {
                // Formats 0 and 1 have no markers, and the log has refused the transaction's records.
                return AppendReply.failed(ErrorCode.NONE, null);
            }
            // Without an open transaction the marker is written again: its first copy may not have been replicated in
            // time.
            if (end.hasNextEpoch() && log.producers().isInTransaction(end.producerId(), end.producerEpoch())) {
                throw new ApiException(
                        ErrorCode.INVALID_PRODUCER_EPOCH,
                        "a late marker of producer " + end.producerId() + ", which is in its next transaction");
            }
            ByteBuffer marker = end.marker().toBatch(end.producerId(), end.producerEpoch(), wallMs);
            return write(new RecordBatch().wrap(marker, 0), wallMs, log::appendAsCoordinator);
        });
        parked.verifications().onMarker(end);
        await(appended, true, timeoutMs, reply);
    }

    private interface Attempt {
        AppendReply run(long wallMs);
    }

    private AppendReply tryAppend(short requiredAcks, Attempt attempt) {
        metrics.increment(TopicMetric.PRODUCE_REQUESTS);
        try {
            LeaderState leader = leadership.get();
            if (requiredAcks < 0) {
                leader.requireMinIsr();
            } else if (requiredAcks > 0) {
                leader.requireNoHandOver();
            }
            return attempt.run(ports.clock().wallMs());
        } catch (ApiException e) {
            return refusal(e.error(), e.getMessage());
        }
    }

    /** A replaced leader lacks the batches and markers that its successor has taken, and these errors end a producer. */
    private AppendReply refusal(ErrorCode error, @Nullable String message) {
        boolean blamesProducer =
                error == ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER || error == ErrorCode.INVALID_TXN_STATE;
        return blamesProducer && ports.replication().doubts().getAsBoolean()
                ? AppendReply.failed(ErrorCode.NOT_LEADER_OR_FOLLOWER, "another broker may lead the partition by now")
                : AppendReply.failed(error, message);
    }

    private AppendReply validateAndWrite(ByteBuffer records, long wallMs, Write write) {
        AppendReply refusal = validator.inspect(records, wallMs);
        return refusal == null ? write(validator.batch(), wallMs, write) : refusal;
    }

    private AppendReply write(RecordBatch batch, long wallMs, Write write) {
        LeaderState leader = leadership.get();
        leader.beforeAppend();
        AppendResult result = write.run(batch, leader.role().leaderEpoch(), wallMs);
        if (!result.duplicate()) {
            metrics.add(TopicMetric.MESSAGES_IN, result.lastOffset() - result.baseOffset() + 1);
            metrics.add(TopicMetric.BYTES_IN, batch.sizeInBytes());
            leader.advanceHighWatermark();
            parked.replicas().wakeAll();
        }
        return AppendReply.appended(result, log.logStartOffset());
    }

    private void await(AppendReply appended, boolean all, int timeoutMs, Consumer<AppendReply> reply) {
        if (!appended.isInLog()) {
            reply.accept(appended);
        } else if (parked.acknowledgements().await(appended, all, ports.deadlineMs(timeoutMs), reply)) {
            onParked.run();
        }
    }

    /**
     * Replies when every in-sync replica has all records that are in the log now.
     *
     * @param reply runs on this loop, once, now or later: NONE, or why that is unknown
     */
    public void awaitReplicated(int timeoutMs, Consumer<ErrorCode> reply) {
        try {
            LeaderState unused = leadership.get();
        } catch (ApiException e) {
            reply.accept(e.error());
            return;
        }
        if (parked.acknowledgements().awaitReplicated(ports.deadlineMs(timeoutMs), reply)) {
            onParked.run();
        }
    }
}
