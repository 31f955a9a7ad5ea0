package io.moldau.broker.api.group;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.network.Request;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.HeartbeatRequest;
import io.moldau.protocol.message.HeartbeatResponse;

/** Renews a member's session, and notifies the member when its group rebalances. */
public final class HeartbeatHandler implements ApiHandler<HeartbeatRequest> {

    private final GroupCalls calls;

    public HeartbeatHandler(GroupCalls calls) {
        this.calls = calls;
    }

    @Override
    public void handle(Request request, HeartbeatRequest message) {
        calls.callMembers(
                message.groupId(),
                shard -> shard.classic().heartbeat(message, request::respond),
                error -> request.respond(failed(error)));
    }

    private static HeartbeatResponse failed(ErrorCode error) {
        return HeartbeatResponse.builder().errorCode(error.code()).build();
    }

    @Override
    public ApiMessage failure(HeartbeatRequest message, ApiException error) {
        return failed(error.error());
    }
}
