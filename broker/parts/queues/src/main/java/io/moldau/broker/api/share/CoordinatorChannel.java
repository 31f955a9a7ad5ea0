package io.moldau.broker.api.share;

import io.moldau.broker.api.group.GroupCalls;
import io.moldau.broker.api.group.GroupCoordinatorLookup;
import io.moldau.broker.control.BrokerCalls;
import io.moldau.broker.control.Peers;
import io.moldau.broker.coordinator.group.share.ShareGroups;
import io.moldau.broker.coordinator.sharestate.ShareState;
import io.moldau.broker.coordinator.sharestate.ShareStateBytes;
import io.moldau.broker.coordinator.sharestate.ShareStateStore.Loaded;
import io.moldau.broker.coordinator.sharestate.StateCall;
import io.moldau.broker.coordinator.sharestate.StateReply;
import io.moldau.broker.coordinator.topics.InternalTopics;
import io.moldau.broker.share.state.BatchingStateStore;
import io.moldau.broker.share.state.StateChannel;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.KeepShareStatesRequest;
import io.moldau.protocol.message.KeepShareStatesRequest.KeepShareStatesRequestCall;
import io.moldau.protocol.message.KeepShareStatesResponse;
import io.moldau.protocol.message.KeepShareStatesResponse.KeepShareStatesResponseReply;
import io.moldau.protocol.runtime.Loop;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes calls to a coordinator on this broker directly, and to any other as KeepShareStates. Owned by one loop. */
public final class CoordinatorChannel implements StateChannel {
    private static final Logger LOG = LoggerFactory.getLogger(CoordinatorChannel.class);

    /** A connection serves all coordinators of a broker, and the store limits the requests of each. */
    private static final int MAX_IN_FLIGHT = 64;

    private final int brokerId;
    private final GroupCalls local;
    private final GroupCoordinatorLookup lookup;
    private final Loop loop;
    private final BrokerCalls remote;

    /** Opens no connection; those that calls open belong to {@code loop}. */
    public CoordinatorChannel(int brokerId, GroupCalls local, GroupCoordinatorLookup lookup, Peers peers, Loop loop) {
        this.brokerId = brokerId;
        this.local = local;
        this.lookup = lookup;
        this.loop = loop;
        this.remote = new BrokerCalls(peers.on(loop).withLimits(peers.timeoutMs(), MAX_IN_FLIGHT));
    }

    @Override
    public int coordinatorOf(String group) {
        TopicPartition partition = lookup.partitionOf(group);
        return partition == null ? UNKNOWN : partition.partition();
    }

    @Override
    public int brokerOf(int coordinator) {
        return Math.max(UNKNOWN, lookup.leaderOf(new TopicPartition(InternalTopics.OFFSETS, coordinator)));
    }

    @Override
    public void send(int broker, List<StateCall> calls, Consumer<List<StateReply>> done) {
        // Also on the same loop: the caller's code must not run as a part of the coordinator.
        Consumer<List<StateReply>> later = replies -> loop.execute(() -> done.accept(replies));
        if (broker == brokerId) {
            local.call(
                    calls.get(0).key().group(),
                    shard -> ShareGroups.of(shard).states().apply(calls, later),
                    error -> later.accept(StateReply.failed(calls, error)));
            return;
        }
        remote.send(
                broker,
                request(calls),
                KeepShareStatesResponse.class,
                BatchingStateStore.FLIGHT_TIMEOUT_MS,
                response -> done.accept(replies(calls, response)),
                failure -> {
                    if (!failure.equals(BrokerCalls.NOT_LIVE)) {
                        LOG.debug(
                                "broker {} has not answered for {} delivery states: {}", broker, calls.size(), failure);
                    }
                    later.accept(StateReply.failed(calls, ErrorCode.COORDINATOR_NOT_AVAILABLE));
                });
    }

    private static KeepShareStatesRequest request(List<StateCall> calls) {
        List<KeepShareStatesRequestCall> all = new ArrayList<>(calls.size());
        for (StateCall call : calls) {
            ShareState state = call.state();
            all.add(new KeepShareStatesRequestCall(
                    call.key().group(),
                    call.key().topicId(),
                    call.key().partition(),
                    call.leaderEpoch(),
                    call.sequence(),
                    state == null ? null : ShareStateBytes.write(state)));
        }
        return new KeepShareStatesRequest(all);
    }

    private static List<StateReply> replies(List<StateCall> calls, KeepShareStatesResponse response) {
        if (response.replies().size() != calls.size()) {
            ErrorCode error = ErrorCode.of(response.errorCode());
            return StateReply.failed(calls, error == ErrorCode.NONE ? ErrorCode.UNKNOWN_SERVER_ERROR : error);
        }
        List<StateReply> replies = new ArrayList<>(calls.size());
        for (KeepShareStatesResponseReply reply : response.replies()) {
            byte[] state = reply.state();
            replies.add(new StateReply(
                    ErrorCode.of(reply.errorCode()),
                    state == null ? null : new Loaded(ShareStateBytes.read(state), reply.sequence())));
        }
        return replies;
    }
}
