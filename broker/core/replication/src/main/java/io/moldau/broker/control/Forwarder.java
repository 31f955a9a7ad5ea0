package io.moldau.broker.control;

import io.moldau.broker.metadata.MetadataCache;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.config.Endpoint;
import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.transport.client.Call;
import io.moldau.protocol.transport.client.Dialer;
import io.moldau.protocol.transport.client.RpcCallback;
import io.moldau.protocol.transport.client.RpcChannel;
import io.moldau.protocol.transport.client.RpcFailure;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Forwards clients' requests that only the controller can answer, unchanged, and returns its responses: a client may
 * send them to any broker. Each request has a connection of its own, because responses on one connection keep their
 * order and some of these requests take as long as their clients allow. On the controller loop.
 */
public final class Forwarder {

    /**
     * With this many requests in flight, further ones are refused, and their clients find the controller themselves.
     */
    static final int MAX_IN_FLIGHT = 100;

    private static final Logger LOG = LoggerFactory.getLogger(Forwarder.class);

    private final int brokerId;
    private final String listener;
    private final Dialer dialer;
    private final MetadataCache metadata;
    private int inFlight;

    /** Receives the outcome of a request: exactly one call, on the controller loop. */
    public interface Listener {

        /** The controller has answered. */
        void onAnswer(ApiMessage response);

        /** The request was not sent. */
        void onUnsent();

        /** The connection ended before the response: the controller may or may not have carried out the request. */
        void onLost();
    }

    /** @param listener the inter-broker listener */
    public Forwarder(int brokerId, String listener, Dialer dialer, MetadataCache metadata) {
        this.brokerId = brokerId;
        this.listener = listener;
        this.dialer = dialer;
        this.metadata = metadata;
    }

    /** Whether, according to the metadata, another broker is the controller. Any thread. */
    public boolean isElsewhere() {
        return metadata.image().controllerId() != brokerId;
    }

    /**
     * Forwards a request, and tries the next controller if the known one has been replaced.
     *
     * @param version the version that the client used, which the controller must support too
     * @param timeoutMs how long to look for a controller; its response may take longer
     * @return gives the request up, on any thread: it is not sent again, and the controller sees its connection end
     */
    public Runnable forward(ApiMessage request, int version, int timeoutMs, Listener listener) {
        ForwardedRequest forwarded =
                new ForwardedRequest(request, version, dialer.clock().monotonicMs() + timeoutMs, listener);
        dialer.loop().run(() -> {
            if (++inFlight > MAX_IN_FLIGHT) {
                forwarded.end(listener::onUnsent);
            } else {
                forwarded.begin();
            }
        });
        return () -> dialer.loop().execute(forwarded::cancel);
    }

    private Optional<Endpoint> controller() {
        MetadataImage image = metadata.image();
        BrokerRegistration controller = image.brokers().get(image.controllerId());
        return controller == null ? Optional.empty() : controller.endpoint(listener);
    }

    /** One request that is being forwarded. */
    private final class ForwardedRequest implements RpcChannel.Listener, RpcCallback<ApiMessage> {

        private final ApiMessage request;
        private final int version;
        private final long deadlineMs;
        private final Listener listener;
        private @Nullable RpcChannel channel;
        private boolean sent;
        private boolean ended;

        ForwardedRequest(ApiMessage request, int version, long deadlineMs, Listener listener) {
            this.request = request;
            this.version = version;
            this.deadlineMs = deadlineMs;
            this.listener = listener;
        }

        void cancel() {
            end(listener::onLost);
            if (channel != null) {
                channel.close();
            }
        }

        void begin() {
            if (ended) {
                return;
            }
            sent = false;
            Optional<Endpoint> controller = controller();
            if (controller.isEmpty()) {
                beginLater();
            } else {
                channel = RpcChannel.open(dialer, controller.get().address(), this);
            }
        }

        private void beginLater() {
            if (dialer.clock().monotonicMs() < deadlineMs) {
                dialer.loop().schedule(ControllerChannel.RETRY_MS, this::begin);
            } else {
                end(listener::onUnsent);
            }
        }

        private void end(Runnable outcome) {
            if (!ended) {
                ended = true;
                inFlight--;
                outcome.run();
            }
        }

        @Override
        public void onReady() {
            if (channel != null) {
                sent = true;
                channel.send(Call.of(request, ApiMessage.class, dialer.options().requestTimeoutMs(), this)
                        .withVersions(version, version));
            }
        }

        @Override
        public void onResponse(ApiMessage response, int answeredVersion) {
            if (NotController.is(response) && dialer.clock().monotonicMs() < deadlineMs) {
                sent = false;
            } else {
                end(() -> listener.onAnswer(response));
            }
            if (channel != null) {
                channel.close();
            }
        }

        @Override
        public void onFailure(RpcFailure failure) {
            LOG.debug("cannot forward {}: {}", request.apiKey().apiName(), failure);
            if (failure.retriable()) {
                end(listener::onLost);
            } else {
                end(listener::onUnsent);
            }
            if (channel != null) {
                channel.close();
            }
        }

        @Override
        public void onEnd(@Nullable Throwable cause) {
            channel = null;
            if (!ended && !sent) {
                beginLater();
            }
        }
    }
}
