package io.moldau.broker.api.group;

import io.moldau.broker.api.PermittingHandler;
import io.moldau.broker.api.group.ZkOffsets.Found;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.metadata.TopicMetadata;
import io.moldau.broker.network.Request;
import io.moldau.broker.security.acl.Access;
import io.moldau.broker.security.acl.Permission;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.OffsetFetchRequest;
import io.moldau.protocol.message.OffsetFetchRequest.OffsetFetchRequestGroup;
import io.moldau.protocol.message.OffsetFetchRequest.OffsetFetchRequestTopic;
import io.moldau.protocol.message.OffsetFetchRequest.OffsetFetchRequestTopics;
import io.moldau.protocol.message.OffsetFetchResponse;
import io.moldau.protocol.message.OffsetFetchResponse.OffsetFetchResponseGroup;
import io.moldau.protocol.message.OffsetFetchResponse.OffsetFetchResponsePartition;
import io.moldau.protocol.message.OffsetFetchResponse.OffsetFetchResponsePartitions;
import io.moldau.protocol.message.OffsetFetchResponse.OffsetFetchResponseTopic;
import io.moldau.protocol.message.OffsetFetchResponse.OffsetFetchResponseTopics;
import io.moldau.protocol.runtime.Gather;
import io.moldau.protocol.wire.Uuid;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** Returns the committed offsets of groups: of one group up to version 7, of any number of groups after. */
public final class OffsetFetchHandler implements PermittingHandler<OffsetFetchRequest, OffsetFetchHandler.Denied> {

    /** It reads offsets from the metadata store. */
    private static final int ZOOKEEPER_VERSION = 0;

    private static final long NO_OFFSET = -1;
    private static final int NO_EPOCH = -1;

    private final GroupCalls calls;
    private final ZkOffsets zkOffsets;
    private final Supplier<MetadataImage> image;

    public OffsetFetchHandler(GroupCalls calls, ZkOffsets zkOffsets, Supplier<MetadataImage> image) {
        this.calls = calls;
        this.zkOffsets = zkOffsets;
        this.image = image;
    }

    /** What a client may not describe; the topics only in version 0, as {@link #visible} checks them in the others. */
    record Denied(Set<String> groups, Set<String> topics) {}

    @Override
    public Denied permit(Access access, Request request, OffsetFetchRequest message) {
        int version = request.header().apiVersion();
        if (version >= OffsetFetchRequest.GROUPS_SINCE) {
            return new Denied(
                    access.denied(Permission.DESCRIBE_GROUP, message.groups(), OffsetFetchRequestGroup::groupId),
                    Set.of());
        } else if (!access.allows(Permission.DESCRIBE_GROUP, message.groupId())) {
            return new Denied(Set.of(message.groupId()), Set.of());
        }
        List<OffsetFetchRequestTopic> stored =
                version == ZOOKEEPER_VERSION ? Objects.requireNonNull(message.topics()) : List.of();
        return new Denied(Set.of(), access.denied(Permission.DESCRIBE_TOPIC, stored, OffsetFetchRequestTopic::name));
    }

    @Override
    public void handle(Request request, OffsetFetchRequest message, Denied denied) {
        int version = request.header().apiVersion();
        if (version == ZOOKEEPER_VERSION) {
            fetchFromStore(request, denied, asGroup(message));
        } else if (version < OffsetFetchRequest.GROUPS_SINCE) {
            OffsetFetchRequestGroup only = asGroup(message);
            fetch(
                    request,
                    denied,
                    only,
                    message.requireStable(),
                    group -> request.respond(single(only, group, version)));
        } else {
            Set<String> seen = new HashSet<>();
            Gather.<OffsetFetchRequestGroup, OffsetFetchResponseGroup>each(
                    request.loop(),
                    message.groups(),
                    (requested, answer) -> {
                        if (!seen.add(requested.groupId())) {
                            answer.accept(failed(requested, ErrorCode.INVALID_REQUEST));
                        } else if (version < OffsetFetchRequestTopics.TOPIC_ID_SINCE) {
                            fetch(request, denied, requested, message.requireStable(), answer);
                        } else {
                            fetchById(request, denied, requested, message.requireStable(), answer);
                        }
                    },
                    groups -> request.respond(
                            OffsetFetchResponse.builder().groups(groups).build()));
        }
    }

