package io.moldau.sim.plant;

import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.SyncGroupRequest;

/** The leader of a group gives every member the partitions of the first. */
public final class AssignsTwice extends FrameEditor {
    public AssignsTwice() {
        super(ApiKey.SYNC_GROUP);
    }

    @Override
    ApiMessage editRequest(String from, String to, ApiMessage request) {
        SyncGroupRequest sync = (SyncGroupRequest) request;
        return Rows.with(
                sync,
                "assignments",
                sync.assignments().stream()
                        .map(each -> Rows.with(
                                each, "assignment", sync.assignments().get(0).assignment()))
                        .toList());
    }
}
