package io.moldau.broker.coordinator.group.share;

import io.moldau.broker.coordinator.group.common.GroupCaller;
import io.moldau.broker.coordinator.group.common.GroupIds;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ShareGroupHeartbeatRequest;
import io.moldau.protocol.message.ShareGroupHeartbeatResponse;
import io.moldau.protocol.message.ShareMemberValue;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A ShareGroupHeartbeat request. Members leave out what has not changed since their last one.
 *
 * @param peer the client's end of the request's connection
 * @param isConnected whether the connection of the request is still open; any thread
 */
public record ShareHeartbeat(
        ShareGroupHeartbeatRequest request, GroupCaller caller, InetSocketAddress peer, BooleanSupplier isConnected) {
    private static final int JOINS = 0;
    private static final int LEAVES = -1;

    /**
     * Checks what needs no group. Any thread.
     *
     * @throws ApiException INVALID_REQUEST
     */
    public void check() {
        String rack = request.rackId();
        List<String> topics = request.subscribedTopicNames();
        if (request.memberId().isBlank()) {
            throw invalid("the member id is empty");
        } else if (request.groupId().isBlank()) {
            throw invalid("the group id is empty");
        } else if (!GroupIds.mayHaveMembers(request.groupId())) {
            throw invalid("the group id is too long");
        } else if (rack != null && rack.isBlank()) {
            throw invalid("the rack is empty");
        } else if (joins() && (topics == null || topics.isEmpty())) {
            throw invalid("a member that joins must send its topics");
        } else if (request.memberEpoch() < LEAVES) {
            throw invalid("the member epoch " + request.memberEpoch() + " is below -1");
        }
    }

    private static ApiException invalid(String problem) {
        return new ApiException(ErrorCode.INVALID_REQUEST, problem);
    }

    boolean joins() {
        return request.memberEpoch() == JOINS;
    }

    boolean leaves() {
        return request.memberEpoch() == LEAVES;
    }

    /** Whether it leaves nothing out, as after an error: the member may then have missed an assignment. */
    boolean isFull() {
        return request.subscribedTopicNames() != null;
    }

    /** The member after this request; {@code before} is null for a new one. */
    ShareMemberValue member(@Nullable ShareMemberValue before) {
        ShareMemberValue known =
                before != null ? before : new ShareMemberValue(null, "", "", List.of(), JOINS, LEAVES, List.of());
        List<String> topics = request.subscribedTopicNames();
        return new ShareMemberValue(
                request.rackId() != null ? request.rackId() : known.rackId(),
                caller.clientId(),
                caller.clientHost(),
                topics == null
                        ? known.topics()
                        : topics.stream().distinct().sorted().toList(),
                known.epoch(),
                known.previousEpoch(),
                known.assigned());
    }

    /** The response to a request that has failed. */
    public static ShareGroupHeartbeatResponse refusal(ErrorCode error, @Nullable String message) {
        return ShareGroupHeartbeatResponse.builder()
                .errorCode(error.code())
                .errorMessage(message)
                .build();
    }
}
