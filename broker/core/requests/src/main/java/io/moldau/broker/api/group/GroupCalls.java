package io.moldau.broker.api.group;

import io.moldau.broker.coordinator.CoordinatorCalls;
import io.moldau.broker.coordinator.Coordinators;
import io.moldau.broker.coordinator.group.GroupShard;
import io.moldau.broker.coordinator.group.common.GroupCaller;
import io.moldau.broker.coordinator.group.common.GroupIds;
import io.moldau.broker.network.Request;
import io.moldau.broker.partition.Partitions;
import io.moldau.protocol.api.ErrorCode;
import java.util.Set;
import java.util.function.Consumer;

/** Passes requests about a group to its coordinator, on the coordinator's loop. Immutable; any thread. */
public final class GroupCalls {

    private final CoordinatorCalls<GroupShard> calls;

    public GroupCalls(GroupCoordinatorLookup lookup, Partitions partitions, Coordinators<GroupShard> coordinators) {
        this.calls = new CoordinatorCalls<>(lookup::partitionOf, partitions, coordinators);
    }

    /** Calls a group's coordinator: see {@link CoordinatorCalls#call}. */
    public void call(String groupId, Consumer<GroupShard> work, Consumer<ErrorCode> refused) {
        calls.call(groupId, work, refused);
    }

    /** Like {@link #call}, for one of the groups of a request, unless it is among those that the client is denied. */
    public void callIfAllowed(
            Set<String> denied, String groupId, Consumer<GroupShard> work, Consumer<ErrorCode> refused) {
        if (!denied.contains(groupId)) {
            call(groupId, work, refused);
        } else {
            refused.accept(ErrorCode.GROUP_AUTHORIZATION_FAILED);
        }
    }

    /** Like {@link #call}, for requests that only groups with members support. */
    public void callMembers(String groupId, Consumer<GroupShard> work, Consumer<ErrorCode> refused) {
        if (GroupIds.mayHaveMembers(groupId)) {
            call(groupId, work, refused);
        } else {
            refused.accept(ErrorCode.INVALID_GROUP_ID);
        }
    }

    /** The client that sent the request. */
    public static GroupCaller caller(Request request) {
        String clientId = request.header().clientId();
        return new GroupCaller(
                clientId == null ? "" : clientId,
                request.peer().getAddress().toString(),
                request.header().apiVersion());
    }
}
