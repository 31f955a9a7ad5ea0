package io.moldau.broker.network;

import io.moldau.broker.quota.ClientQuotas;
import io.moldau.broker.quota.ConnectionRates;
import io.moldau.config.Endpoint;
import io.moldau.config.NetworkConfig;
import io.moldau.config.SecurityProtocol;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Gather;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.transport.Acceptor;
import io.moldau.protocol.transport.Admission;
import io.moldau.protocol.transport.ConnectionHandler;
import io.moldau.protocol.transport.ConnectionOptions;
import io.moldau.protocol.transport.Transport;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The broker's listeners and their common limits. One thread at a time starts and unbinds them;
 * connections belong to the transport's loops.
 */
public final class SocketServer {

    private static final Logger LOG = LoggerFactory.getLogger(SocketServer.class);

    /** How often connections are checked for requests that hold memory while others wait for it. */
    private static final long MEMORY_CHECK_MS = 500;

    /** While the connections have all their descriptors, those that are idle this long give way to new ones. */
    private static final long CROWDED_IDLE_MS = 10_000;

    private static final long CROWDED_CHECK_MS = 2_000;

    private final NetworkConfig config;
    private final Transport transport;
    private final List<? extends Loop> loops;
    private final Clock clock;
    private final RequestHandler handler;
    private final ConnectionLimits limits;
    private final DescriptorLimit descriptors;
    private final AtomicBoolean makingRoom = new AtomicBoolean();
    private final ClientQuotas quotas;
    private final ConnectionRates rates;
    private final RequestMemory memory;

    /**
     * For listeners that only brokers use, so that clients cannot delay replication; else the same as {@link #memory}.
     */
    private final RequestMemory brokerMemory;

    private final AtomicBoolean checkingMemory = new AtomicBoolean();
    private final long heapBytes;

    /** Of every listener that was ever open, so that no count falls. */
    private final List<ListenerMetrics> metrics = new CopyOnWriteArrayList<>();

    private final Map<String, Transport.Listener> bound = new ConcurrentHashMap<>();
    private final AtomicLong accepted = new AtomicLong();

    /** The open connections, by their number in the order of acceptance. */
    private final Map<Long, ClientConnection> connections = new ConcurrentHashMap<>();

    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    /** Set when the server closes: how long requests under way may take. */
    private volatile @Nullable Long limitMs;

    /**
     * @param loops those on which {@code transport} puts accepted connections
     * @param heapBytes the broker's heap, from which the request memory is derived if it is not configured
     */
    public SocketServer(
            NetworkConfig config,
            Transport transport,
            List<? extends Loop> loops,
            Clock clock,
            RequestHandler handler,
            long heapBytes) {
        this.config = config;
        this.transport = transport;
        this.clock = clock;
        this.handler = handler;
        this.limits = new ConnectionLimits(config);
        this.descriptors = new DescriptorLimit(clock, limits::open);
        this.quotas = new ClientQuotas(clock, config);
        this.rates = new ConnectionRates(config, quotas);
        this.loops = loops;
        this.heapBytes = heapBytes;
        config.listeners().forEach(endpoint -> measure(endpoint.listener()));
        long memoryBytes = requestMemory(config, heapBytes);
        this.memory = new RequestMemory(memoryBytes, this::checkMemory);
        this.brokerMemory = config.isForBrokersAlone(config.interBrokerListener())
                ? new RequestMemory(Math.max(memoryBytes / 4, config.maxRequestBytes()), this::checkMemory)
                : memory;
    }

    private void measure(String listener) {
        if (metrics.stream().noneMatch(each -> each.listener().equals(listener))) {
            metrics.addAll(IntStream.range(0, loops.size())
                    .mapToObj(loop -> new ListenerMetrics(listener, loop))
                    .toList());
        }
        rates.add(listener);
    }

    /** A quarter of the heap, but at least one request of the largest size. */
    private static long requestMemory(NetworkConfig config, long heapBytes) {
        return config.maxQueuedRequestBytes() > 0
                ? config.maxQueuedRequestBytes()
                : Math.max(heapBytes / 4, config.maxRequestBytes());
    }

    /**
     * Binds every listener; connections are accepted from now on. Blocks: not for loops.
     *
     * @param secured by name, every listener whose protocol is not PLAINTEXT, or that has a principal builder
     * @throws java.io.UncheckedIOException if an address cannot be bound; the others of these listeners are closed again
     */
    public void start(Map<String, ListenerSecurity> secured) {
        start(config.listeners(), secured);
    }

