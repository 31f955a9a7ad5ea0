package io.moldau.broker.coordinator.group.classic;

import io.moldau.broker.coordinator.group.common.GroupCaller;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.JoinGroupRequest;
import io.moldau.protocol.message.JoinGroupRequest.JoinGroupRequestProtocol;
import io.moldau.protocol.message.JoinGroupResponse;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A JoinGroup request, answered once. The response may wait for a whole rebalance.
 *
 * @param reply receives the response, for the version of the request
 */
public record JoinCall(JoinGroupRequest request, GroupCaller caller, Consumer<JoinGroupResponse> reply) {

    /** The first version whose clients join with a member id that they have received (KIP-394). */
    private static final int KNOWN_ID_VERSION = 4;

    /** The first version in which the protocol's name may be null. */
    private static final int NULLABLE_PROTOCOL_VERSION = 7;

    String memberId() {
        return request.memberId();
    }

    @Nullable
    String instanceId() {
        return request.groupInstanceId();
    }

    List<JoinGroupRequestProtocol> protocols() {
        return request.protocols();
    }

    int sessionTimeoutMs() {
        return request.sessionTimeoutMs();
    }

    /** How long a rebalance waits for this member. Version 0 has one timeout for both purposes. */
    public int rebalanceTimeoutMs() {
        return caller.apiVersion() == 0 || request.rebalanceTimeoutMs() < 0
                ? request.sessionTimeoutMs()
                : request.rebalanceTimeoutMs();
    }

    /** Whether a dynamic member has to fetch its id before it joins (KIP-394). */
    public boolean needsKnownId() {
        return caller.apiVersion() >= KNOWN_ID_VERSION;
    }

    /** Whether a leader can be told to keep the assignments (KIP-814). */
    public boolean canSkipAssignment() {
        return caller.apiVersion() >= JoinGroupResponse.SKIP_ASSIGNMENT_SINCE;
    }

    public void answer(JoinGroupResponse response) {
        reply.accept(response);
    }

    /** Answers with an error; the client keeps its member id. */
    public void refuse(ErrorCode error) {
        refuse(error, memberId());
    }

    /**
     * Answers with an error.
     *
     * @param memberId the id with which the client joins again; empty for none
     */
    public void refuse(ErrorCode error, String memberId) {
        reply.accept(JoinGroupResponse.builder()
                .errorCode(error.code())
                .protocolName(caller.apiVersion() >= NULLABLE_PROTOCOL_VERSION ? null : "")
                .memberId(memberId)
                .build());
    }
}
