package io.moldau.broker.api.group;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.network.Request;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.SyncGroupRequest;
import io.moldau.protocol.message.SyncGroupResponse;

/** Returns a member's assignment once the group's leader has sent all assignments. */
public final class SyncGroupHandler implements ApiHandler<SyncGroupRequest> {

    private final GroupCalls calls;

    public SyncGroupHandler(GroupCalls calls) {
        this.calls = calls;
    }

    @Override
    public void handle(Request request, SyncGroupRequest message) {
        calls.callMembers(
                message.groupId(),
                shard -> shard.classic().sync(message, GroupCalls.caller(request), request::respond),
                error -> request.respond(failed(error)));
        request.parked();
    }

    private static SyncGroupResponse failed(ErrorCode error) {
        return SyncGroupResponse.builder().errorCode(error.code()).build();
    }

    @Override
    public ApiMessage failure(SyncGroupRequest message, ApiException error) {
        return failed(error.error());
    }
}
