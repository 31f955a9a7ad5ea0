package io.moldau.broker.api.group;

import io.moldau.broker.api.PermittingHandler;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.network.Request;
import io.moldau.broker.security.acl.Access;
import io.moldau.broker.security.acl.Permission;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.OffsetDeleteRequest;
import io.moldau.protocol.message.OffsetDeleteRequest.OffsetDeleteRequestTopic;
import io.moldau.protocol.message.OffsetDeleteResponse;
import io.moldau.protocol.message.OffsetDeleteResponse.OffsetDeleteResponsePartition;
import io.moldau.protocol.message.OffsetDeleteResponse.OffsetDeleteResponseTopic;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Deletes a group's offsets of topics that it does not consume (KIP-496). Partitions that do not exist get an error
 * here.
 */
public final class OffsetDeleteHandler implements PermittingHandler<OffsetDeleteRequest, Set<String>> {

    private final GroupCalls calls;
    private final Supplier<MetadataImage> image;

    public OffsetDeleteHandler(GroupCalls calls, Supplier<MetadataImage> image) {
        this.calls = calls;
        this.image = image;
    }

    @Override
    public Set<String> permit(Access access, Request request, OffsetDeleteRequest message) {
        return access.denied(Permission.READ_TOPIC, message.topics(), OffsetDeleteRequestTopic::name);
    }

    @Override
    public void handle(Request request, OffsetDeleteRequest message, Set<String> denied) {

        MetadataImage known = image.get();
        OffsetDeleteRequest existing = new OffsetDeleteRequest(
                message.groupId(),
                message.topics().stream()
                        .filter(topic -> !denied.contains(topic.name()))
                        .map(topic -> existing(known, topic))
                        .toList());
        calls.callMembers(
                message.groupId(),
                shard -> shard.deleteOffsets(existing, answer -> request.respond(merged(message, denied, answer))),
                error -> request.respond(failed(error)));
    }

    private static OffsetDeleteRequestTopic existing(MetadataImage image, OffsetDeleteRequestTopic topic) {
        return new OffsetDeleteRequestTopic(
                topic.name(),
                topic.partitions().stream()
                        .filter(partition -> image.partition(topic.name(), partition.partitionIndex()) != null)
                        .toList());
    }

    /**
     * The response for every requested partition, in the order of the request: the coordinator's, or an error if the
     * partition is denied or does not exist.
     */
    private static OffsetDeleteResponse merged(
            OffsetDeleteRequest requested, Set<String> denied, OffsetDeleteResponse deleted) {
        if (deleted.errorCode() != ErrorCode.NONE.code()) {
            return deleted;
        }
        Map<TopicPartition, Short> errors = new HashMap<>();
        for (OffsetDeleteResponseTopic topic : deleted.topics()) {
            topic.partitions()
                    .forEach(partition -> errors.put(
                            new TopicPartition(topic.name(), partition.partitionIndex()), partition.errorCode()));
        }
        List<OffsetDeleteResponseTopic> topics =
                new ArrayList<>(requested.topics().size());
        for (OffsetDeleteRequestTopic topic : requested.topics()) {
            ErrorCode absent = denied.contains(topic.name())
                    ? ErrorCode.TOPIC_AUTHORIZATION_FAILED
                    : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
            topics.add(new OffsetDeleteResponseTopic(
                    topic.name(),
                    topic.partitions().stream()
                            .map(partition -> new OffsetDeleteResponsePartition(
                                    partition.partitionIndex(),
                                    errors.getOrDefault(
                                            new TopicPartition(topic.name(), partition.partitionIndex()),
                                            absent.code())))
                            .toList()));
        }
        return OffsetDeleteResponse.builder().topics(topics).build();
    }

    private static OffsetDeleteResponse failed(ErrorCode error) {
        return OffsetDeleteResponse.builder().errorCode(error.code()).build();
    }

    @Override
    public ApiMessage failure(OffsetDeleteRequest message, ApiException error) {
        return failed(error.error());
    }
}
