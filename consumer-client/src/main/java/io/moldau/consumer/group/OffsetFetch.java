package io.moldau.consumer.group;

import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.OffsetFetchRequest;
import io.moldau.protocol.message.OffsetFetchRequest.OffsetFetchRequestGroup;
import io.moldau.protocol.message.OffsetFetchRequest.OffsetFetchRequestTopic;
import io.moldau.protocol.message.OffsetFetchRequest.OffsetFetchRequestTopics;
import io.moldau.protocol.message.OffsetFetchResponse;
import io.moldau.protocol.runtime.Ordered;
import io.moldau.protocol.transport.client.CoordinatorClient;
import io.moldau.protocol.transport.client.CoordinatorClient.Reply;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Builds OffsetFetch requests and reads their responses. */
final class OffsetFetch {

    /** Version 0 reads offsets from ZooKeeper. */
    private static final int MIN_VERSION = 1;

    /**
     * The contents of a response.
     *
     * @param error the first error, or NONE
     * @param offsets without the partitions for which nothing is committed
     */
    record Result(ErrorCode error, Map<TopicPartition, OffsetAndMetadata> offsets) {}

    private OffsetFetch() {}

    static CoordinatorClient.Request<OffsetFetchResponse> request(
            String groupId,
            MemberIdentity member,
            Collection<TopicPartition> partitions,
            int timeoutMs,
            Reply<OffsetFetchResponse> reply) {
        Map<String, List<Integer>> byTopic = TopicPartition.byTopic(partitions, TopicPartition::partition);
        return new CoordinatorClient.Request<>(
                ApiKey.OFFSET_FETCH,
                MIN_VERSION,
                version -> request(groupId, member, byTopic, version),
                OffsetFetchResponse.class,
                timeoutMs,
                reply);
    }

    private static OffsetFetchRequest request(
            String groupId, MemberIdentity member, Map<String, List<Integer>> byTopic, int version) {
        if (version < OffsetFetchRequest.GROUPS_SINCE) {
            return OffsetFetchRequest.builder()
                    .requireStable(version >= OffsetFetchRequest.REQUIRE_STABLE_SINCE)
                    .groupId(groupId)
                    .topics(byTopic.entrySet().stream()
                            .map(topic -> new OffsetFetchRequestTopic(topic.getKey(), topic.getValue()))
                            .toList())
                    .build();
        }
        OffsetFetchRequestGroup group = OffsetFetchRequestGroup.builder()
                .groupId(groupId)
                .memberId(member.isMember() ? member.memberId() : null)
                .memberEpoch(member.generation())
                .topics(byTopic.entrySet().stream()
                        .map(topic -> new OffsetFetchRequestTopics(topic.getKey(), topic.getValue()))
                        .toList())
                .build();
        return OffsetFetchRequest.builder()
                .requireStable(true)
                .groups(List.of(group))
                .build();
    }

    static Result read(OffsetFetchResponse response, int version) {
        ResultBuilder builder = new ResultBuilder();
        if (version < OffsetFetchRequest.GROUPS_SINCE) {
            builder.addError(response.errorCode());
            for (var topic : response.topics()) {
                for (var one : topic.partitions()) {
                    builder.addError(one.errorCode());
                    builder.add(
                            new TopicPartition(topic.name(), one.partitionIndex()),
                            one.committedOffset(),
                            one.committedLeaderEpoch(),
                            one.metadata());
                }
            }
        } else {
            for (var group : response.groups()) {
                builder.addError(group.errorCode());
                for (var topic : group.topics()) {
                    for (var one : topic.partitions()) {
                        builder.addError(one.errorCode());
                        builder.add(
                                new TopicPartition(topic.name(), one.partitionIndex()),
                                one.committedOffset(),
                                one.committedLeaderEpoch(),
                                one.metadata());
                    }
                }
            }
        }
        return new Result(builder.error, Ordered.copyOf(builder.offsets));
    }

    private static final class ResultBuilder {
        private ErrorCode error = ErrorCode.NONE;
        private final Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();

        void addError(short code) {
            if (error == ErrorCode.NONE) {
                error = ErrorCode.of(code);
            }
        }

        /** Nothing is committed if the offset is negative. */
        void add(TopicPartition partition, long offset, int leaderEpoch, @Nullable String metadata) {
            if (offset >= 0) {
                offsets.put(partition, new OffsetAndMetadata(offset, leaderEpoch, metadata == null ? "" : metadata));
            }
        }
    }
}
