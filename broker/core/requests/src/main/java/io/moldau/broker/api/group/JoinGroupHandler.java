package io.moldau.broker.api.group;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.network.Request;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.JoinGroupRequest;
import io.moldau.protocol.message.JoinGroupResponse;

/** Adds a member to its group; the response follows when the join phase of the rebalance ends. */
public final class JoinGroupHandler implements ApiHandler<JoinGroupRequest> {

    private final GroupCalls calls;

    public JoinGroupHandler(GroupCalls calls) {
        this.calls = calls;
    }

    @Override
    public void handle(Request request, JoinGroupRequest message) {
        calls.callMembers(
                message.groupId(),
                shard -> shard.classic().join(message, GroupCalls.caller(request), request::respond),
                error -> request.respond(failed(error)));
        request.parked();
    }

    private static JoinGroupResponse failed(ErrorCode error) {
        return JoinGroupResponse.builder().errorCode(error.code()).build();
    }

    @Override
    public ApiMessage failure(JoinGroupRequest message, ApiException error) {
        return failed(error.error());
    }
}
