package io.moldau.broker.api.share;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.api.group.GroupCalls;
import io.moldau.broker.api.group.GroupCoordinatorLookup;
import io.moldau.broker.coordinator.group.share.ShareGroups;
import io.moldau.broker.coordinator.sharestate.SharePartitionKey;
import io.moldau.broker.coordinator.sharestate.ShareState;
import io.moldau.broker.coordinator.sharestate.ShareStateBytes;
import io.moldau.broker.coordinator.sharestate.ShareStateStore.Loaded;
import io.moldau.broker.coordinator.sharestate.StateCall;
import io.moldau.broker.coordinator.sharestate.StateReply;
import io.moldau.broker.network.Request;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.KeepShareStatesRequest;
import io.moldau.protocol.message.KeepShareStatesRequest.KeepShareStatesRequestCall;
import io.moldau.protocol.message.KeepShareStatesResponse;
import io.moldau.protocol.message.KeepShareStatesResponse.KeepShareStatesResponseReply;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Passes the reads and writes of delivery states that another broker sends to their coordinator. Stateless. */
public final class KeepShareStatesHandler implements ApiHandler<KeepShareStatesRequest> {
    private final GroupCalls coordinators;
    private final GroupCoordinatorLookup lookup;

    public KeepShareStatesHandler(GroupCalls coordinators, GroupCoordinatorLookup lookup) {
        this.coordinators = coordinators;
        this.lookup = lookup;
    }

    @Override
    public boolean isPipelined() {
        return true;
    }

    @Override
    public void handle(Request request, KeepShareStatesRequest message) {
        if (message.calls().isEmpty()) {
            request.respond(response(List.of()));
            return;
        }
        String first = message.calls().get(0).groupId();
        List<StateCall> calls = new ArrayList<>(message.calls().size());
        for (KeepShareStatesRequestCall call : message.calls()) {
            if (!call.groupId().equals(first)
                    && !Objects.equals(lookup.partitionOf(call.groupId()), lookup.partitionOf(first))) {
                throw new ApiException(ErrorCode.NOT_COORDINATOR);
            }
            calls.add(new StateCall(
                    new SharePartitionKey(call.groupId(), call.topicId(), call.partition()),
                    call.leaderEpoch(),
                    call.sequence(),
                    state(call.state())));
        }
        coordinators.call(
                first,
                shard -> ShareGroups.of(shard).states().apply(calls, replies -> request.respond(response(replies))),
                error -> request.respond(failed(error)));
    }

    private static @Nullable ShareState state(byte @Nullable [] bytes) {
        try {
            return bytes == null ? null : ShareStateBytes.read(bytes);
        } catch (IllegalArgumentException e) {
            throw new ApiException(ErrorCode.INVALID_REQUEST, String.valueOf(e.getMessage()));
        }
    }

    private static KeepShareStatesResponse response(List<StateReply> replies) {
        List<KeepShareStatesResponseReply> all = new ArrayList<>(replies.size());
        for (StateReply reply : replies) {
            Loaded loaded = reply.loaded();
            all.add(
                    loaded == null
                            ? new KeepShareStatesResponseReply(reply.error().code(), 0, null)
                            : new KeepShareStatesResponseReply(
                                    reply.error().code(), loaded.sequence(), ShareStateBytes.write(loaded.state())));
        }
        return new KeepShareStatesResponse(ErrorCode.NONE.code(), all);
    }

    private static KeepShareStatesResponse failed(ErrorCode error) {
        return new KeepShareStatesResponse(error.code(), List.of());
    }

    @Override
    public ApiMessage failure(KeepShareStatesRequest message, ApiException error) {
        return failed(error.error());
    }
}
