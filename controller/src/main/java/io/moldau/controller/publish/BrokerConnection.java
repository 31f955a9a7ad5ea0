package io.moldau.controller.publish;

import io.moldau.config.HostPort;
import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.controller.publish.Outbox.PendingRequest;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.transport.ConnectionRefusedException;
import io.moldau.protocol.transport.client.Call;
import io.moldau.protocol.transport.client.Dialer;
import io.moldau.protocol.transport.client.ReconnectingChannel;
import io.moldau.protocol.transport.client.RpcCallback;
import io.moldau.protocol.transport.client.RpcFailure;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The controller's connection to one broker, for one broker epoch. It stays open while idle, because a disconnect is
 * the first sign that the broker has died. It sends one request at a time and resends unanswered ones, which is safe:
 * the broker recognises duplicates by their epochs. On the controller's loop.
 */
final class BrokerConnection implements ReconnectingChannel.Listener {

    /** How soon the next attempt follows one that failed. */
    static final long RETRY_MS = 100;

    /** The retry backoff for a request that the broker's ACLs have denied. */
    static final long DENIED_RETRY_MS = 1_000;

    private static final long NANOS_PER_MICRO = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(BrokerConnection.class);

    private BrokerRegistration broker;
    private HostPort address;
    private final int requestTimeoutMs;
    private final Clock clock;
    private final Loop loop;
    private final Consumer<BrokerRegistration> onRefused;
    private final ChannelMetrics.Requests metrics;
    private final Outbox outbox = new Outbox();
    private final ReconnectingChannel channel;
    private boolean busy;
    private boolean closed;

    /** Connects at once. */
    BrokerConnection(
            BrokerRegistration broker,
            HostPort address,
            Dialer dialer,
            Consumer<BrokerRegistration> onRefused,
            ChannelMetrics.Requests metrics) {
        this.broker = broker;
        this.address = address;
        this.requestTimeoutMs = dialer.options().requestTimeoutMs();
        this.clock = dialer.clock();
        this.loop = dialer.loop();
        this.onRefused = onRefused;
        this.metrics = metrics;
        this.channel = new ReconnectingChannel(
                "broker " + broker.id(), () -> this.address, dialer, failures -> failures == 0 ? 0 : RETRY_MS, this);
        channel.open();
    }

    BrokerRegistration broker() {
        return broker;
    }

    /** Uses this address of the same broker epoch for the next connection; an open one stays, with its requests. */
    void readdress(BrokerRegistration now, HostPort next) {
        broker = now;
        address = next;
    }

    void send(ApiMessage request, Consumer<ApiMessage> onResponse) {
        outbox.add(request, clock.nanos(), onResponse);
        sendNext();
    }

    void replace(ApiMessage request, ApiMessage shorter) {
        outbox.replace(request, shorter);
    }

    /** Closes the connection; the callbacks of pending requests never run. */
    void close() {
        closed = true;
        channel.close();
    }

    private void sendNext() {
        PendingRequest pending = busy || !channel.canSend() ? null : outbox.next();
        metrics.setWaiting(outbox.size());
        if (pending != null) {
            busy = true;
            channel.send(Call.of(pending.request(), ApiMessage.class, requestTimeoutMs, new ResponseHandler(pending)));
        }
    }

    @Override
    public void onReady() {
        sendNext();
    }

    @Override
    public void onCapacity() {
        sendNext();
    }

    @Override
    public void onUnreachable(@Nullable Throwable cause) {
        if (cause instanceof ConnectionRefusedException) {
            onRefused.accept(broker);
        }
    }

    /** One request in flight. */
    private final class ResponseHandler implements RpcCallback<ApiMessage> {

        private final PendingRequest pending;
        private final long waitedNs;

        ResponseHandler(PendingRequest pending) {
            this.pending = pending;
            this.waitedNs = clock.nanos() - pending.sinceNs();
        }

        @Override
        public void onResponse(ApiMessage response, int version) {
            if (isDenied(response)) {
                retryLater();
                return;
            }
            busy = false;
            if (!closed) {
                metrics.queueing().record(waitedNs / NANOS_PER_MICRO);
                pending.answer(response);
                sendNext();
            }
        }

        private static boolean isDenied(ApiMessage response) {
            IntStream.Builder errors = IntStream.builder();
            response.errorCodes(errors);
            return errors.build().anyMatch(error -> error == ErrorCode.CLUSTER_AUTHORIZATION_FAILED.code());
        }

        /** Later requests carry only later changes: without this one, the broker would keep old roles permanently. */
        private void retryLater() {
            LOG.warn(
                    "broker {} denies {}; the controller's principal needs ClusterAction on the cluster",
                    broker.id(),
                    pending.request().apiKey().apiName());
            outbox.putBack(pending);
            metrics.setWaiting(outbox.size());
            loop.schedule(DENIED_RETRY_MS, () -> {
                busy = false;
                sendNext();
            });
        }

        @Override
        public void onFailure(RpcFailure failure) {
            busy = false;
            if (closed) {
                return;
            }
            if (failure.retriable()) {
                outbox.putBack(pending);
                metrics.setWaiting(outbox.size());
            } else {
                LOG.error("a request to broker {} failed: {}", broker.id(), failure);
                sendNext();
            }
        }
    }
}
