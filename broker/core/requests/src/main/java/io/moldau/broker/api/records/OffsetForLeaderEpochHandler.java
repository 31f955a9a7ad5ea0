package io.moldau.broker.api.records;

import io.moldau.broker.api.PermittingHandler;
import io.moldau.broker.api.records.PartitionCalls.Call;
import io.moldau.broker.log.EpochEnd;
import io.moldau.broker.network.Request;
import io.moldau.broker.partition.Partitions;
import io.moldau.broker.security.acl.Access;
import io.moldau.broker.security.acl.Permission;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.OffsetForLeaderEpochRequest;
import io.moldau.protocol.message.OffsetForLeaderEpochRequest.OffsetForLeaderPartition;
import io.moldau.protocol.message.OffsetForLeaderEpochRequest.OffsetForLeaderTopic;
import io.moldau.protocol.message.OffsetForLeaderEpochResponse;
import io.moldau.protocol.message.OffsetForLeaderEpochResponse.EpochEndOffset;
import io.moldau.protocol.message.OffsetForLeaderEpochResponse.OffsetForLeaderTopicResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Answers OffsetForLeaderEpoch: the end offset of a leader epoch, with which a reader finds where two logs diverge
 * (KIP-320). Stateless.
 */
public final class OffsetForLeaderEpochHandler implements PermittingHandler<OffsetForLeaderEpochRequest, Set<String>> {

    private final Partitions partitions;

    public OffsetForLeaderEpochHandler(Partitions partitions) {
        this.partitions = partitions;
    }

    @Override
    public Set<String> permit(Access access, Request request, OffsetForLeaderEpochRequest body) {
        return access.allowsQuietly(Permission.CLUSTER_ACTION)
                ? Set.of()
                : access.denied(Permission.DESCRIBE_TOPIC, body.topics(), OffsetForLeaderTopic::topic);
    }

    @Override
    public void handle(Request request, OffsetForLeaderEpochRequest body, Set<String> denied) {
        List<Call<OffsetForLeaderPartition>> calls = new ArrayList<>();
        for (OffsetForLeaderTopic topic : body.topics()) {
            for (OffsetForLeaderPartition partition : topic.partitions()) {
                calls.add(new Call<>(new TopicPartition(topic.topic(), partition.partition()), partition));
            }
        }

        new PartitionCalls<OffsetForLeaderPartition, EpochEndOffset>(
                        denied,
                        (partition, requested) -> {
                            EpochEnd end = partition
                                    .reads()
                                    .endOfEpoch(requested.leaderEpoch(), requested.currentLeaderEpoch());
                            return EpochEndOffset.builder()
                                    .partition(requested.partition())
                                    .leaderEpoch(end.epoch())
                                    .endOffset(end.endOffset())
                                    .build();
                        },
                        (requested, error) -> EpochEndOffset.builder()
                                .partition(requested.partition())
                                .errorCode(error.error().code())
                                .build())
                .run(partitions, request, calls, ends -> request.respond(response(body, ends)));
    }

    private static OffsetForLeaderEpochResponse response(OffsetForLeaderEpochRequest body, List<EpochEndOffset> ends) {
        return OffsetForLeaderEpochResponse.builder()
                .topics(PartitionCalls.byTopic(
                        body.topics(),
                        topic -> topic.partitions().size(),
                        ends,
                        (topic, own) -> new OffsetForLeaderTopicResult(topic.topic(), own)))
                .build();
    }
}
