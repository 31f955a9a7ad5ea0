package io.moldau.broker.control;

import io.moldau.config.HostPort;
import io.moldau.controller.store.raft.QuorumNetwork;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.QuorumSendRequest;
import io.moldau.protocol.message.QuorumSendResponse;
import io.moldau.protocol.transport.ConnectionRefusedException;
import io.moldau.protocol.transport.client.Call;
import io.moldau.protocol.transport.client.Dialer;
import io.moldau.protocol.transport.client.ReconnectingChannel;
import io.moldau.protocol.transport.client.RpcCallback;
import io.moldau.protocol.transport.client.RpcFailure;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries the quorum's messages as QuorumSend requests, over one connection to each address. On the dialer's loop. */
public final class QuorumChannels implements QuorumNetwork {
    private static final Logger LOG = LoggerFactory.getLogger(QuorumChannels.class);
    private static final long RETRY_MS = 50;
    private static final long MAX_RETRY_MS = 200;
    /** A connection that has ended is not opened again if it carried no message for this long. */
    private static final long UNUSED_MS = 5_000;
    /** Further messages for a broker are dropped while this many bytes wait for it. */
    private static final int MAX_WAITING_BYTES = 4 * 1024 * 1024;

    private final Dialer dialer;
    private final Supplier<@Nullable String> clusterId;
    private final Map<HostPort, PeerChannel> channels = new LinkedHashMap<>();
    private QuorumNetwork.@Nullable Listener listener;

    /** @param clusterId null while it is unknown */
    public QuorumChannels(Dialer dialer, Supplier<@Nullable String> clusterId) {
        this.dialer = dialer;
        this.clusterId = clusterId;
    }

    @Override
    public void start(QuorumNetwork.Listener events) {
        listener = events;
    }

    @Override
    public void send(HostPort address, byte[] message) {
        channels.computeIfAbsent(address, PeerChannel::new).send(new QuorumSendRequest(clusterId.get(), message, null));
    }

    @Override
    public void send(HostPort address, byte[] preface, byte[] message) {
        channels.computeIfAbsent(address, PeerChannel::new)
                .send(new QuorumSendRequest(clusterId.get(), message, preface));
    }

    /** The hosts to which this broker sends. */
    public List<String> hosts() {
        return channels.keySet().stream().map(HostPort::host).distinct().toList();
    }

    @Override
    public void close() {
        List.copyOf(channels.values()).forEach(peer -> peer.channel.close());
        channels.clear();
    }

    private final class PeerChannel implements ReconnectingChannel.Listener, RpcCallback<QuorumSendResponse> {
        private final HostPort address;
        private final ReconnectingChannel channel;
        private final Queue<QuorumSendRequest> waiting = new ArrayDeque<>();
        private long waitingBytes;
        private long usedMs;
        /** The last reason for a refusal, so that it is logged once. */
        private String refusal = "";

        PeerChannel(HostPort address) {
            this.address = address;
            this.channel = new ReconnectingChannel(
                    "the quorum at " + address,
                    () -> address,
                    dialer,
                    failures -> Math.min(failures * RETRY_MS, MAX_RETRY_MS),
                    this);
        }

        void send(QuorumSendRequest request) {
            usedMs = dialer.clock().monotonicMs();
            if (waitingBytes < MAX_WAITING_BYTES) {
                waiting.add(request);
                waitingBytes += request.message().length;
            }
            channel.open();
            onCapacity();
        }

        @Override
        public void onReady() {
            onCapacity();
            Objects.requireNonNull(listener).onConnected(address);
        }

        @Override
        public void onCapacity() {
            while (!waiting.isEmpty() && channel.canSend()) {
                QuorumSendRequest request = waiting.remove();
                waitingBytes -= request.message().length;
                channel.send(Call.of(
                        request, QuorumSendResponse.class, dialer.options().requestTimeoutMs(), this));
            }
        }

        @Override
        public void onUnreachable(@Nullable Throwable cause) {
            waiting.clear();
            waitingBytes = 0;
            if (cause instanceof ConnectionRefusedException) {
                dialer.loop().execute(() -> Objects.requireNonNull(listener).onRefused(address));
            }
        }

        @Override
        public boolean needsConnection() {
            boolean isUsed = dialer.clock().monotonicMs() - usedMs < UNUSED_MS;
            if (!isUsed) {
                channels.remove(address);
            }
            return isUsed;
        }

        @Override
        public void onResponse(QuorumSendResponse response, int version) {
            ErrorCode error = ErrorCode.of(response.errorCode());
            if (error == ErrorCode.INCONSISTENT_CLUSTER_ID) {
                Objects.requireNonNull(listener).onRejected(address);
            }
            report(
                    switch (error) {
                        case NONE -> "";
                        case CLUSTER_AUTHORIZATION_FAILED ->
                            "it must be the moldau.quorum.listener or, without one, an inter-broker listener, with this broker in super.users";
                        case INCONSISTENT_CLUSTER_ID ->
                            "it belongs to another cluster, or to another quorum of this one";
                        default -> error.message();
                    });
        }

        @Override
        public void onFailure(RpcFailure failure) {
            if (!failure.retriable()) {
                report("it has no quorum.voters, or is not Moldau");
            }
        }

        private void report(String reason) {
            if (!reason.isEmpty() && !reason.equals(refusal)) {
                LOG.warn("{} refuses the messages of the quorum: {}", address, reason);
            }
            refusal = reason;
        }
    }
}
