package io.moldau.broker.api.group;

import io.moldau.broker.api.PermittingHandler;
import io.moldau.broker.coordinator.group.GroupShard;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.network.Request;
import io.moldau.broker.security.acl.Access;
import io.moldau.broker.security.acl.Permission;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.OffsetCommitRequest;
import io.moldau.protocol.message.OffsetCommitRequest.OffsetCommitRequestPartition;
import io.moldau.protocol.message.OffsetCommitRequest.OffsetCommitRequestTopic;
import io.moldau.protocol.message.OffsetCommitResponse;
import io.moldau.protocol.message.OffsetCommitResponse.OffsetCommitResponsePartition;
import io.moldau.protocol.message.OffsetCommitResponse.OffsetCommitResponseTopic;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Commits a group's offsets. Each partition that does not exist gets its own error here. */
public final class OffsetCommitHandler implements PermittingHandler<OffsetCommitRequest, OffsetCommitHandler.Topics> {

    /** It stores offsets in the metadata store. */
    private static final int ZOOKEEPER_VERSION = 0;

    private final GroupCalls calls;
    private final ZkOffsets zkOffsets;
    private final Supplier<MetadataImage> image;

    public OffsetCommitHandler(GroupCalls calls, ZkOffsets zkOffsets, Supplier<MetadataImage> image) {
        this.calls = calls;
        this.zkOffsets = zkOffsets;
        this.image = image;
    }

    /**
     * The topics of a request, with their names: the coordinator knows no ids.
     *
     * @param named an unknown id has an empty name
     */
    record Topics(boolean byId, List<OffsetCommitRequestTopic> named, Set<String> denied) {}

    @Override
    public Topics permit(Access access, Request request, OffsetCommitRequest message) {
        return permit(access, message, request.header().apiVersion() >= OffsetCommitRequestTopic.TOPIC_ID_SINCE);
    }

    Topics permit(Access access, OffsetCommitRequest message, boolean byId) {
        MetadataImage known = image.get();
        List<OffsetCommitRequestTopic> named = !byId
                ? message.topics()
                : message.topics().stream()
                        .map(topic -> new OffsetCommitRequestTopic(
                                known.nameOf(topic.topicId()), topic.topicId(), topic.partitions()))
                        .toList();
        return new Topics(
                byId,
                named,
                access.denied(Permission.READ_TOPIC, byId ? withNames(named) : named, OffsetCommitRequestTopic::name));
    }

    private static List<OffsetCommitRequestTopic> withNames(List<OffsetCommitRequestTopic> topics) {
        return topics.stream().filter(topic -> !topic.name().isEmpty()).toList();
    }

    @Override
    public void handle(Request request, OffsetCommitRequest message, Topics topics) {
        if (request.header().apiVersion() == ZOOKEEPER_VERSION) {
            commitToStore(request, message, topics.denied());
        } else {
            commit(
                    topics,
                    message,
                    (shard, offsets, answer) ->
                            shard.commitOffsets(offsets, request.header().apiVersion(), answer),
                    request::respond);
        }
    }

    private void commitToStore(Request request, OffsetCommitRequest message, Set<String> denied) {

        OffsetCommitRequest rest = withTopics(message, existing(image.get(), message.topics(), denied));
        Map<TopicPartition, Long> offsets = new LinkedHashMap<>();
        for (OffsetCommitRequestTopic topic : rest.topics()) {
            for (OffsetCommitRequestPartition partition : topic.partitions()) {
                if (zkOffsets.admits(partition.committedMetadata())) {
                    offsets.put(
                            new TopicPartition(topic.name(), partition.partitionIndex()), partition.committedOffset());
                }
            }
        }
        zkOffsets.commit(
                message.groupId(),
                offsets,
                error -> request.loop().run(() -> {
                    ErrorOf errors = (topic, partition) -> offsets.containsKey(new TopicPartition(topic, partition))
                            ? error.code()
                            : ErrorCode.OFFSET_METADATA_TOO_LARGE.code();
                    request.respond(merged(message, denied, response(rest, errors)));
                }));
    }

    /** The coordinator's method that commits. */
    @FunctionalInterface
    interface Commit {
        void run(GroupShard shard, OffsetCommitRequest request, Consumer<OffsetCommitResponse> answer);
    }

    /** Commits the offsets of the partitions that exist and that the client may read. */
    void commit(Topics topics, OffsetCommitRequest message, Commit commit, Consumer<OffsetCommitResponse> respond) {
        if (!topics.byId()) {
            commit(topics.denied(), message, commit, respond);
            return;
        }
        // While a transaction is verified, another topic can take the name.
        MetadataImage known = image.get();
        List<OffsetCommitRequestTopic> named = topics.named().stream()
                .map(topic -> known.nameOf(topic.topicId()).equals(topic.name())
                        ? topic
                        : new OffsetCommitRequestTopic("", topic.topicId(), topic.partitions()))
                .toList();
        List<OffsetCommitRequestTopic> resolved = withNames(named);
        Consumer<OffsetCommitResponse> withIds = committed -> {
            ErrorOf errors = errorsIn(committed);
            respond.accept(response(
                    withTopics(message, named),
                    (topic, partition) ->
                            topic.isEmpty() ? ErrorCode.UNKNOWN_TOPIC_ID.code() : errors.apply(topic, partition)));
        };
        if (resolved.isEmpty()) {
            withIds.accept(OffsetCommitResponse.builder().build());
        } else {
            commit(topics.denied(), withTopics(message, resolved), commit, withIds);
        }
    }

