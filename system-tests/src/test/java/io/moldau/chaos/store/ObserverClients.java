package io.moldau.chaos.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.api.RequestDispatcher;
import io.moldau.broker.api.control.QuorumSendHandler;
import io.moldau.broker.control.QuorumChannels;
import io.moldau.broker.control.quorum.QuorumLog;
import io.moldau.broker.metadata.FinalizedFeatures;
import io.moldau.broker.network.SocketServer;
import io.moldau.config.BrokerConfig;
import io.moldau.config.HostPort;
import io.moldau.controller.store.raft.Quorum;
import io.moldau.controller.store.raft.QuorumContext;
import io.moldau.controller.store.raft.microraft.MicroRaftConsensus;
import io.moldau.process.Host;
import io.moldau.process.Limits;
import io.moldau.process.Ports;
import io.moldau.protocol.runtime.Alarms;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.runtime.system.NettyLoops;
import io.moldau.protocol.runtime.system.SystemClock;
import io.moldau.protocol.transport.ConnectionOptions;
import io.moldau.protocol.transport.Transport;
import io.moldau.protocol.transport.client.Dialer;
import io.moldau.protocol.transport.client.RpcOptions;
import io.moldau.protocol.transport.netty.NettyTransport;
import io.moldau.sim.disk.SimDisk;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;

/**
 * Clients of the store of a running quorum, in this process: each is an observer with a port of its own, as a broker
 * that does not vote. They share one loop, so their history is in the order of real time.
 */
final class ObserverClients implements AutoCloseable {
    private static final int FIRST_ID = 100;
    private static final int TIMEOUT_MS = 6_000;
    private static final int MAX_IN_FLIGHT = 32;
    private static final int MAX_PAUSE_MS = 100;
    private static final int CHUNK_BYTES = 256 * 1024;
    private static final long HEAP_BYTES = 256L * 1024 * 1024;

    private final Host host;
    private final String voters;
    private final long seed;
    private final Queue<Throwable> faults = new ConcurrentLinkedQueue<>();
    private final NettyLoops loops =
            new NettyLoops(1, 1, NettyLoops.Placement.SHARED, (where, cause) -> faults.add(cause));
    private final Loop loop = loops.controller();
    private final Transport transport = new NettyTransport(loops.networkGroup(), loops.resolver());
    private final StoreHistory history = new StoreHistory();
    private final List<Quorum> observers = new ArrayList<>();
    private final List<StoreClient> clients = new ArrayList<>();

    /** @param host at which the brokers reach this process */
    ObserverClients(int count, Host host, String voters, long seed) {
        this.host = host;
        this.voters = voters;
        this.seed = seed;
        IntStream.range(0, count).forEach(i -> addClient());
    }

    /** Starts one more client. It knows only what the voters have; the copies of the others could hide a loss. */
    void addClient() {
        int id = FIRST_ID + clients.size();
        var address = new HostPort(host.address(), Ports.free());
        BrokerConfig config = BrokerConfig.of(Map.of(
                "broker.id", Integer.toString(id), "listeners", "PLAINTEXT://" + address, "quorum.voters", voters));
        RandomGenerator chance = new SplittableRandom(seed + id);
        Quorum quorum = observer(config, address, chance);
        listen(config, quorum);
        var client = new StoreClient(quorum.store(), loop, chance, history);
        observers.add(quorum);
        clients.add(client);
        loop.execute(() -> {
            quorum.start();
            quorum.store().start(event -> {});
            client.run(MAX_PAUSE_MS);
        });
    }

    /** Waits until each client has committed this many more transactions. */
    void awaitCommits(int count) {
        List<Integer> before = clients.stream().map(StoreClient::acknowledged).toList();
        Awaitility.await("commits of each client")
                .atMost(Limits.HANG)
                .until(() -> !faults.isEmpty()
                        || IntStream.range(0, clients.size())
                                .allMatch(i -> clients.get(i).acknowledged() >= before.get(i) + count));
        assertThat(faults).isEmpty();
    }

    /** Asserts that the history so far is linearizable, and describes it. */
    String checkHistory() {
        return CompletableFuture.supplyAsync(
                        () -> {
                            assertThat(history.violation()).isEmpty();
                            return history.toString();
                        },
                        loop)
                .join();
    }

    /** The id of the broker that leads, as the first client sees it. */
    int leader() {
        return Awaitility.await("a leader")
                .atMost(Limits.HANG)
                .until(() -> observers.get(0).view().leaderId(), id -> id >= 0);
    }

    private Quorum observer(BrokerConfig config, HostPort address, RandomGenerator chance) {
        var options =
                new RpcOptions("moldau-quorum", TIMEOUT_MS, TIMEOUT_MS, MAX_IN_FLIGHT, ConnectionOptions.defaults());
        var network = new QuorumChannels(new Dialer(transport, SystemClock.INSTANCE, loop, options), () -> null);
        var disk = new SimDisk(address.toString(), SystemClock.INSTANCE);
        return new Quorum(
                new QuorumContext(
                        config.brokerId(),
                        address,
                        config.quorum().voters(),
                        TIMEOUT_MS,
                        config.quorum().snapshotEntries(),
                        CHUNK_BYTES,
                        loop,
                        loops.background(),
                        SystemClock.INSTANCE,
                        chance,
                        () -> new QuorumLog(disk),
                        network,
                        () -> null,
                        false,
                        new Alarms(),
                        reason -> faults.add(new AssertionError(reason))),
                MicroRaftConsensus::new,
                0);
    }

    private void listen(BrokerConfig config, Quorum quorum) {
        List<ApiHandler<?>> handlers =
                List.of(new QuorumSendHandler(quorum::receive, loop, config.authorizer(), () -> null, null));
        var dispatcher = new RequestDispatcher(handlers, () -> FinalizedFeatures.UNKNOWN, HEAP_BYTES);
        new SocketServer(config.network(), transport, loops.network(), SystemClock.INSTANCE, dispatcher, HEAP_BYTES)
                .start(config.network().interBroker().stream().toList(), Map.of());
    }

    @Override
    public void close() {
        loops.close();
    }
}
