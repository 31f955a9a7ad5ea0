package io.moldau.broker.api.group;

import io.moldau.broker.api.PermittingHandler;
import io.moldau.broker.network.Request;
import io.moldau.broker.security.acl.Access;
import io.moldau.broker.security.acl.Permission;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.DeleteGroupsRequest;
import io.moldau.protocol.message.DeleteGroupsResponse;
import io.moldau.protocol.message.DeleteGroupsResponse.DeletableGroupResult;
import io.moldau.protocol.runtime.Gather;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** Deletes groups that have no members, with their committed offsets (KIP-229). */
public final class DeleteGroupsHandler implements PermittingHandler<DeleteGroupsRequest, Set<String>> {

    private final GroupCalls calls;

    public DeleteGroupsHandler(GroupCalls calls) {
        this.calls = calls;
    }

    @Override
    public Set<String> permit(Access access, Request request, DeleteGroupsRequest message) {
        return access.denied(Permission.DELETE_GROUP, message.groupsNames(), group -> group);
    }

    @Override
    public void handle(Request request, DeleteGroupsRequest message, Set<String> denied) {
        List<String> groups = message.groupsNames().stream().distinct().toList();
        Gather.<String, DeletableGroupResult>each(
                request.loop(),
                groups,
                (group, answer) -> delete(denied, group, answer),
                results -> request.respond(
                        DeleteGroupsResponse.builder().results(results).build()));
    }

    private void delete(Set<String> denied, String groupId, Consumer<DeletableGroupResult> answer) {
        Consumer<ErrorCode> done = error -> answer.accept(
                new DeletableGroupResult(groupId, error.code(), error == ErrorCode.NONE ? null : error.message()));
        calls.callIfAllowed(denied, groupId, shard -> shard.deleteGroup(groupId, done), done);
    }
}
