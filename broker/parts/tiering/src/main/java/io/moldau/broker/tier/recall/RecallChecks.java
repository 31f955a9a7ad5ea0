package io.moldau.broker.tier.recall;

import io.moldau.broker.control.BrokerCalls;
import io.moldau.broker.control.Peers;
import io.moldau.broker.log.LeaderEpochs;
import io.moldau.broker.log.Log;
import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.Role;
import io.moldau.broker.tier.TieredReplica;
import io.moldau.config.TopicTiering;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.CheckRecallRequest;
import io.moldau.protocol.message.CheckRecallResponse;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.transport.client.RpcFailure;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Asks a replica whether it can do without the bucket, and gives that answer. Any thread may ask. */
public final class RecallChecks {

    private static final int TIMEOUT_MS = 10_000;

    private final Loop loop;
    private final BrokerCalls calls;

    /** The loop of {@code peers} owns the connections. */
    public RecallChecks(Peers peers) {
        this.loop = peers.loop();
        this.calls = new BrokerCalls(peers);
    }

    /**
     * Asks one replica of a partition, which may be the given one.
     *
     * @param endOffset the replica must have the given one's records up to here
     * @return on the replica's loop; never fails
     */
    CompletableFuture<CheckRecallResponse> ask(int broker, TieredReplica replica, long endOffset) {
        Log log = replica.log();
        CheckRecallRequest request = CheckRecallRequest.builder()
                .topic(log.partition().topic())
                .topicId(Objects.requireNonNull(log.topicId()))
                .partition(log.partition().partition())
                .leaderEpoch(replica.partition().role().leaderEpoch())
                .endOffset(endOffset)
                .lastEpoch(log.epochs().epochFor(endOffset - 1))
                .build();
        if (broker == replica.ports().brokerId()) {
            return CompletableFuture.completedFuture(answer(replica.partition(), request));
        }
        var answered = new CompletableFuture<CheckRecallResponse>();
        loop.execute(() ->
                send(broker, request, response -> replica.loop().execute(() -> answered.complete(response))));
        return answered;
    }

    private void send(int broker, CheckRecallRequest request, Consumer<CheckRecallResponse> done) {
        calls.send(
                broker,
                request,
                CheckRecallResponse.class,
                TIMEOUT_MS,
                done,
                failure -> done.accept(unanswered(failure)));
    }

    private static CheckRecallResponse unanswered(RpcFailure failure) {
        return failure.equals(BrokerCalls.NOT_LIVE)
                ? refusal(ErrorCode.BROKER_NOT_AVAILABLE, failure.message())
                : refusal(ErrorCode.NETWORK_EXCEPTION, "it does not answer: " + failure.kind());
    }

    /**
     * Confirms that a replica has its records durably, and will not leave any to the bucket again: it has to know that
     * tiering is off. On the partition's loop.
     */
    public static CheckRecallResponse answer(Partition partition, CheckRecallRequest request) {
        String objection = objection(partition, request);
        return objection != null
                ? refusal(ErrorCode.REPLICA_NOT_AVAILABLE, objection)
                : CheckRecallResponse.builder()
                        .logStartOffset(partition.log().logStartOffset())
                        .build();
    }

    private static @Nullable String objection(Partition partition, CheckRecallRequest request) {
        Log log = partition.log();
        long end = request.endOffset();
        if (!request.topicId().equals(log.topicId())) {
            return "its log belongs to another topic of that name";
        } else if (partition.role() instanceof Role.Unassigned
                || partition.role().leaderEpoch() != request.leaderEpoch()) {
            return "it is in another leader epoch";
        } else if (!log.dir().isOnline()) {
            return "its log directory is offline";
        } else if (TopicTiering.of(log.config()).enabled() || !log.mayRemoveRecords()) {
            return "it has no confirmed settings that end the tiering";
        } else if (log.tier().isMarked() || !log.tier().isSettled()) {
            return "its records have not returned yet";
        } else if (log.highWatermark() < end
                || (end > log.logStartOffset() && differ(log.epochs().epochFor(end - 1), request.lastEpoch()))) {
            return "it has not replicated the records up to offset " + end;
        } else if (log.integrity().quarantine().toAudit() != null) {
            return "its log waits for a repair";
        } else if (end > log.logStartOffset() && log.recoveryPoint() < end) {
            log.flush();
            return "its records are not flushed yet";
        }
        return null;
    }

    /** A crash can empty the file of epochs, and those of the records that had left the disk stay unknown. */
    private static boolean differ(int epoch, int other) {
        return epoch != other && epoch != LeaderEpochs.NO_EPOCH && other != LeaderEpochs.NO_EPOCH;
    }

    /** The answer of a replica that needs the bucket, or cannot tell. */
    public static CheckRecallResponse refusal(ErrorCode error, @Nullable String reason) {
        return CheckRecallResponse.builder()
                .errorCode(error.code())
                .errorMessage(reason == null ? error.name() : reason)
                .build();
    }
}