    private void commit(
            Set<String> denied, OffsetCommitRequest message, Commit commit, Consumer<OffsetCommitResponse> respond) {
        MetadataImage known = image.get();

        if (denied.isEmpty() && message.topics().stream().allMatch(topic -> isWhollyKnown(known, topic))) {
            calls.call(
                    message.groupId(),
                    shard -> commit.run(shard, message, respond),
                    error -> respond.accept(failed(message, error)));
            return;
        }
        OffsetCommitRequest rest = withTopics(message, existing(known, message.topics(), denied));
        if (rest.topics().isEmpty() && !denied.isEmpty()) {
            respond.accept(
                    merged(message, denied, OffsetCommitResponse.builder().build()));
            return;
        }
        calls.call(
                message.groupId(),
                shard -> commit.run(shard, rest, answer -> respond.accept(merged(message, denied, answer))),
                error -> respond.accept(failed(message, error)));
    }

    private static boolean isWhollyKnown(MetadataImage image, OffsetCommitRequestTopic topic) {
        return topic.partitions().stream().allMatch(partition -> isKnown(image, topic, partition));
    }

    private static boolean isKnown(
            MetadataImage image, OffsetCommitRequestTopic topic, OffsetCommitRequestPartition partition) {
        return image.partition(topic.name(), partition.partitionIndex()) != null;
    }

    private static List<OffsetCommitRequestTopic> existing(
            MetadataImage image, List<OffsetCommitRequestTopic> topics, Set<String> denied) {
        List<OffsetCommitRequestTopic> existing = new ArrayList<>(topics.size());
        for (OffsetCommitRequestTopic topic : topics) {
            List<OffsetCommitRequestPartition> partitions = topic.partitions().stream()
                    .filter(partition -> isKnown(image, topic, partition))
                    .toList();
            if (!partitions.isEmpty() && !denied.contains(topic.name())) {
                existing.add(new OffsetCommitRequestTopic(topic.name(), partitions));
            }
        }
        return existing;
    }

    private static OffsetCommitRequest withTopics(OffsetCommitRequest message, List<OffsetCommitRequestTopic> topics) {
        return OffsetCommitRequest.builder()
                .groupId(message.groupId())
                .generationIdOrMemberEpoch(message.generationIdOrMemberEpoch())
                .memberId(message.memberId())
                .groupInstanceId(message.groupInstanceId())
                .retentionTimeMs(message.retentionTimeMs())
                .topics(topics)
                .build();
    }

    /**
     * The response for every requested partition, in the order of the request: the coordinator's, or an error if the
     * partition is denied or does not exist.
     */
    private static OffsetCommitResponse merged(
            OffsetCommitRequest requested, Set<String> denied, OffsetCommitResponse committed) {
        ErrorOf errors = errorsIn(committed);
        return response(
                requested,
                (topic, partition) -> denied.contains(topic)
                        ? ErrorCode.TOPIC_AUTHORIZATION_FAILED.code()
                        : errors.apply(topic, partition));
    }

    private static ErrorOf errorsIn(OffsetCommitResponse committed) {
        Map<TopicPartition, Short> errors = new HashMap<>();
        for (OffsetCommitResponseTopic topic : committed.topics()) {
            topic.partitions()
                    .forEach(partition -> errors.put(
                            new TopicPartition(topic.name(), partition.partitionIndex()), partition.errorCode()));
        }
        return (topic, partition) ->
                errors.getOrDefault(new TopicPartition(topic, partition), ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code());
    }

    private static OffsetCommitResponse failed(OffsetCommitRequest requested, ErrorCode error) {
        return response(requested, (topic, partition) -> error.code());
    }

    @FunctionalInterface
    private interface ErrorOf {
        short apply(String topic, int partition);
    }

    private static OffsetCommitResponse response(OffsetCommitRequest requested, ErrorOf errors) {
        List<OffsetCommitResponseTopic> topics =
                new ArrayList<>(requested.topics().size());
        for (OffsetCommitRequestTopic topic : requested.topics()) {
            topics.add(new OffsetCommitResponseTopic(
                    topic.name(),
                    topic.topicId(),
                    topic.partitions().stream()
                            .map(partition -> new OffsetCommitResponsePartition(
                                    partition.partitionIndex(), errors.apply(topic.name(), partition.partitionIndex())))
                            .toList()));
        }
        return OffsetCommitResponse.builder().topics(topics).build();
    }

    @Override
    public ApiMessage failure(OffsetCommitRequest message, ApiException error) {
        return failed(message, error.error());
    }
}
