package io.moldau.broker.api.group;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.coordinator.Coordinators;
import io.moldau.broker.coordinator.group.GroupShard;
import io.moldau.broker.network.Request;
import io.moldau.broker.security.acl.Access;
import io.moldau.broker.security.acl.Permission;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ListGroupsRequest;
import io.moldau.protocol.message.ListGroupsResponse;
import io.moldau.protocol.message.ListGroupsResponse.ListedGroup;
import java.util.List;

/**
 * Lists the groups that this broker coordinates; while a coordinator is loading, the response has the loaded groups and
 * an error.
 */
public final class ListGroupsHandler implements ApiHandler<ListGroupsRequest> {

    private final Coordinators<GroupShard> coordinators;

    public ListGroupsHandler(Coordinators<GroupShard> coordinators) {
        this.coordinators = coordinators;
    }

    @Override
    public void handle(Request request, ListGroupsRequest message) {
        coordinators.<List<ListedGroup>>queryAll(
                request.loop(),
                (shard, answer) -> answer.accept(shard.list(message.statesFilter(), message.typesFilter())),
                (lists, anyLoading) -> request.respondWith(access -> response(access, lists, anyLoading)));
    }

    private static ListGroupsResponse response(Access access, List<List<ListedGroup>> lists, boolean anyLoading) {
        boolean seesAll = access.allowsQuietly(Permission.DESCRIBE_CLUSTER);
        ErrorCode error = anyLoading ? ErrorCode.COORDINATOR_LOAD_IN_PROGRESS : ErrorCode.NONE;
        return ListGroupsResponse.builder()
                .errorCode(error.code())
                .groups(lists.stream()
                        .flatMap(List::stream)
                        .filter(group -> seesAll || access.allowsQuietly(Permission.DESCRIBE_GROUP, group.groupId()))
                        .toList())
                .build();
    }
}
