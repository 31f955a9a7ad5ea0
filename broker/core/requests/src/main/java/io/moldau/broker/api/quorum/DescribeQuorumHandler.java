package io.moldau.broker.api.quorum;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.network.Request;
import io.moldau.controller.store.raft.Member;
import io.moldau.controller.store.raft.QuorumStatus;
import io.moldau.controller.store.raft.QuorumStatus.Progress;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.DescribeQuorumRequest;
import io.moldau.protocol.message.DescribeQuorumResponse;
import io.moldau.protocol.message.DescribeQuorumResponse.Listener;
import io.moldau.protocol.message.DescribeQuorumResponse.Node;
import io.moldau.protocol.message.DescribeQuorumResponse.PartitionData;
import io.moldau.protocol.message.DescribeQuorumResponse.ReplicaState;
import io.moldau.protocol.message.DescribeQuorumResponse.TopicData;
import io.moldau.protocol.message.MetadataLog;
import io.moldau.protocol.runtime.Clock;
import java.util.List;

/**
 * Describes the quorum as the one partition of KRaft's metadata topic (KIP-595, KIP-836). Raft counts entries from 1,
 * so the index of the last entry is the log end offset.
 */
public final class DescribeQuorumHandler implements ApiHandler<DescribeQuorumRequest> {

    private static final long UNKNOWN = -1;

    private final QuorumCalls calls;
    private final String listener;
    private final Clock clock;

    /** @param listener the name of the inter-broker listener */
    public DescribeQuorumHandler(QuorumCalls calls, String listener, Clock clock) {
        this.calls = calls;
        this.listener = listener;
        this.clock = clock;
    }

    /** Tools take a broker that offers this API for one without ZooKeeper. */
    @Override
    public boolean isOurs() {
        return calls.admin() == null;
    }

    @Override
    public void handle(Request request, DescribeQuorumRequest message) {
        calls.answer(this, request, message, () -> {
            if (!calls.usesQuorum()) {
                throw QuorumCalls.usesZooKeeper();
            } else if (!message.equals(MetadataLog.DESCRIBE)) {
                throw new ApiException(
                        ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "only " + MetadataLog.TOPIC + "-0 has a quorum");
            }
            return calls.requireAdmin()
                    .describe()
                    .exceptionally(timeout -> {
                        throw new ApiException(
                                ErrorCode.LEADER_NOT_AVAILABLE,
                                "this broker reaches no leader of the quorum: more than half of the voters must run");
                    })
                    .thenApply(this::response);
        });
    }

    private ApiMessage response(QuorumStatus status) {
        long nowMs = clock.wallMs();
        PartitionData partition = PartitionData.builder()
                .leaderId(status.leaderId())
                .leaderEpoch(status.term())
                .highWatermark(status.commitIndex())
                .currentVoters(status.voters().stream()
                        .map(each -> state(each, status, nowMs))
                        .toList())
                .observers(status.observers().stream()
                        .map(each -> state(each, status, nowMs))
                        .toList())
                .build();
        return DescribeQuorumResponse.builder()
                .topics(List.of(new TopicData(MetadataLog.TOPIC, List.of(partition))))
                .nodes(status.voters().stream()
                        .map(Progress::member)
                        .map(this::node)
                        .toList())
                .build();
    }

    private static ReplicaState state(Progress progress, QuorumStatus status, long nowMs) {
        long heardMs = progress.silentMs() < 0 ? UNKNOWN : nowMs - progress.silentMs();
        return new ReplicaState(
                progress.member().id(),
                progress.member().directoryId(),
                progress.matchIndex(),
                heardMs,
                progress.matchIndex() >= status.commitIndex() ? heardMs : UNKNOWN);
    }

    private Node node(Member voter) {
        return new Node(
                voter.id(),
                List.of(new Listener(
                        listener, voter.address().host(), voter.address().port())));
    }

    @Override
    public ApiMessage failure(DescribeQuorumRequest message, ApiException error) {
        return DescribeQuorumResponse.builder()
                .errorCode(error.error().code())
                .errorMessage(error.getMessage())
                .build();
    }
}
