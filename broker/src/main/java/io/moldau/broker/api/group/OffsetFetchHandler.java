package io.moldau.broker.api.group;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.network.Request;
import io.moldau.broker.security.acl.Access;
import io.moldau.broker.security.acl.Permission;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.ErrorCode;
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
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Returns the committed offsets of groups: of one group up to version 7, of any number of groups after. */
public final class OffsetFetchHandler implements ApiHandler<OffsetFetchRequest> {

    /** It reads offsets from ZooKeeper. Like Kafka on KRaft, the broker answers it with UNSUPPORTED_VERSION. */
    private static final int ZOOKEEPER_VERSION = 0;

    /** Later versions belong to KIP-848. */
    private static final int HIGHEST_VERSION = 8;

    private static final long NO_OFFSET = -1;
    private static final int NO_EPOCH = -1;

    private final GroupCalls calls;

    public OffsetFetchHandler(GroupCalls calls) {
        this.calls = calls;
    }

    @Override
    public ApiKey api() {
        return ApiKey.OFFSET_FETCH;
    }

    @Override
    public int highestVersion() {
        return HIGHEST_VERSION;
    }

    @Override
    public void handle(Request request, OffsetFetchRequest message) {
        int version = request.header().apiVersion();
        if (version == ZOOKEEPER_VERSION) {
            request.respond(unsupported(request.access(), asGroup(message)));
        } else if (version < OffsetFetchRequest.GROUPS_SINCE) {
            OffsetFetchRequestGroup only = asGroup(message);
            fetch(
                    request.access(),
                    only,
                    message.requireStable(),
                    group -> request.respond(single(only, group, version)));
        } else {
            Set<String> seen = new HashSet<>();
            Gather.<OffsetFetchRequestGroup, OffsetFetchResponseGroup>each(
                    request.loop(),
                    message.groups(),
                    (requested, answer) -> {
                        if (seen.add(requested.groupId())) {
                            fetch(request.access(), requested, message.requireStable(), answer);
                        } else {
                            answer.accept(failed(requested, ErrorCode.INVALID_REQUEST));
                        }
                    },
                    groups -> request.respond(
                            OffsetFetchResponse.builder().groups(groups).build()));
        }
    }

    private static OffsetFetchResponse unsupported(Access access, OffsetFetchRequestGroup requested) {
        boolean mayDescribe = access.allows(Permission.DESCRIBE_GROUP, requested.groupId());
        return OffsetFetchResponse.builder()
                .topics(failed(requested.topics(), topic -> {
                    if (!mayDescribe) {
                        return ErrorCode.GROUP_AUTHORIZATION_FAILED;
                    }
                    return access.allows(Permission.DESCRIBE_TOPIC, topic)
                            ? ErrorCode.UNSUPPORTED_VERSION
                            : ErrorCode.TOPIC_AUTHORIZATION_FAILED;
                }))
                .build();
    }

    private void fetch(
            Access access,
            OffsetFetchRequestGroup requested,
            boolean requireStable,
            Consumer<OffsetFetchResponseGroup> answer) {
        calls.callIfAllowed(
                access,
                Permission.DESCRIBE_GROUP,
                requested.groupId(),
                shard -> shard.fetchOffsets(
                        requested, requireStable, found -> answer.accept(visible(access, requested, found))),
                error -> answer.accept(failed(requested, error)));
    }

    /** Leaves out the topics that the client may not describe; those that it has named get an error. */
    private static OffsetFetchResponseGroup visible(
            Access access, OffsetFetchRequestGroup requested, OffsetFetchResponseGroup found) {
        List<OffsetFetchResponseTopics> topics = new ArrayList<>(found.topics().size());
        for (OffsetFetchResponseTopics topic : found.topics()) {
            if (access.allows(Permission.DESCRIBE_TOPIC, topic.name())) {
                topics.add(topic);
            } else if (requested.topics() != null) {
                topics.add(new OffsetFetchResponseTopics(
                        topic.name(),
                        topic.partitions().stream()
                                .map(OffsetFetchHandler::denied)
                                .toList()));
            }
        }
        return new OffsetFetchResponseGroup(found.groupId(), topics, found.errorCode());
    }

    private static OffsetFetchResponsePartitions denied(OffsetFetchResponsePartitions partition) {
        return new OffsetFetchResponsePartitions(
                partition.partitionIndex(), NO_OFFSET, NO_EPOCH, "", ErrorCode.TOPIC_AUTHORIZATION_FAILED.code());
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
            return OffsetFetchResponse.builder()
                    .topics(failed(requested.topics(), topic -> ErrorCode.of(group.errorCode())))
                    .build();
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

    private static List<OffsetFetchResponseTopic> failed(
            @Nullable List<OffsetFetchRequestTopics> requested, Function<String, ErrorCode> errorOfTopic) {
        return requested == null
                ? List.of()
                : requested.stream()
                        .map(topic -> new OffsetFetchResponseTopic(
                                topic.name(),
                                topic.partitionIndexes().stream()
                                        .map(partition -> new OffsetFetchResponsePartition(
                                                partition,
                                                NO_OFFSET,
                                                NO_EPOCH,
                                                "",
                                                errorOfTopic.apply(topic.name()).code()))
                                        .toList()))
                        .toList();
    }
}
