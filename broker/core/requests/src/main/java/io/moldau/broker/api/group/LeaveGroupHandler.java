package io.moldau.broker.api.group;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.network.Request;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.LeaveGroupRequest;
import io.moldau.protocol.message.LeaveGroupResponse;

/** Removes members from their group at once. */
public final class LeaveGroupHandler implements ApiHandler<LeaveGroupRequest> {

    private final GroupCalls calls;

    public LeaveGroupHandler(GroupCalls calls) {
        this.calls = calls;
    }

    @Override
    public void handle(Request request, LeaveGroupRequest message) {
        calls.callMembers(
                message.groupId(),
                shard -> shard.classic().leave(message, GroupCalls.caller(request), request::respond),
                error -> request.respond(failed(error)));
    }

    private static LeaveGroupResponse failed(ErrorCode error) {
        return LeaveGroupResponse.builder().errorCode(error.code()).build();
    }

    @Override
    public ApiMessage failure(LeaveGroupRequest message, ApiException error) {
        return failed(error.error());
    }
}