    /** The same for some listeners, also while others are open. */
    public void start(List<Endpoint> listeners, Map<String, ListenerSecurity> secured) {
        try {
            for (Endpoint endpoint : listeners) {
                ListenerSecurity security = endpoint.security() == SecurityProtocol.PLAINTEXT
                        ? secured.getOrDefault(endpoint.listener(), ListenerSecurity.PLAINTEXT)
                        : Objects.requireNonNull(secured.get(endpoint.listener()));
                ConnectionOptions options = new ConnectionOptions(
                        config.maxRequestBytes(),
                        config.sendBufferBytes(),
                        config.receiveBufferBytes(),
                        memoryOf(endpoint.listener()),
                        security.tls());
                measure(endpoint.listener());
                List<Authenticator.Listener> byLoop = byLoop(endpoint.listener(), security, options);
                Transport.Listener listener = transport.listen(
                        endpoint.host(),
                        endpoint.port(),
                        config.listenBacklog(),
                        options,
                        acceptorOf(endpoint.listener(), byLoop));
                bound.put(endpoint.listener(), listener);
                LOG.info("listening on {}", endpoint.resolved(() -> "*", listener.port()));
            }
        } catch (RuntimeException e) {
            unbind(listeners);
            throw e;
        }
        if (limitMs != null) {
            unbind(); // the server has closed meanwhile
        }
    }

    /**
     * Binds an address and releases it, without accepting a connection. Blocks.
     *
     * @throws java.io.UncheckedIOException if it cannot be bound
     */
    public void tryBinding(Endpoint endpoint) {
        transport
                .listen(endpoint.host(), endpoint.port(), 1, ConnectionOptions.defaults(), (peer, loop) -> null)
                .close();
    }

    /** Releases the ports of those of these listeners that are bound; open connections stay. */
    public void unbind(List<Endpoint> listeners) {
        for (Endpoint endpoint : listeners) {
            Transport.Listener listener = bound.remove(endpoint.listener());
            if (listener != null) {
                listener.close();
                LOG.info("no longer listening on {}", endpoint.resolved(() -> "*", endpoint.port()));
            }
        }
    }

    /** Closes each connection of these listeners when its requests are answered, or after {@code waitMs}. Any thread. */
    public void disconnect(List<String> listeners, long waitMs) {
        connections.values().stream()
                .filter(connection -> listeners.contains(connection.metrics().listener()))
                .forEach(connection -> connection.loop().execute(() -> connection.shutDown(waitMs)));
    }

    /** Releases the ports; open connections stay. */
    public void unbind() {
        bound.values().forEach(Transport.Listener::close);
        bound.clear();
    }

    /** Closes the open connections without waiting for their requests; the listeners stay. Any thread may call. */
    public void disconnectAll() {
        connections.values().forEach(connection -> connection.loop().execute(() -> connection.shutDown(0)));
    }

    /** Applies other limits to new connections; open ones stay. Any thread may call. */
    public void limitTo(NetworkConfig changed) {
        limits.configure(changed);
        rates.configure(changed);
    }

    /** Accepts no more than this many connections, whatever the settings allow. Any thread may call. */
    public void holdToDescriptors(int connections) {
        descriptors.holdTo(connections);
    }

    /** The process has run out of descriptors: closes idle connections, and accepts fewer for a time. Any thread. */
    public void onDescriptorShortage() {
        descriptors.onShortage();
        makeRoom();
    }

    private void makeRoom() {
        if (limitMs != null || !makingRoom.compareAndSet(false, true)) {
            return;
        }
        LOG.warn(
                "connections may have {} descriptors: refuses further ones, and closes those that are idle for {} s;"
                        + " raise the limit of open files (ulimit -n)",
                descriptors.share(),
                CROWDED_IDLE_MS / 1000);
        closeIdle();
    }

    /** Repeats until there is room. */
    private void closeIdle() {
        connections
                .values()
                .forEach(connection -> connection.loop().execute(() -> connection.closeIfIdle(CROWDED_IDLE_MS)));
        Loop loop = loops.get(0);
        loop.execute(() -> loop.schedule(CROWDED_CHECK_MS, () -> {
            if (limitMs == null && descriptors.isReached(false)) {
                closeIdle();
            } else {
                makingRoom.set(false);
            }
        }));
    }

    /** Applies the limits that {@link HostLimits} has resolved. Any thread may call. */
    public void limitHosts(Map<String, Integer> byAddress) {
        limits.limitHosts(byAddress);
    }

    /** The quotas of clients, to which the caller must pass the stored settings. */
    public ClientQuotas quotas() {
        return quotas;
    }

    /** The rates of new connections. */
    public ConnectionRates rates() {
        return rates;
    }

    private RequestMemory memoryOf(String listener) {
        return config.isForBrokersAlone(listener) ? brokerMemory : memory;
    }

    /** The port a listener is bound to. */
    public int port(String listener) {
        Transport.Listener found = bound.get(listener);
        if (found == null) {
            throw new IllegalArgumentException("no listener " + listener);
        }
        return found.port();
    }

    /** Describes the open connections, each on its loop; {@code done} runs on {@code replyLoop}. Any thread. */
    public void describeConnections(Loop replyLoop, Consumer<List<ConnectionStatus>> done) {
        Gather.each(
                replyLoop,
                List.copyOf(connections.values()),
                (connection, described) -> connection
                        .loop()
                        .execute(() -> described.accept(connection.details().status(connection))),
                done);
    }

    /** The number of open connections. */
    public int connectionCount() {
        return limits.open();
    }

