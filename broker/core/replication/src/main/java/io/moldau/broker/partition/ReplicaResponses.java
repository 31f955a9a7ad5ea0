package io.moldau.broker.partition;

import io.moldau.broker.log.LeaderEpochs;
import io.moldau.broker.log.Log;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.DescribeLogEndsRequest;
import io.moldau.protocol.message.DescribeLogEndsRequest.LogEndTopic;
import io.moldau.protocol.message.DescribeLogEndsResponse;
import io.moldau.protocol.message.DescribeLogEndsResponse.LogEndPartitionResult;
import io.moldau.protocol.message.DescribeLogEndsResponse.LogEndTopicResult;
import io.moldau.protocol.message.LeaderAndIsrRequest;
import io.moldau.protocol.message.LeaderAndIsrRequest.LeaderAndIsrPartitionState;
import io.moldau.protocol.message.LeaderAndIsrRequest.LeaderAndIsrTopicState;
import io.moldau.protocol.message.LeaderAndIsrResponse;
import io.moldau.protocol.message.LeaderAndIsrResponse.LeaderAndIsrPartitionError;
import io.moldau.protocol.message.LeaderAndIsrResponse.LeaderAndIsrTopicError;
import io.moldau.protocol.message.StopReplicaResponse;
import io.moldau.protocol.message.StopReplicaResponse.StopReplicaPartitionError;
import io.moldau.protocol.wire.Uuid;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Builds responses to the controller from one result per partition. Stateless. */
final class ReplicaResponses {

    private ReplicaResponses() {}

    /**
     * @param errors in the order of the request's partitions
     */
    static LeaderAndIsrResponse leaderAndIsr(LeaderAndIsrRequest request, List<ErrorCode> errors) {
        List<LeaderAndIsrTopicError> topics = new ArrayList<>();
        int next = 0;
        for (LeaderAndIsrTopicState topic : request.topicStates()) {
            List<LeaderAndIsrPartitionError> partitions = new ArrayList<>();
            for (LeaderAndIsrPartitionState state : topic.partitionStates()) {
                partitions.add(LeaderAndIsrPartitionError.builder()
                        .partitionIndex(state.partitionIndex())
                        .errorCode(errors.get(next++).code())
                        .build());
            }
            topics.add(new LeaderAndIsrTopicError(topic.topicId(), partitions));
        }
        return LeaderAndIsrResponse.builder().topics(topics).build();
    }

    /**
     * @param errors in the order of the partitions
     */
    static StopReplicaResponse stopReplica(List<TopicPartition> partitions, List<ErrorCode> errors) {
        List<StopReplicaPartitionError> answers = new ArrayList<>(errors.size());
        for (int i = 0; i < errors.size(); i++) {
            TopicPartition partition = partitions.get(i);
            answers.add(new StopReplicaPartitionError(
                    partition.topic(), partition.partition(), errors.get(i).code()));
        }
        return StopReplicaResponse.builder().partitionErrors(answers).build();
    }

    /**
     * @param ends in the order of the request's partitions
     */
    static DescribeLogEndsResponse logEnds(DescribeLogEndsRequest request, List<LogEndPartitionResult> ends) {
        List<LogEndTopicResult> topics = new ArrayList<>(request.topics().size());
        int next = 0;
        for (LogEndTopic topic : request.topics()) {
            int end = next + topic.partitions().size();
            topics.add(new LogEndTopicResult(topic.name(), ends.subList(next, end), Uuid.ZERO));
            next = end;
        }
        return DescribeLogEndsResponse.builder().topics(topics).build();
    }

    /**
     * Where the log of one replica ends, and of which topic it is. On the partition's loop.
     *
     * @param replica null if this broker does not have it
     * @param mayHideLogs whether a log directory has failed or may not be mounted: a missing log may be in it
     */
    static LogEndPartitionResult logEnd(int partition, @Nullable Partition replica, boolean mayHideLogs) {
        LogEndPartitionResult.Builder result = LogEndPartitionResult.builder().partition(partition);
        if (replica == null && !mayHideLogs) {
            return result.errorCode(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code()).build();
        } else if (replica == null || !replica.log().dir().isOnline()) {
            return result.errorCode(ErrorCode.KAFKA_STORAGE_ERROR.code()).build();
        }
        Log log = replica.log();
        // The latest epoch of the log may have no record yet.
        boolean isEmpty = log.endOffset() == log.logStartOffset();
        return result.lastLeaderEpoch(
                        isEmpty ? LeaderEpochs.NO_EPOCH : log.epochs().epochFor(log.endOffset() - 1))
                .endOffset(log.endOffset())
                .minInSyncReplicas(log.config().minInSyncReplicas())
                .topicId(Objects.requireNonNullElse(log.topicId(), Uuid.ZERO))
                .highestLeaderEpoch(log.epochs().latestEpoch())
                .highWatermark(log.highWatermark())
                .build();
    }
}
