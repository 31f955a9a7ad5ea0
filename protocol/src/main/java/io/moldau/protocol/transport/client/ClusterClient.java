package io.moldau.protocol.transport.client;

import io.moldau.config.ClientConfig;
import io.moldau.config.HostPort;
import io.moldau.config.SecurityProtocol;
import io.moldau.protocol.message.MetadataResponse;
import io.moldau.protocol.metrics.ClientMetrics;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.security.ClientSecurity;
import io.moldau.protocol.transport.ConnectionOptions;
import io.moldau.protocol.transport.Transport;
import io.moldau.protocol.transport.client.ClusterMetadata.Broker;
import io.moldau.protocol.transport.client.RpcFailure.Kind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A client's access to a cluster: finds the brokers through the bootstrap servers, keeps connections to the brokers it
 * calls, and keeps the metadata up to date. On one loop, from construction to {@link #close}; callbacks run there.
 *
 * <p>It does not retry: only the caller knows whether a request may be sent twice, and to which broker. After an error
 * that indicates a new leader, the caller calls {@link #refreshMetadata}.
 */
public final class ClusterClient {

    /** More calls than any caller has in flight at one broker. */
    private static final int MAX_IN_FLIGHT = 128;

    private final Dialer dialer;
    private final Loop loop;
    private final RandomGenerator random;
    private final Backoff reconnect;
    private final long maxIdleMs;
    private final List<BrokerClient> bootstrap = new ArrayList<>();
    private final Map<Integer, BrokerClient> brokers = new HashMap<>();

    /** The second connections, for {@link #sendOnSecondConnection}. */
    private final Map<Integer, BrokerClient> secondConnections = new HashMap<>();

    private final ClientMetrics metrics;
    private final Map<Integer, CallMetrics> nodes = new HashMap<>();
    private final List<Consumer<ClusterMetadata>> listeners = new ArrayList<>();
    private final MetadataRefresh refresh;

    private ClusterMetadata metadata = ClusterMetadata.EMPTY;
    private Consumer<String> onRefused = reason -> {};
    private boolean closed;

    /**
     * A client without TLS and SASL. Opens no connection.
     *
     * @param autoCreateTopics whether a metadata request for an unknown topic may create it
     * @param random used on the loop only, from now on
     */
    public ClusterClient(
            ClientConfig config,
            boolean autoCreateTopics,
            Transport transport,
            Loop loop,
            Clock clock,
            RandomGenerator random) {
        this(
                config,
                autoCreateTopics,
                transport,
                loop,
                clock,
                random,
                new ClientMetrics("admin-client", config.clientId(), clock),
                ClientSecurity.PLAINTEXT);
    }

    /** @param metrics receives the metrics of each broker that this client connects to */
    ClusterClient(
            ClientConfig config,
            boolean autoCreateTopics,
            Transport transport,
            Loop loop,
            Clock clock,
            RandomGenerator random,
            ClientMetrics metrics,
            ClientSecurity security) {
        if (config.securityProtocol() != SecurityProtocol.PLAINTEXT && security.equals(ClientSecurity.PLAINTEXT)) {
            throw new IllegalArgumentException("this client was built without " + config.securityProtocol());
        }
        this.metrics = metrics;
        this.loop = loop;
        this.random = random;
        ConnectionOptions defaults = ConnectionOptions.defaults();
        RpcOptions options = new RpcOptions(
                config.clientId(),
                Math.toIntExact(config.connectionTimeoutMs()),
                config.requestTimeoutMs(),
                MAX_IN_FLIGHT,
                new ConnectionOptions(
                        defaults.maxFrameBytes(),
                        config.sendBufferBytes(),
                        config.receiveBufferBytes(),
                        defaults.budget()),
                security);
        this.dialer = new Dialer(transport, clock, loop, options);
        this.reconnect = new Backoff(config.reconnectBackoffMs(), config.reconnectBackoffMaxMs(), random);
        this.maxIdleMs = config.maxIdleMs();
        dialer.calls().describeAll(metrics.of("metrics"));
        for (HostPort address : config.bootstrapServers()) {
            bootstrap.add(connect(-1 - bootstrap.size(), address));
        }
        this.refresh = new MetadataRefresh(
                loop,
                clock,
                new Backoff(config.retryBackoffMs(), config.retryBackoffMaxMs(), random),
                config.metadataMaxAgeMs(),
                config.requestTimeoutMs(),
                autoCreateTopics,
                this::chooseAny,
                this::update);
    }

    /** @param node the node id in the metrics */
    private BrokerClient connect(int node, HostPort address) {
        CallMetrics calls = nodes.computeIfAbsent(node, any -> {
            CallMetrics added = new CallMetrics(dialer.calls());
            added.describe(metrics.of("node-metrics", "node-id", "node-" + node));
            return added;
        });
        BrokerClient client = new BrokerClient(address, dialer.countedBy(calls), reconnect, maxIdleMs);
        client.onAuthenticationFailure(reason -> onRefused.accept(reason));
        return client;
    }

    /** The metrics of all connections. */
    public CallMetrics calls() {
        return dialer.calls();
    }

    /** The features that all brokers support, from their ApiVersions responses. */
    public ClusterFeatures features() {
        return dialer.features();
    }

    /** The loop of this client. */
    public Loop loop() {
        return loop;
    }

    /** The latest metadata. */
    public ClusterMetadata metadata() {
        return metadata;
    }

    /** Notifies {@code listener} of every newer snapshot, on the loop, until the client is closed. */
    public void onMetadata(Consumer<ClusterMetadata> listener) {
        listeners.add(listener);
    }

    /** Passes the reason for each failed authentication to this one listener, on the loop. The client keeps trying. */
    public void onAuthenticationFailure(Consumer<String> listener) {
        onRefused = listener;
    }

    /** Adds topics to the metadata; requests it at once if one of them is new. */
    public void addTopics(Collection<String> topics) {
        loop.assertOnLoop();
        refresh.addTopics(topics);
    }

    /** Removes topics from further metadata requests. */
    public void removeTopics(Collection<String> topics) {
        loop.assertOnLoop();
        refresh.removeTopics(topics);
    }

    /**
     * Requests newer metadata, because an error shows that the current metadata is outdated. One request serves many
     * calls.
     */
    public void refreshMetadata() {
        loop.assertOnLoop();
        refresh.request();
    }

    /** Sends a call to one broker. */
    public void send(int brokerId, Call<?> call) {
        loop.assertOnLoop();
        BrokerClient broker = brokers.get(brokerId);
        if (broker == null || closed) {
            refuse(call, closed ? "the client is closed" : "broker " + brokerId + " is not known");
        } else {
            broker.send(call);
        }
    }

    /**
     * Sends a call over a second connection: for calls that must not wait for others, or delay others, because the
     * responses on one connection arrive in the order of the requests.
     */
    public void sendOnSecondConnection(int brokerId, Call<?> call) {
        loop.assertOnLoop();
        Broker broker = metadata.brokers().get(brokerId);
        if (broker == null || closed) {
            refuse(call, closed ? "the client is closed" : "broker " + brokerId + " is not known");
        } else {
            secondConnections
                    .computeIfAbsent(brokerId, id -> connect(Integer.MAX_VALUE - id, broker.address()))
                    .send(call);
        }
    }

    /** Sends a call to any broker, preferably one with an open connection. */
    public void sendToAny(Call<?> call) {
        loop.assertOnLoop();
        chooseAny().send(call);
    }

    /** Sends a call to the first bootstrap server, whatever address the metadata has for the broker there. */
    public void sendToFirstBootstrapServer(Call<?> call) {
        loop.assertOnLoop();
        if (closed) {
            refuse(call, "the client is closed");
        } else {
            bootstrap.get(0).send(call);
        }
    }

    /**
     * Sends a call to the controller; if the controller is unknown, the call fails at once and the metadata is
     * refreshed.
     */
    public void sendToController(Call<?> call) {
        loop.assertOnLoop();
        if (!closed && !brokers.containsKey(metadata.controllerId())) {
            refresh.request();
        }
        send(metadata.controllerId(), call);
    }

    private void refuse(Call<?> call, String message) {
        loop.execute(() -> call.fail(new RpcFailure(Kind.NO_BROKER, message)));
    }

    /**
     * Prefers the open connection with the fewest calls, then a broker without a backoff for which the fewest calls
     * wait: one that hangs accepts connections and leaves its calls waiting. If no known broker can be reached, their
     * addresses may have changed, so the bootstrap servers are candidates as well (KIP-1102).
     */
    private BrokerClient chooseAny() {
        List<BrokerClient> candidates = new ArrayList<>(brokers.values());
        if (candidates.stream().allMatch(BrokerClient::isBackingOff)) {
            candidates.addAll(bootstrap);
        }
        BrokerClient ready = candidates.stream()
                .filter(BrokerClient::isReady)
                .min(Comparator.comparingInt(BrokerClient::load))
                .orElse(null);
        if (ready != null) {
            return ready;
        }
        List<BrokerClient> available =
                candidates.stream().filter(client -> !client.isBackingOff()).toList();
        List<BrokerClient> choice = available.isEmpty() ? candidates : available;
        int least = choice.stream().mapToInt(BrokerClient::load).min().orElse(0);
        List<BrokerClient> idle =
                choice.stream().filter(client -> client.load() == least).toList();
        return idle.get(random.nextInt(idle.size()));
    }

    private void update(MetadataResponse answer) {
        metadata = MetadataMerge.merge(metadata, answer);
        for (Broker broker : metadata.brokers().values()) {
            BrokerClient known = brokers.get(broker.id());
            if (known == null || !known.address().equals(broker.address())) {
                brokers.put(broker.id(), connect(broker.id(), broker.address()));
                closeLater(known);
            }
        }
        List<Integer> removed = brokers.keySet().stream()
                .filter(id -> !metadata.brokers().containsKey(id))
                .toList();
        removed.forEach(id -> closeLater(brokers.remove(id)));
        List.copyOf(secondConnections.keySet()).forEach(id -> {
            BrokerClient client = secondConnections.get(id);
            Broker broker = metadata.brokers().get(id);
            if (client != null && (broker == null || !client.address().equals(broker.address()))) {
                closeLater(secondConnections.remove(id));
            }
        });
        // The bootstrap connections are no longer needed when the brokers are known by id.
        if (!brokers.isEmpty()) {
            bootstrap.forEach(BrokerClient::disconnectWhenIdle);
        }
        for (Consumer<ClusterMetadata> listener : List.copyOf(listeners)) {
            listener.accept(metadata);
        }
    }

    /** Deferred, because this may run in a callback of the same connection. */
    private void closeLater(@Nullable BrokerClient client) {
        if (client != null) {
            loop.execute(client::close);
        }
    }

    /** Closes every connection; calls in flight fail. */
    public void close() {
        loop.assertOnLoop();
        if (!closed) {
            closed = true;
            refresh.close();
            brokers.values().forEach(BrokerClient::close);
            secondConnections.values().forEach(BrokerClient::close);
            bootstrap.forEach(BrokerClient::close);
        }
    }
}
