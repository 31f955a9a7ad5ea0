package io.moldau.broker.api.group;

import io.moldau.broker.api.PermittingHandler;
import io.moldau.broker.coordinator.group.common.Group;
import io.moldau.broker.network.Request;
import io.moldau.broker.security.acl.Access;
import io.moldau.broker.security.acl.Permission;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.DescribeGroupsRequest;
import io.moldau.protocol.message.DescribeGroupsResponse;
import io.moldau.protocol.message.DescribeGroupsResponse.DescribedGroup;
import io.moldau.protocol.runtime.Gather;
import io.moldau.protocol.security.acl.ResourceType;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;

/** Describes groups with their members. */
public final class DescribeGroupsHandler implements PermittingHandler<DescribeGroupsRequest, Set<String>> {

    private final GroupCalls calls;

    public DescribeGroupsHandler(GroupCalls calls) {
        this.calls = calls;
    }

    @Override
    public Set<String> permit(Access access, Request request, DescribeGroupsRequest message) {
        return access.denied(Permission.DESCRIBE_GROUP, message.groups(), group -> group);
    }

    @Override
    public void handle(Request request, DescribeGroupsRequest message, Set<String> denied) {

        Gather.<String, DescribedGroup>each(
                request.loop(),
                // A group named twice is described once: its description may be a thousand times as long as its name.
                message.groups().stream().distinct().toList(),
                (group, answer) -> describe(
                        denied,
                        group,
                        found -> answer.accept(inVersion(found, request.header().apiVersion()))),
                groups -> request.respondWith(
                        decided -> response(decided, groups, message.includeAuthorizedOperations())));
    }

    private void describe(Set<String> denied, String groupId, Consumer<DescribedGroup> answer) {
        calls.callIfAllowed(
                denied,
                groupId,
                shard -> shard.describe(groupId, answer),
                error -> answer.accept(DescribedGroup.builder()
                        .groupId(groupId)
                        .errorCode(error.code())
                        .build()));
    }

    /** Older versions describe a group that does not exist as dead, without an error (KIP-1043). */
    private static DescribedGroup inVersion(DescribedGroup group, int version) {
        if (version < DescribedGroup.ERROR_MESSAGE_SINCE || !group.groupState().equals(Group.DEAD)) {
            return group;
        }
        return DescribedGroup.builder()
                .groupId(group.groupId())
                .groupState(Group.DEAD)
                .errorCode(ErrorCode.GROUP_ID_NOT_FOUND.code())
                .errorMessage("the group " + group.groupId() + " does not exist, or is not a classic one")
                .build();
    }

    private static DescribeGroupsResponse response(Access access, List<DescribedGroup> groups, boolean withOperations) {
        ToIntFunction<DescribedGroup> operations = group -> withOperations && group.errorCode() == ErrorCode.NONE.code()
                ? access.operations(ResourceType.GROUP, group.groupId())
                : Access.NOT_REQUESTED;
        return DescribeGroupsResponse.builder()
                .groups(groups.stream()
                        .map(group -> with(group, operations.applyAsInt(group)))
                        .toList())
                .build();
    }

    private static DescribedGroup with(DescribedGroup group, int operations) {
        return DescribedGroup.builder()
                .errorCode(group.errorCode())
                .errorMessage(group.errorMessage())
                .groupId(group.groupId())
                .groupState(group.groupState())
                .protocolType(group.protocolType())
                .protocolData(group.protocolData())
                .members(group.members())
                .authorizedOperations(operations)
                .build();
    }
}
