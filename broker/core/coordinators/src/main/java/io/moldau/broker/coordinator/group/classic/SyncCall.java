package io.moldau.broker.coordinator.group.classic;

import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.SyncGroupRequest;
import io.moldau.protocol.message.SyncGroupRequest.SyncGroupRequestAssignment;
import io.moldau.protocol.message.SyncGroupResponse;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * A SyncGroup request, answered once. The leader's request contains the assignments of all members.
 *
 * @param version of the request
 */
record SyncCall(SyncGroupRequest request, int version, Consumer<SyncGroupResponse> reply) {

    private static final byte[] NO_ASSIGNMENT = {};

    /** The leader's assignments, by member id. */
    Map<String, byte[]> assignments() {
        Map<String, byte[]> assignments = new HashMap<>();
        for (SyncGroupRequestAssignment each : request.assignments()) {
            assignments.put(each.memberId(), each.assignment());
        }
        return assignments;
    }

    void answer(SyncGroupResponse response) {
        reply.accept(response);
    }

    void refuse(ErrorCode error) {
        reply.accept(SyncGroupResponse.builder()
                .errorCode(error.code())
                .assignment(NO_ASSIGNMENT)
                .build());
    }
}