    private void fetchFromStore(Request request, Denied denied, OffsetFetchRequestGroup group) {
        List<OffsetFetchRequestTopics> topics = Objects.requireNonNull(group.topics());
        if (denied.groups().contains(group.groupId())) {
            request.respond(byPartition(topics, id -> Found.failed(ErrorCode.GROUP_AUTHORIZATION_FAILED)));
            return;
        }

        MetadataImage known = image.get();
        Set<TopicPartition> existing = new LinkedHashSet<>();
        for (OffsetFetchRequestTopics topic : topics) {
            for (int partition : topic.partitionIndexes()) {
                if (!denied.topics().contains(topic.name()) && known.partition(topic.name(), partition) != null) {
                    existing.add(new TopicPartition(topic.name(), partition));
                }
            }
        }
        // To a client of this version an unknown partition means that it has no offset, and may start from the end.
        Found unknown = known.isComplete() ? Found.UNKNOWN : Found.failed(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        zkOffsets.fetch(
                group.groupId(),
                existing,
                stored -> request.loop()
                        .run(() -> request.respond(byPartition(topics, id -> {
                            if (denied.topics().contains(id.topic())) {
                                return Found.failed(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
                            }
                            return existing.contains(id) ? stored.apply(id) : unknown;
                        }))));
    }

    /** The coordinator knows only the names of topics. A topic that has no id any more is left out. */
    private void fetchById(
            Request request,
            Denied denied,
            OffsetFetchRequestGroup requested,
            boolean requireStable,
            Consumer<OffsetFetchResponseGroup> answer) {
        MetadataImage known = image.get();
        if (!known.isComplete()) {
            answer.accept(failed(requested, ErrorCode.COORDINATOR_NOT_AVAILABLE));
            return;
        }
        List<OffsetFetchRequestTopics> resolved = new ArrayList<>();
        List<OffsetFetchResponseTopics> unknown = new ArrayList<>();
        for (OffsetFetchRequestTopics topic :
                Objects.requireNonNullElse(requested.topics(), List.<OffsetFetchRequestTopics>of())) {
            TopicMetadata named = known.topic(topic.topicId());
            if (named != null && named.id().equals(topic.topicId())) {
                resolved.add(new OffsetFetchRequestTopics(named.name(), topic.partitionIndexes()));
            } else {
                unknown.add(new OffsetFetchResponseTopics(
                        "",
                        topic.topicId(),
                        topic.partitionIndexes().stream()
                                .map(partition -> failed(partition, ErrorCode.UNKNOWN_TOPIC_ID))
                                .toList()));
            }
        }
        var byName = new OffsetFetchRequestGroup(
                requested.groupId(),
                requested.memberId(),
                requested.memberEpoch(),
                requested.topics() == null ? null : resolved);
        fetch(request, denied, byName, requireStable, found -> {
            List<OffsetFetchResponseTopics> topics = new ArrayList<>();
            for (OffsetFetchResponseTopics topic : found.topics()) {
                TopicMetadata named = known.topic(topic.name());
                if (named != null && !named.id().equals(Uuid.ZERO)) {
                    topics.add(new OffsetFetchResponseTopics("", named.id(), topic.partitions()));
                }
            }
            if (found.errorCode() == ErrorCode.NONE.code()) {
                topics.addAll(unknown);
            }
            answer.accept(new OffsetFetchResponseGroup(found.groupId(), topics, found.errorCode()));
        });
    }

    private void fetch(
            Request request,
            Denied denied,
            OffsetFetchRequestGroup requested,
            boolean requireStable,
            Consumer<OffsetFetchResponseGroup> answer) {
        Consumer<OffsetFetchResponseGroup> filter =
                found -> request.decide(access -> visible(access, requested, found), answer);
        calls.callIfAllowed(
                denied.groups(),
                requested.groupId(),
                shard -> shard.fetchOffsets(requested, requireStable, filter),
                error -> answer.accept(failed(requested, error)));
    }

    /** Leaves out the topics that the client may not describe; those that it has named get an error. */
    private static OffsetFetchResponseGroup visible(
            Access access, OffsetFetchRequestGroup requested, OffsetFetchResponseGroup found) {
        List<OffsetFetchResponseTopics> topics = new ArrayList<>(found.topics().size());
        for (OffsetFetchResponseTopics topic : found.topics()) {
            if (access.allows(Permission.DESCRIBE_TOPIC, topic.name())) {
                topics.add(topic);
            } else if (requested.topics() == null && access.hasFailed()) {
                // Without this topic, the group would seem to have no offsets in it.
                return failed(requested, ErrorCode.GROUP_AUTHORIZATION_FAILED);
            } else if (requested.topics() != null) {
                topics.add(new OffsetFetchResponseTopics(
                        topic.name(),
                        topic.partitions().stream()
                                .map(each -> failed(each.partitionIndex(), ErrorCode.TOPIC_AUTHORIZATION_FAILED))
                                .toList()));
            }
        }
        return new OffsetFetchResponseGroup(found.groupId(), topics, found.errorCode());
    }

    private static OffsetFetchResponsePartitions failed(int partition, ErrorCode error) {
        return new OffsetFetchResponsePartitions(partition, NO_OFFSET, NO_EPOCH, "", error.code());
    }

    private static OffsetFetchResponseGroup failed(OffsetFetchRequestGroup requested, ErrorCode error) {
        return new OffsetFetchResponseGroup(requested.groupId(), List.of(), error.code());
    }

    private static OffsetFetchRequestGroup asGroup(OffsetFetchRequest message) {
        List<OffsetFetchRequestTopic> topics = message.topics();
        return OffsetFetchRequestGroup.builder()
                .groupId(message.groupId())
                .topics(
                        topics == null
                                ? null
                                : topics.stream()
                                        .map(OffsetFetchHandler::asTopics)
                                        .toList())
                .build();
    }

    private static OffsetFetchRequestTopics asTopics(OffsetFetchRequestTopic topic) {
        return new OffsetFetchRequestTopics(topic.name(), topic.partitionIndexes());
    }

    private static OffsetFetchResponse single(
            OffsetFetchRequestGroup requested, OffsetFetchResponseGroup group, int version) {
        boolean failed = group.errorCode() != ErrorCode.NONE.code();
        if (failed && version < OffsetFetchResponse.ERROR_CODE_SINCE) {
            return byPartition(
                    Objects.requireNonNull(requested.topics()), id -> Found.failed(ErrorCode.of(group.errorCode())));
        }
        return OffsetFetchResponse.builder()
                .errorCode(group.errorCode())
                .topics(group.topics().stream()
                        .map(topic -> new OffsetFetchResponseTopic(
                                topic.name(),
                                topic.partitions().stream()
                                        .map(OffsetFetchHandler::asPartition)
                                        .toList()))
                        .toList())
                .build();
    }

    private static OffsetFetchResponsePartition asPartition(OffsetFetchResponsePartitions partition) {
        return new OffsetFetchResponsePartition(
                partition.partitionIndex(),
                partition.committedOffset(),
                partition.committedLeaderEpoch(),
                partition.metadata(),
                partition.errorCode());
    }

    /** A response of the versions that have neither an error for the group nor a request for all partitions. */
    private static OffsetFetchResponse byPartition(
            List<OffsetFetchRequestTopics> requested, Function<TopicPartition, Found> results) {
        List<OffsetFetchResponseTopic> topics = new ArrayList<>(requested.size());
        for (OffsetFetchRequestTopics topic : requested) {
            List<OffsetFetchResponsePartition> partitions =
                    new ArrayList<>(topic.partitionIndexes().size());
            for (int partition : topic.partitionIndexes()) {
                Found found = results.apply(new TopicPartition(topic.name(), partition));
                partitions.add(new OffsetFetchResponsePartition(
                        partition, found.offset(), NO_EPOCH, "", found.error().code()));
            }
            topics.add(new OffsetFetchResponseTopic(topic.name(), partitions));
        }
        return OffsetFetchResponse.builder().topics(topics).build();
    }
}
