package io.moldau.broker.api.share;

import io.moldau.broker.api.PermittingHandler;
import io.moldau.broker.api.group.GroupCalls;
import io.moldau.broker.coordinator.group.share.ShareGroupPorts;
import io.moldau.broker.coordinator.group.share.ShareGroups;
import io.moldau.broker.coordinator.group.share.ShareHeartbeat;
import io.moldau.broker.network.Request;
import io.moldau.broker.security.acl.Access;
import io.moldau.broker.security.acl.Permission;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.ShareGroupHeartbeatRequest;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Passes the heartbeats of the members of share groups to their coordinator (KIP-932). */
public final class ShareGroupHeartbeatHandler implements PermittingHandler<ShareGroupHeartbeatRequest, String> {
    /** The length of a UUID with dashes; Kafka's limit. */
    private static final int MAX_MEMBER_ID_LENGTH = 36;

    private final GroupCalls calls;
    private final ShareGroupPorts shares;

    public ShareGroupHeartbeatHandler(GroupCalls calls, ShareGroupPorts shares) {
        this.calls = calls;
        this.shares = shares;
    }

    @Override
    public String permit(Access access, Request request, ShareGroupHeartbeatRequest message) {
        shares.requireOn();
        access.require(Permission.READ_GROUP, message.groupId());
        if (message.memberId().isEmpty() || message.memberId().length() > MAX_MEMBER_ID_LENGTH) {
            throw new ApiException(
                    ErrorCode.INVALID_REQUEST, "the member id must have 1 to " + MAX_MEMBER_ID_LENGTH + " characters");
        }
        List<String> topics = message.subscribedTopicNames();
        if (topics != null
                && !access.denied(Permission.DESCRIBE_TOPIC, topics, topic -> topic)
                        .isEmpty()) {
            throw new ApiException(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
        }
        return message.groupId();
    }

    @Override
    public void handle(Request request, ShareGroupHeartbeatRequest message, String group) {
        BooleanSupplier hasEnded = request.connectionEnded();
        ShareHeartbeat call =
                new ShareHeartbeat(message, GroupCalls.caller(request), request.peer(), () -> !hasEnded.getAsBoolean());
        call.check();
        calls.call(
                group,
                shard -> ShareGroups.of(shard).heartbeat(call, request::respond),
                error -> request.respond(ShareHeartbeat.refusal(error, null)));
    }

    @Override
    public ApiMessage failure(ShareGroupHeartbeatRequest message, ApiException error) {
        return ShareHeartbeat.refusal(error.error(), error.getMessage());
    }
}
