package io.moldau.broker.control;

import io.moldau.broker.metadata.MetadataImage;
import io.moldau.config.HostPort;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.transport.ConnectionRefusedException;
import io.moldau.protocol.transport.client.Call;
import io.moldau.protocol.transport.client.Dialer;
import io.moldau.protocol.transport.client.ReconnectingChannel;
import io.moldau.protocol.transport.client.RpcCallback;
import io.moldau.protocol.transport.client.RpcFailure;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This broker's requests to the current controller, which it finds in the metadata that the controller sends. A request
 * is retried, with this controller or the next, until there is a response or its timeout expires. When this broker is
 * the controller, a request is a call within the process. On the controller loop.
 *
 * <p>The connection stays open even without requests: when it closes and the controller's address refuses a new one,
 * the controller's process has ended, and another broker can become the controller before the ZooKeeper session
 * expires.
 */
public final class ControllerChannel {

    /** The delay between two attempts. */
    static final long RETRY_MS = 50;

    /** The timeout of requests that are retried until there is a response, however long that takes. */
    static final long NO_TIMEOUT = Long.MAX_VALUE;

    private static final Logger LOG = LoggerFactory.getLogger(ControllerChannel.class);

    private final int brokerId;
    private final String listener;
    private final Dialer dialer;
    private final LocalController local;
    private final IntConsumer onRefused;

    /** Requests that wait for a connection. There are few senders, and each has one request at a time. */
    private final Queue<PendingCall> waiting = new ArrayDeque<>();

    private int controllerId = -1;
    private @Nullable HostPort address;

    /** The connection to the controller while that is another broker. */
    private @Nullable ReconnectingChannel channel;

    /** Whether this controller has ever accepted a connection. */
    private boolean wasReached;

    private boolean closed;

    /**
     * @param listener the inter-broker listener
     * @param local answers when this broker is the controller
     * @param onRefused runs when a controller that has accepted connections before refuses them
     */
    public ControllerChannel(
            int brokerId, String listener, Dialer dialer, LocalController local, IntConsumer onRefused) {
        this.brokerId = brokerId;
        this.listener = listener;
        this.dialer = dialer;
        this.local = local;
        this.onRefused = onRefused;
    }

    /** Notices a change of controller. Called with each new image. */
    public void onImage(MetadataImage image) {
        dialer.loop().assertOnLoop();
        HostPort latest = image.address(image.controllerId(), listener);
        if (closed || (image.controllerId() == controllerId && Objects.equals(latest, address))) {
            return;
        }
        controllerId = image.controllerId();
        address = latest;
        disconnect();
        if (latest != null && controllerId != brokerId) {
            wasReached = false;
            channel = new ReconnectingChannel(
                    "controller " + controllerId,
                    () -> latest,
                    dialer,
                    failures -> failures == 0 ? 0 : RETRY_MS,
                    new Events());
            channel.open();
        }
        sendWaiting();
    }

    /**
     * Sends a request to the controller.
     *
     * @param timeoutMs how long to retry
     * @param callback runs once on the controller loop; empty after a timeout, when the controller may or may not have
     *     carried out the request
     */
    void send(ControllerCall call, long timeoutMs, Consumer<Optional<ApiMessage>> callback) {
        dialer.loop().assertOnLoop();
        PendingCall pending = new PendingCall(call, callback);
        if (timeoutMs != NO_TIMEOUT) {
            pending.limit = dialer.loop().schedule(timeoutMs, () -> {
                waiting.remove(pending);
                pending.end(Optional.empty());
            });
        }
        send(pending);
    }

    /** Sends no more requests; those that wait are never answered. */
    public void close() {
        dialer.loop().assertOnLoop();
        closed = true;
        waiting.clear();
        disconnect();
    }

    private void disconnect() {
        ReconnectingChannel before = channel;
        channel = null;
        if (before != null) {
            before.close();
        }
    }

    private void send(PendingCall pending) {
        if (pending.ended || closed) {
            return;
        } else if (controllerId == brokerId) {
            ApiMessage request = pending.call.request().apply(pending.call.maxVersion());
            local.answer(request, response -> dialer.loop().run(() -> onAnswer(pending, response)));
        } else if (channel != null && channel.canSend()) {
            send(pending, channel);
        } else {
            waiting.add(pending);
        }
    }

    private void send(PendingCall pending, ReconnectingChannel controller) {
        ControllerCall call = pending.call;
        RpcCallback<ApiMessage> callback = new RpcCallback<>() {
            @Override
            public void onResponse(ApiMessage response, int version) {
                onAnswer(pending, response);
            }

            @Override
            public void onFailure(RpcFailure failure) {
                if (failure.kind() == RpcFailure.Kind.UNSUPPORTED_VERSION && call.ifUnsupported() != null) {
                    pending.end(Optional.of(call.ifUnsupported()));
                    return;
                }
                LOG.debug("retrying {}: {}", call.api().apiName(), failure);
                retryLater(pending);
            }
        };
        controller.send(new Call<>(
                call.api(),
                call.minVersion(),
                call.maxVersion(),
                call.request(),
                ApiMessage.class,
                dialer.options().requestTimeoutMs(),
                true,
                callback));
    }

    private void sendWaiting() {
        for (int count = waiting.size(); count > 0; count--) {
            send(waiting.remove());
        }
    }

    private void onAnswer(PendingCall pending, ApiMessage response) {
        if (NotController.is(response)) {
            retryLater(pending);
        } else {
            pending.end(Optional.of(response));
        }
    }

    private void retryLater(PendingCall pending) {
        dialer.loop().schedule(RETRY_MS, () -> send(pending));
    }

    /** A request that awaits its response. */
    private static final class PendingCall {

        private final ControllerCall call;
        private final Consumer<Optional<ApiMessage>> callback;
        private Loop.Timer limit = () -> {};
        private boolean ended;

        PendingCall(ControllerCall call, Consumer<Optional<ApiMessage>> callback) {
            this.call = call;
            this.callback = callback;
        }

        void end(Optional<ApiMessage> answer) {
            if (!ended) {
                ended = true;
                limit.cancel();
                callback.accept(answer);
            }
        }
    }

    private final class Events implements ReconnectingChannel.Listener {

        @Override
        public void onReady() {
            LOG.info("connected to controller {} at {}", controllerId, address);
            wasReached = true;
            sendWaiting();
        }

        @Override
        public void onCapacity() {
            sendWaiting();
        }

        @Override
        public void onUnreachable(@Nullable Throwable cause) {
            if (cause instanceof ConnectionRefusedException && wasReached) {
                onRefused.accept(controllerId);
            }
        }
    }
}