    /** Bytes of the requests that are being received or handled. */
    public long requestMemoryBytes() {
        return memory == brokerMemory ? memory.usedBytes() : memory.usedBytes() + brokerMemory.usedBytes();
    }

    /** The request memory that is still free, in bytes. */
    public long availableMemoryBytes() {
        return memory == brokerMemory
                ? memory.availableBytes()
                : memory.availableBytes() + brokerMemory.availableBytes();
    }

    /** The number of requests that failed because of a defect of this broker since it started. */
    public long defectCount() {
        return metrics.stream()
                .mapToLong(each -> each.connections().get(ConnectionMetric.DEFECTS))
                .sum();
    }

    /** The metrics of each listener and loop; the list grows when a listener is added. */
    public List<ListenerMetrics> metrics() {
        return metrics;
    }

    /** Listeners and loops share the heap: a quarter for unauthenticated clients, an eighth for unread responses. */
    private List<Authenticator.Listener> byLoop(String listener, ListenerSecurity security, ConnectionOptions options) {
        long shareBytes = heapBytes / 4 / metrics.size();
        int maxFrameBytes = security.limits().maxFrameBytes();
        return metrics.stream()
                .filter(each -> each.listener().equals(listener))
                .map(each -> new Authenticator.Listener(
                        security,
                        options,
                        new UnauthenticatedConnections(clock, shareBytes, maxFrameBytes),
                        new UnreadResponses(shareBytes / 2),
                        new ConnectionLogLimit(clock, listener),
                        each,
                        handler,
                        clock))
                .toList();
    }

    private Acceptor acceptorOf(String listener, List<Authenticator.Listener> byLoop) {
        return new Acceptor() {
            @Override
            public Admission admit(InetSocketAddress peer) {
                if (descriptors.isReached(config.isForBrokersAlone(listener))) {
                    makeRoom();
                    return new Admission(false, 0);
                }
                Admission admission = rates.admit(listener, peer.getAddress());
                if (admission.isAdmitted()) {
                    descriptors.onAdmitted();
                }
                return admission;
            }

            @Override
            public @Nullable ConnectionHandler accept(InetSocketAddress peer, Loop loop) {
                descriptors.onTaken();
                return SocketServer.this.accept(byLoop.get(loops.indexOf(loop)), peer, loop);
            }
        };
    }

    private @Nullable ConnectionHandler accept(Authenticator.Listener shared, InetSocketAddress peer, Loop loop) {
        String listener = shared.metrics().listener();
        if (limitMs != null) {
            return null;
        }
        if (!limits.admit(peer.getAddress(), listener)) {
            logRefusal(shared, peer, "too many connections are open");
            return null;
        }
        if (!shared.unauthenticated().makeRoom(peer.getAddress())) {
            limits.release(peer.getAddress(), listener);
            logRefusal(shared, peer, "too many connections wait for their authentication");
            return null;
        }
        long number = accepted.incrementAndGet();
        shared.metrics().connections().increment(ConnectionMetric.CREATED);
        ClientConnection connection =
                new ClientConnection(loop, peer, shared, config.maxIdleMs(), quotas, gone -> ended(number, gone));
        connections.put(number, connection);
        shutDownIfClosing(connection);
        return connection;
    }

    private static void logRefusal(Authenticator.Listener shared, InetSocketAddress peer, String reason) {
        if (shared.logLimit().admitLine()) {
            LOG.info("refusing a connection of {}: {}", peer, reason);
        }
    }

    private void ended(long number, ClientConnection connection) {
        connections.remove(number);
        connection.metrics().connections().increment(ConnectionMetric.CLOSED);
        limits.release(connection.peer().getAddress(), connection.metrics().listener());
        completeIfClosed();
    }

    /** A connection waits for memory: checks from now on that no request holds memory for too long. */
    private void checkMemory(Loop loop) {
        if (checkingMemory.compareAndSet(false, true)) {
            loop.schedule(MEMORY_CHECK_MS, () -> {
                checkingMemory.set(false);
                connections.values().forEach(connection -> connection.loop().execute(connection::checkMemory));
                if (memory.isShort() || brokerMemory.isShort()) {
                    checkMemory(loop);
                }
            });
        }
    }

    /**
     * Accepts no more connections and takes no more requests. Each connection closes when its requests are answered.
     *
     * @param limitMs when connections close in any case
     * @return completes, on any thread, when the last connection has ended
     */
    public CompletableFuture<Void> close(long limitMs) {
        this.limitMs = limitMs;
        bound.values().forEach(Transport.Listener::close);
        connections.values().forEach(this::shutDownIfClosing);
        completeIfClosed();
        return closed;
    }

    /** Called after a connection is registered and after the server begins to close: whichever is later closes it. */
    private void shutDownIfClosing(ClientConnection connection) {
        Long limit = limitMs;
        if (limit != null) {
            connection.loop().execute(() -> connection.shutDown(limit));
        }
    }

    private void completeIfClosed() {
        if (limitMs != null && connections.isEmpty()) {
            closed.complete(null);
        }
    }
}
