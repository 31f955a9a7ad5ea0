package io.moldau.broker.api.topics;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.coordinator.topics.InternalTopics;
import io.moldau.broker.metadata.MetadataCache;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.metadata.PartitionMetadata;
import io.moldau.broker.metadata.TopicMetadata;
import io.moldau.broker.network.Request;
import io.moldau.broker.security.acl.Access;
import io.moldau.broker.security.acl.Permission;
import io.moldau.controller.policy.TopicNames;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.DescribeTopicPartitionsRequest;
import io.moldau.protocol.message.DescribeTopicPartitionsRequest.TopicRequest;
import io.moldau.protocol.message.DescribeTopicPartitionsResponse;
import io.moldau.protocol.message.DescribeTopicPartitionsResponse.Cursor;
import io.moldau.protocol.message.DescribeTopicPartitionsResponse.DescribeTopicPartitionsResponsePartition;
import io.moldau.protocol.message.DescribeTopicPartitionsResponse.DescribeTopicPartitionsResponseTopic;
import io.moldau.protocol.message.MetadataResponse.MetadataResponsePartition;
import io.moldau.protocol.security.acl.ResourceType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Describes topics in pages, in the order of their names and partitions (KIP-966). It creates none. */
public final class DescribeTopicPartitionsHandler implements ApiHandler<DescribeTopicPartitionsRequest> {

    private final MetadataCache metadata;
    private final int maxPartitions;

    /** @param maxPartitions in one response, whatever the client asks for; at least 1 */
    public DescribeTopicPartitionsHandler(MetadataCache metadata, int maxPartitions) {
        this.metadata = metadata;
        this.maxPartitions = maxPartitions;
    }

    @Override
    public void handle(Request request, DescribeTopicPartitionsRequest message) {
        request.respondWith(access -> answer(access, message, request.listener()));
    }

    private DescribeTopicPartitionsResponse answer(
            Access access, DescribeTopicPartitionsRequest message, String listener) {
        MetadataImage image = metadata.image();
        Set<String> named = message.topics().stream().map(TopicRequest::name).collect(Collectors.toSet());
        Cursor start = start(message, named);
        List<String> names = from(start, named.isEmpty() ? image.topics().keySet() : named);
        Set<String> denied =
                access.denied(Permission.DESCRIBE_TOPIC, named.isEmpty() ? List.of() : names, name -> name);
        TopicDescriber describer =
                new TopicDescriber(image, listener, ApiKey.METADATA.highestVersion(), name -> Access.NOT_REQUESTED);

        List<DescribeTopicPartitionsResponseTopic> topics = new ArrayList<>();
        int room = Math.max(1, Math.min(maxPartitions, message.responsePartitionLimit()));
        Cursor next = null;
        for (int i = 0; i < names.size() && next == null; i++) {
            String name = names.get(i);
            if (named.isEmpty() ? !access.allowsQuietly(Permission.DESCRIBE_TOPIC, name) : denied.contains(name)) {
                continue;
            } else if (room == 0) {
                next = new Cursor(name, 0);
                continue;
            }
            DescribeTopicPartitionsResponseTopic.Builder answer = DescribeTopicPartitionsResponseTopic.builder()
                    .name(name)
                    .isInternal(InternalTopics.contains(name))
                    .topicAuthorizedOperations(access.operations(ResourceType.TOPIC, name));
            TopicMetadata topic = image.topic(name);
            if (topic == null) {
                boolean isLegal = TopicNames.problemOf(name).isEmpty();
                answer.errorCode((isLegal ? image.unknownTopicError() : ErrorCode.INVALID_TOPIC_EXCEPTION).code());
            } else {
                int first = name.equals(start.topicName()) ? start.partitionIndex() : 0;
                List<PartitionMetadata> rest = topic.partitions().values().stream()
                        .filter(partition -> partition.partition() >= first)
                        .toList();
                List<PartitionMetadata> page = rest.subList(0, Math.min(room, rest.size()));
                answer.topicId(topic.id())
                        .partitions(page.stream()
                                .map(partition -> partition(describer.describe(partition)))
                                .toList());
                next = rest.size() > room ? new Cursor(name, rest.get(room).partition()) : null;
                room -= page.size();
            }
            topics.add(answer.build());
        }
        names.stream()
                .filter(denied::contains)
                .forEach(name -> topics.add(failed(name, ErrorCode.TOPIC_AUTHORIZATION_FAILED)));
        return new DescribeTopicPartitionsResponse(0, topics, next);
    }

    private static Cursor start(DescribeTopicPartitionsRequest message, Set<String> named) {
        DescribeTopicPartitionsRequest.Cursor cursor = message.cursor();
        if (cursor == null) {
            return new Cursor("", 0);
        } else if (cursor.partitionIndex() < 0 || (!named.isEmpty() && !named.contains(cursor.topicName()))) {
            throw new ApiException(ErrorCode.INVALID_REQUEST, "the cursor is at no partition of a requested topic");
        }
        return new Cursor(cursor.topicName(), cursor.partitionIndex());
    }

    private static List<String> from(Cursor start, Collection<String> names) {
        return names.stream()
                .filter(name -> name.compareTo(start.topicName()) >= 0)
                .sorted()
                .toList();
    }

    /** As in Kafka, a missing leader is no error here. Java's client fails on null for the eligible leaders. */
    private static DescribeTopicPartitionsResponsePartition partition(MetadataResponsePartition partition) {
        return DescribeTopicPartitionsResponsePartition.builder()
                .partitionIndex(partition.partitionIndex())
                .leaderId(partition.leaderId())
                .leaderEpoch(partition.leaderEpoch())
                .replicaNodes(partition.replicaNodes())
                .isrNodes(partition.isrNodes())
                .eligibleLeaderReplicas(List.of())
                .lastKnownElr(List.of())
                .offlineReplicas(partition.offlineReplicas())
                .build();
    }

    private static DescribeTopicPartitionsResponseTopic failed(String name, ErrorCode error) {
        return DescribeTopicPartitionsResponseTopic.builder()
                .name(name)
                .errorCode(error.code())
                .build();
    }

    @Override
    public ApiMessage failure(DescribeTopicPartitionsRequest message, ApiException error) {
        return DescribeTopicPartitionsResponse.builder()
                .topics(message.topics().stream()
                        .map(topic -> failed(topic.name(), error.error()))
                        .toList())
                .build();
    }
}
