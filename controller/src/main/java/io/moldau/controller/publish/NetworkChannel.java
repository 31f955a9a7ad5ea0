package io.moldau.controller.publish;

import io.moldau.config.Endpoint;
import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.controller.publish.BrokerChannel.ProbeResult;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.transport.Connection;
import io.moldau.protocol.transport.ConnectionHandler;
import io.moldau.protocol.transport.ConnectionRefusedException;
import io.moldau.protocol.transport.client.Dialer;
import io.netty.buffer.ByteBuf;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends the controller's requests to other brokers over the network. Lives on the controller's loop. */
public final class NetworkChannel implements BrokerChannel {

    private static final Logger LOG = LoggerFactory.getLogger(NetworkChannel.class);

    private final Dialer dialer;
    private final String listener;
    private final Map<Integer, BrokerConnection> connections = new HashMap<>();
    private final ChannelMetrics metrics = new ChannelMetrics();

    /** The broker epochs of brokers without the listener, so that each is logged once. */
    private final Map<Integer, Long> withoutListener = new HashMap<>();

    /** @param listener the inter-broker listener */
    public NetworkChannel(Dialer dialer, String listener) {
        this.dialer = dialer;
        this.listener = listener;
    }

    /** The metrics of the requests; any thread may ask. */
    public ChannelMetrics metrics() {
        return metrics;
    }

    @Override
    public void connect(Collection<BrokerRegistration> live, Consumer<BrokerRegistration> onRefused) {
        dialer.loop().assertOnLoop();
        Map<Integer, BrokerRegistration> wanted =
                live.stream().collect(Collectors.toMap(BrokerRegistration::id, Function.identity()));
        connections.values().removeIf(connection -> {
            BrokerRegistration now = wanted.get(connection.broker().id());
            boolean gone = now == null || now.epoch() != connection.broker().epoch();
            if (gone) {
                connection.close();
                metrics.close(connection.broker().id());
            }
            return gone;
        });
        for (BrokerRegistration broker : live) {
            BrokerConnection open = connections.get(broker.id());
            if (open != null) {
                if (!open.broker().equals(broker)) {
                    endpoint(broker).ifPresent(endpoint -> open.readdress(broker, endpoint.address()));
                }
            } else {
                endpoint(broker)
                        .map(endpoint -> new BrokerConnection(
                                broker, endpoint.address(), dialer, onRefused, metrics.open(broker.id())))
                        .ifPresent(connection -> connections.put(broker.id(), connection));
            }
        }
    }

    private Optional<Endpoint> endpoint(BrokerRegistration broker) {
        Optional<Endpoint> endpoint = broker.endpoint(listener);
        if (endpoint.isEmpty() && !Objects.equals(withoutListener.put(broker.id(), broker.epoch()), broker.epoch())) {
            LOG.error("broker {} cannot be reached: it has no listener {}", broker.id(), listener);
        }
        return endpoint;
    }

    @Override
    public void send(int brokerId, ApiMessage request, Consumer<ApiMessage> onResponse) {
        BrokerConnection connection = connections.get(brokerId);
        if (connection != null) {
            connection.send(request, onResponse);
        }
    }

    @Override
    public void replace(int brokerId, ApiMessage request, ApiMessage shorter) {
        BrokerConnection connection = connections.get(brokerId);
        if (connection != null) {
            connection.replace(request, shorter);
        }
    }

    @Override
    public void probe(BrokerRegistration broker, Consumer<ProbeResult> onResult) {
        Optional<Endpoint> endpoint = endpoint(broker);
        if (endpoint.isEmpty()) {
            dialer.loop().execute(() -> onResult.accept(ProbeResult.SILENT));
            return;
        }
        dialer.transport()
                .dial(
                        endpoint.get().host(),
                        endpoint.get().port(),
                        dialer.options().dialTimeoutMs(),
                        dialer.loop(),
                        dialer.options().connection(),
                        new Probe(onResult));
    }

    /** Opens a connection and closes it again. */
    private static final class Probe implements ConnectionHandler {

        private final Consumer<ProbeResult> onResult;
        private boolean accepted;

        Probe(Consumer<ProbeResult> onResult) {
            this.onResult = onResult;
        }

        @Override
        public void onOpen(Connection connection) {
            accepted = true;
            connection.close();
        }

        @Override
        public void onFrame(ByteBuf frame) {
            frame.release();
        }

        @Override
        public void onClosed(@Nullable Throwable cause) {
            if (accepted) {
                onResult.accept(ProbeResult.ACCEPTED);
            } else {
                onResult.accept(cause instanceof ConnectionRefusedException ? ProbeResult.REFUSED : ProbeResult.SILENT);
            }
        }
    }
}
