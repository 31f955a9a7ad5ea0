package io.moldau.broker.api.share;

import io.moldau.broker.api.group.GroupCalls;
import io.moldau.broker.api.group.GroupCoordinatorLookup;
import io.moldau.broker.coordinator.sharestate.ShareState;
import io.moldau.broker.coordinator.sharestate.ShareStateBytes;
import io.moldau.broker.coordinator.sharestate.ShareStateStore.Loaded;
import io.moldau.broker.coordinator.sharestate.StateCall;
import io.moldau.broker.coordinator.sharestate.StateReply;
import io.moldau.broker.coordinator.topics.InternalTopics;
import io.moldau.broker.share.state.BatchingStateStore;
import io.moldau.broker.share.state.StateChannel;
import io.moldau.config.HostPort;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.KeepShareStatesRequest;
import io.moldau.protocol.message.KeepShareStatesRequest.KeepShareStatesRequestCall;
import io.moldau.protocol.message.KeepShareStatesResponse;
import io.moldau.protocol.message.KeepShareStatesResponse.KeepShareStatesResponseReply;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.transport.client.BrokerClients;
import io.moldau.protocol.transport.client.Call;
import io.moldau.protocol.transport.client.Dialer;
import io.moldau.protocol.transport.client.RpcCallback;
import io.moldau.protocol.transport.client.RpcFailure;
import io.moldau.protocol.transport.client.RpcOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes calls to a coordinator on this broker directly, and to any other as KeepShareStates. Owned by one loop. */
public final class CoordinatorChannel implements StateChannel {
    private static final Logger LOG = LoggerFactory.getLogger(CoordinatorChannel.class);
    private static final int MAX_BACKOFF_MS = 1_000;

    /** A connection serves all coordinators of a broker, and the store limits the requests of each. */
    private static final int MAX_IN_FLIGHT = 64;

    private final int brokerId;
    private final GroupCalls local;
    private final GroupCoordinatorLookup lookup;
    private final IntFunction<@Nullable HostPort> addresses;
    private final Loop loop;
    private final BrokerClients clients;

    /**
     * Opens no connection.
     *
     * @param addresses of the live brokers' listeners for each other
     * @param shared has the transport and the security; this channel has connections of its own, on {@code loop}
     */
    public CoordinatorChannel(
            int brokerId,
            GroupCalls local,
            GroupCoordinatorLookup lookup,
            IntFunction<@Nullable HostPort> addresses,
            Dialer shared,
            Loop loop,
            RandomGenerator random) {
        this.brokerId = brokerId;
        this.local = local;
        this.lookup = lookup;
        this.addresses = addresses;
        this.loop = loop;
        RpcOptions usual = shared.options();
        RpcOptions options = new RpcOptions(
                usual.clientId(),
                usual.dialTimeoutMs(),
                usual.requestTimeoutMs(),
                MAX_IN_FLIGHT,
                usual.connection(),
                usual.security());
        this.clients = new BrokerClients(
                new Dialer(shared.transport(), shared.clock(), loop, options), MAX_BACKOFF_MS, random);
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
                    shard -> shard.shareStates().apply(calls, later),
                    error -> later.accept(StateReply.failed(calls, error)));
            return;
        }
        HostPort address = addresses.apply(broker);
        if (address == null) {
            later.accept(StateReply.failed(calls, ErrorCode.COORDINATOR_NOT_AVAILABLE));
            return;
        }
        RpcCallback<KeepShareStatesResponse> callback = new RpcCallback<>() {
            @Override
            public void onResponse(KeepShareStatesResponse response, int version) {
                done.accept(replies(calls, response));
            }

            @Override
            public void onFailure(RpcFailure failure) {
                LOG.debug("broker {} has not answered for {} delivery states: {}", broker, calls.size(), failure);
                later.accept(StateReply.failed(calls, ErrorCode.COORDINATOR_NOT_AVAILABLE));
            }
        };
        clients.of(broker, address)
                .send(Call.of(
                        request(calls), KeepShareStatesResponse.class, BatchingStateStore.FLIGHT_TIMEOUT_MS, callback));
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
