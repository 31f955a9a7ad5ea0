package io.moldau.broker.api.group;

import io.moldau.broker.api.PermittingHandler;
import io.moldau.broker.coordinator.group.consumer.ConsumerGroups;
import io.moldau.broker.coordinator.group.consumer.ConsumerPorts;
import io.moldau.broker.network.Request;
import io.moldau.broker.security.acl.Access;
import io.moldau.broker.security.acl.Permission;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.ConsumerGroupDescribeRequest;
import io.moldau.protocol.message.ConsumerGroupDescribeResponse;
import io.moldau.protocol.message.ConsumerGroupDescribeResponse.DescribedGroup;
import io.moldau.protocol.message.ConsumerGroupDescribeResponse.TopicPartitions;
import io.moldau.protocol.runtime.Gather;
import io.moldau.protocol.security.acl.ResourceType;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Describes groups of the consumer protocol (KIP-848). For a classic group, and while the feature is off, admin clients
 * get an error after which they ask again with DescribeGroups.
 */
public final class ConsumerGroupDescribeHandler
        implements PermittingHandler<ConsumerGroupDescribeRequest, Set<String>> {
    private final GroupCalls calls;
    private final ConsumerPorts consumers;

    public ConsumerGroupDescribeHandler(GroupCalls calls, ConsumerPorts consumers) {
        this.calls = calls;
        this.consumers = consumers;
    }

    @Override
    public Set<String> permit(Access access, Request request, ConsumerGroupDescribeRequest message) {
        consumers.requireOn();
        return access.denied(Permission.DESCRIBE_GROUP, message.groupIds(), group -> group);
    }

    @Override
    public void handle(Request request, ConsumerGroupDescribeRequest message, Set<String> denied) {

        Gather.<String, DescribedGroup>each(
                request.loop(),
                // A group named twice is described once: its description may be a thousand times as long as its name.
                message.groupIds().stream().distinct().toList(),
                (group, answer) -> describe(denied, group, answer),
                groups -> request.respondWith(decided -> ConsumerGroupDescribeResponse.builder()
                        .groups(groups.stream()
                                .map(group -> visible(decided, group, message.includeAuthorizedOperations()))
                                .toList())
                        .build()));
    }

    private void describe(Set<String> denied, String groupId, Consumer<DescribedGroup> answer) {
        if (denied.contains(groupId)) {
            answer.accept(ConsumerGroups.refusal(groupId, ErrorCode.GROUP_AUTHORIZATION_FAILED, null));
            return;
        }
        calls.callMembers(
                groupId,
                shard -> shard.consumer().describe(groupId, answer),
                error -> answer.accept(ConsumerGroups.refusal(groupId, error, null)));
    }

    private static DescribedGroup visible(Access access, DescribedGroup group, boolean withOperations) {
        if (group.errorCode() != ErrorCode.NONE.code()) {
            return group;
        }
        List<String> topics = group.members().stream()
                .flatMap(member -> Stream.of(member.assignment(), member.targetAssignment()))
                .flatMap(assignment -> assignment.topicPartitions().stream())
                .map(TopicPartitions::topicName)
                .distinct()
                .toList();
        if (!access.denied(Permission.DESCRIBE_TOPIC, topics, topic -> topic).isEmpty()) {
            return ConsumerGroups.refusal(
                    group.groupId(),
                    ErrorCode.TOPIC_AUTHORIZATION_FAILED,
                    "the group consumes a topic that the client may not describe");
        }
        return DescribedGroup.builder()
                .groupId(group.groupId())
                .groupState(group.groupState())
                .groupEpoch(group.groupEpoch())
                .assignmentEpoch(group.assignmentEpoch())
                .assignorName(group.assignorName())
                .members(group.members())
                .authorizedOperations(
                        withOperations
                                ? access.allOperations(ResourceType.GROUP, group.groupId())
                                : Access.NOT_REQUESTED)
                .build();
    }

    @Override
    public ApiMessage failure(ConsumerGroupDescribeRequest message, ApiException error) {
        return ConsumerGroupDescribeResponse.builder()
                .groups(message.groupIds().stream()
                        .map(id -> ConsumerGroups.refusal(id, error.error(), null))
                        .toList())
                .build();
    }
}
