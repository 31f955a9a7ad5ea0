package io.moldau.broker.api.share;

import io.moldau.broker.api.PermittingHandler;
import io.moldau.broker.api.group.GroupCalls;
import io.moldau.broker.coordinator.group.record.StoredShareState;
import io.moldau.broker.coordinator.group.share.ShareGroupPorts;
import io.moldau.broker.coordinator.group.share.ShareGroups;
import io.moldau.broker.coordinator.sharestate.SharePartitionKey;
import io.moldau.broker.coordinator.sharestate.ShareState;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.metadata.TopicMetadata;
import io.moldau.broker.network.Request;
import io.moldau.broker.security.acl.Access;
import io.moldau.broker.security.acl.Permission;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.DescribeShareGroupOffsetsRequest;
import io.moldau.protocol.message.DescribeShareGroupOffsetsRequest.DescribeShareGroupOffsetsRequestGroup;
import io.moldau.protocol.message.DescribeShareGroupOffsetsRequest.DescribeShareGroupOffsetsRequestTopic;
import io.moldau.protocol.message.DescribeShareGroupOffsetsResponse;
import io.moldau.protocol.message.DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponseGroup;
import io.moldau.protocol.message.DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponsePartition;
import io.moldau.protocol.message.DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponseTopic;
import io.moldau.protocol.message.ListShareEndsResponse.ListShareEndsResponseEnd;
import io.moldau.protocol.runtime.Gather;
import io.moldau.protocol.wire.Uuid;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Tells the start offsets of share groups (KIP-932), and from version 1 on their lag (KIP-1226). Stateless. */
public final class DescribeShareGroupOffsetsHandler
        implements PermittingHandler<DescribeShareGroupOffsetsRequest, Set<String>> {
    private static final int LAG_SINCE = 1;
    private static final long UNKNOWN = -1;

    private final GroupCalls calls;
    private final ShareGroupPorts ports;
    private final ShareEnds ends;

    public DescribeShareGroupOffsetsHandler(GroupCalls calls, ShareGroupPorts ports, ShareEnds ends) {
        this.calls = calls;
        this.ports = ports;
        this.ends = ends;
    }

    /** What is known of one group; {@code states} has only partitions of topics in the image. */
    private record Found(
            DescribeShareGroupOffsetsRequestGroup asked,
            ErrorCode error,
            Map<TopicPartition, StoredShareState> states,
            Map<TopicPartition, ListShareEndsResponseEnd> ends) {}

    @Override
    public Set<String> permit(Access access, Request request, DescribeShareGroupOffsetsRequest message) {
        ports.requireOn();
        return access.denied(
                Permission.DESCRIBE_GROUP, message.groups(), DescribeShareGroupOffsetsRequestGroup::groupId);
    }

    @Override
    public void handle(Request request, DescribeShareGroupOffsetsRequest message, Set<String> denied) {
        MetadataImage image = ports.completeImage();
        boolean withLag = request.header().apiVersion() >= LAG_SINCE;
        Gather.<DescribeShareGroupOffsetsRequestGroup, Found>each(
                request.loop(),
                // A group named twice is described once: its description may be a thousand times as long as its name.
                message.groups().stream().distinct().toList(),
                (asked, found) -> find(denied, asked, image, withLag, found),
                all -> request.respondWith(access -> DescribeShareGroupOffsetsResponse.builder()
                        .groups(all.stream()
                                .map(found -> group(access, found, image))
                                .toList())
                        .build()));
    }

    private void find(
            Set<String> denied,
            DescribeShareGroupOffsetsRequestGroup asked,
            MetadataImage image,
            boolean withLag,
            Consumer<Found> done) {
        Consumer<ErrorCode> refused = error -> done.accept(new Found(asked, error, Map.of(), Map.of()));
        BiConsumer<SortedMap<SharePartitionKey, StoredShareState>, ErrorCode> onStates = (stored, error) -> {
            if (error != ErrorCode.NONE) {
                refused.accept(error);
                return;
            }
            Map<TopicPartition, StoredShareState> states = selected(asked, stored, image);
            ends.list(
                    states.entrySet().stream()
                            .filter(each -> withLag && each.getValue().state().startOffset() != ShareState.UNSET)
                            .map(Map.Entry::getKey)
                            .toList(),
                    ports.settings().apply(asked.groupId()).readCommitted(),
                    offsets -> done.accept(new Found(asked, ErrorCode.NONE, states, offsets)));
        };
        calls.callIfAllowed(
                denied,
                asked.groupId(),
                shard -> ShareGroups.of(shard).offsets().describe(asked.groupId(), onStates),
                refused);
    }

    private static Map<TopicPartition, StoredShareState> selected(
            DescribeShareGroupOffsetsRequestGroup asked,
            SortedMap<SharePartitionKey, StoredShareState> stored,
            MetadataImage image) {
        Map<TopicPartition, StoredShareState> all = new LinkedHashMap<>();
        stored.forEach((key, state) -> {
            TopicMetadata topic = image.topic(key.topicId());
            if (topic != null) {
                all.put(new TopicPartition(topic.name(), key.partition()), state);
            }
        });
        List<DescribeShareGroupOffsetsRequestTopic> topics = asked.topics();
        if (topics != null) {
            all.keySet()
                    .retainAll(topics.stream()
                            .flatMap(topic -> topic.partitions().stream()
                                    .map(partition -> new TopicPartition(topic.topicName(), partition)))
                            .collect(Collectors.toSet()));
        }
        return all;
    }

    /** A topic that the client may not describe has errors if the client has named it, and is left out otherwise. */
    private static DescribeShareGroupOffsetsResponseGroup group(Access access, Found found, MetadataImage image) {
        String id = found.asked().groupId();
        if (found.error() != ErrorCode.NONE) {
            return refusal(id, new ApiException(found.error()));
        }
        List<DescribeShareGroupOffsetsRequestTopic> named = found.asked().topics();
        List<DescribeShareGroupOffsetsRequestTopic> topics =
                named != null ? named : topicsOf(found.states().keySet());
        Set<String> denied =
                access.denied(Permission.DESCRIBE_TOPIC, topics, DescribeShareGroupOffsetsRequestTopic::topicName);
        List<DescribeShareGroupOffsetsResponseTopic> shown = new ArrayList<>();
        for (DescribeShareGroupOffsetsRequestTopic topic : topics) {
            String name = topic.topicName();
            boolean isDenied = denied.contains(name);
            TopicMetadata known = isDenied ? null : image.topic(name);
            if (named != null || !isDenied) {
                shown.add(new DescribeShareGroupOffsetsResponseTopic(
                        name,
                        known == null ? Uuid.ZERO : known.id(),
                        topic.partitions().stream()
                                .map(index -> isDenied
                                        ? partition(index, null, ErrorCode.TOPIC_AUTHORIZATION_FAILED, UNKNOWN)
                                        : partition(new TopicPartition(name, index), found))
                                .toList()));
            }
        }
        return new DescribeShareGroupOffsetsResponseGroup(id, shown, ErrorCode.NONE.code(), null);
    }

    private static List<DescribeShareGroupOffsetsRequestTopic> topicsOf(Set<TopicPartition> partitions) {
        Map<String, List<Integer>> byTopic = new TreeMap<>();
        partitions.forEach(id ->
                byTopic.computeIfAbsent(id.topic(), topic -> new ArrayList<>()).add(id.partition()));
        return byTopic.entrySet().stream()
                .map(topic -> new DescribeShareGroupOffsetsRequestTopic(topic.getKey(), topic.getValue()))
                .toList();
    }

    private static DescribeShareGroupOffsetsResponsePartition partition(TopicPartition id, Found found) {
        StoredShareState stored = found.states().get(id);
        ListShareEndsResponseEnd end = found.ends().get(id);
        if (stored == null || end == null) {
            return partition(id.partition(), stored, ErrorCode.NONE, UNKNOWN);
        }
        ErrorCode error = ErrorCode.of(end.errorCode());
        return partition(
                id.partition(),
                stored,
                error,
                error == ErrorCode.NONE ? stored.state().lag(end.offset()) : UNKNOWN);
    }

    private static DescribeShareGroupOffsetsResponsePartition partition(
            int index, @Nullable StoredShareState stored, ErrorCode error, long lag) {
        return new DescribeShareGroupOffsetsResponsePartition(
                index,
                stored == null ? ShareState.UNSET : stored.state().startOffset(),
                stored == null ? 0 : stored.leaderEpoch(),
                lag,
                error.code(),
                error == ErrorCode.NONE ? null : error.message());
    }

    private static DescribeShareGroupOffsetsResponseGroup refusal(String id, ApiException error) {
        return new DescribeShareGroupOffsetsResponseGroup(
                id, List.of(), error.error().code(), error.getMessage());
    }

    @Override
    public ApiMessage failure(DescribeShareGroupOffsetsRequest message, ApiException error) {
        return DescribeShareGroupOffsetsResponse.builder()
                .groups(message.groups().stream()
                        .map(group -> refusal(group.groupId(), error))
                        .toList())
                .build();
    }
}
