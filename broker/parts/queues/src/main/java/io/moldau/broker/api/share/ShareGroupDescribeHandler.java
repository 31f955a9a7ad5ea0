package io.moldau.broker.api.share;

import io.moldau.broker.api.PermittingHandler;
import io.moldau.broker.api.group.GroupCalls;
import io.moldau.broker.coordinator.group.share.ShareGroupPorts;
import io.moldau.broker.coordinator.group.share.ShareGroups;
import io.moldau.broker.network.Request;
import io.moldau.broker.security.acl.Access;
import io.moldau.broker.security.acl.Permission;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.ShareGroupDescribeRequest;
import io.moldau.protocol.message.ShareGroupDescribeResponse;
import io.moldau.protocol.message.ShareGroupDescribeResponse.DescribedGroup;
import io.moldau.protocol.message.ShareGroupDescribeResponse.TopicPartitions;
import io.moldau.protocol.runtime.Gather;
import io.moldau.protocol.security.acl.ResourceType;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** Describes share groups (KIP-932) with their members. */
public final class ShareGroupDescribeHandler implements PermittingHandler<ShareGroupDescribeRequest, Set<String>> {
    private final GroupCalls calls;
    private final ShareGroupPorts shares;

    public ShareGroupDescribeHandler(GroupCalls calls, ShareGroupPorts shares) {
        this.calls = calls;
        this.shares = shares;
    }

    @Override
    public Set<String> permit(Access access, Request request, ShareGroupDescribeRequest message) {
        shares.requireOn();
        return access.denied(Permission.DESCRIBE_GROUP, message.groupIds(), group -> group);
    }

    @Override
    public void handle(Request request, ShareGroupDescribeRequest message, Set<String> denied) {

        Gather.<String, DescribedGroup>each(
                request.loop(),
                // A group named twice is described once: its description may be a thousand times as long as its name.
                message.groupIds().stream().distinct().toList(),
                (group, answer) -> describe(denied, group, answer),
                groups -> request.respondWith(decided -> ShareGroupDescribeResponse.builder()
                        .groups(groups.stream()
                                .map(group -> visible(decided, group, message.includeAuthorizedOperations()))
                                .toList())
                        .build()));
    }

    private void describe(Set<String> denied, String groupId, Consumer<DescribedGroup> answer) {
        if (denied.contains(groupId)) {
            answer.accept(ShareGroups.refusal(groupId, ErrorCode.GROUP_AUTHORIZATION_FAILED, null));
            return;
        }
        calls.callMembers(
                groupId,
                shard -> ShareGroups.of(shard).describe(groupId, answer),
                error -> answer.accept(ShareGroups.refusal(groupId, error, null)));
    }

    private static DescribedGroup visible(Access access, DescribedGroup group, boolean withOperations) {
        if (group.errorCode() != ErrorCode.NONE.code()) {
            return group;
        }
        List<String> topics = group.members().stream()
                .flatMap(member -> member.assignment().topicPartitions().stream())
                .map(TopicPartitions::topicName)
                .distinct()
                .toList();
        if (!access.denied(Permission.DESCRIBE_TOPIC, topics, topic -> topic).isEmpty()) {
            return ShareGroups.refusal(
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
    public ApiMessage failure(ShareGroupDescribeRequest message, ApiException error) {
        return ShareGroupDescribeResponse.builder()
                .groups(message.groupIds().stream()
                        .map(id -> ShareGroups.refusal(id, error.error(), error.getMessage()))
                        .toList())
                .build();
    }
}
