package io.moldau.broker.replication;

import io.moldau.broker.api.RequestDispatcher;
import io.moldau.broker.api.fetch.FetchHandler;
import io.moldau.broker.api.fetch.FetchSessionCache;
import io.moldau.broker.api.records.ListOffsetsHandler;
import io.moldau.broker.log.Log;
import io.moldau.broker.metadata.FinalizedFeatures;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.network.SocketServer;
import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.PartitionFixture;
import io.moldau.broker.quota.ReplicationQuota;
import io.moldau.config.BrokerConfig;
import io.moldau.config.HostPort;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.security.ClientSecurity;
import io.moldau.sim.network.SimTransport;
import io.moldau.sim.runtime.Timeline;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.pcollections.HashTreePMap;
import org.pcollections.IntTreePMap;

/** Brokers that replicate partitions over an in-memory network; the test is their controller. */
final class TestCluster {

    static final String LISTENER = "PLAINTEXT";
    /** The metadata that a broker needs to serve followers. */
    private static final MetadataImage IMAGE = new MetadataImage(
            -1,
            IntTreePMap.empty(),
            HashTreePMap.empty(),
            HashTreePMap.singleton(PartitionFixture.TOPIC_ID, "topic"),
            true);

    private static final int SESSIONS = 100;
    private static final long HEAP_BYTES = 64 << 20;

    final Timeline scheduler = new Timeline();
    final SimTransport transport = new SimTransport(scheduler);
    private final Map<Integer, PartitionFixture> brokers = new TreeMap<>();

    /** The brokers that refused a follower's connection, one entry for each attempt. */
    final List<Integer> suspects = new ArrayList<>();

    /** The quotas of throttled followers, by broker. */
    final Map<Integer, ReplicationQuota> followerQuotas = new HashMap<>();

    private final Map<Integer, Integer> ports = new HashMap<>();
    private final Map<TopicPartition, Integer> partitionEpochs = new HashMap<>();

    TestCluster(int... ids) {
        for (int id : ids) {
            start(id);
        }
    }

    private void start(int id) {
        BrokerConfig config = BrokerConfig.of(Map.of("broker.id", "" + id, "listeners", "PLAINTEXT://localhost:0"));
        ReplicationQuota followerQuota = new ReplicationQuota(scheduler.clock(), config.throttle());
        followerQuotas.put(id, followerQuota);
        FetcherPorts fetching = new FetcherPorts(
                id,
                () -> id,
                config.replication(),
                this::address,
                transport,
                ClientSecurity.PLAINTEXT,
                scheduler.clock(),
                new SplittableRandom(id),
                followerQuota,
                suspects::add,
                new FetcherMetrics(),
                () -> true);
        PartitionFixture broker = new PartitionFixture(scheduler, id, 1, loop -> new LeaderFetchers(fetching, loop, 0));
        brokers.put(id, broker);
        Loop network = scheduler.loop("network-" + id);
        transport.acceptOn(network);
        FetchSessionCache sessions =
                new FetchSessionCache(List.of(network), SESSIONS, 1 << 20, scheduler.clock(), new SplittableRandom(id));
        SocketServer server = new SocketServer(
                config.network(),
                transport,
                List.of(network),
                scheduler.clock(),
                new RequestDispatcher(
                        List.of(
                                new FetchHandler(
                                        broker.partitions(),
                                        sessions,
                                        () -> IMAGE,
                                        broker.leaderQuota,
                                        config.network(),
                                        scheduler.background(),
                                        scheduler.background()),
                                new ListOffsetsHandler(broker.partitions(), scheduler.background())),
                        () -> FinalizedFeatures.UNKNOWN,
                        HEAP_BYTES),
                HEAP_BYTES);
        server.start(Map.of());
        ports.put(id, server.port(LISTENER));
    }

    private HostPort address(int broker) {
        return new HostPort("localhost", port(broker));
    }

    int port(int broker) {
        return Objects.requireNonNull(ports.get(broker));
    }

    PartitionFixture broker(int id) {
        return Objects.requireNonNull(brokers.get(id));
    }

    /** Breaks all connections to a broker and refuses new ones. The broker's own connections to others stay open. */
    void cutOff(int broker) {
        transport.unplug(port(broker));
    }

    void reconnect(int broker) {
        transport.plug(port(broker));
    }

    /** Sends the partition's leader and ISR to the brokers in {@code receivers}. */
    void sendLeaderAndIsr(
            TopicPartition id, int epoch, int leader, List<Integer> isr, List<Integer> replicas, int... receivers) {
        int version = partitionEpochs.merge(id, 1, Integer::sum);
        for (int broker : receivers) {
            ErrorCode error =
                    broker(broker).follow(id, PartitionFixture.TOPIC_ID, epoch, version, leader, isr, replicas);
            if (error != ErrorCode.NONE) {
                throw new AssertionError(broker + ": " + error);
            }
        }
    }

    /** Accepts the ISR change that a leader has requested. */
    void acceptInSync(int leader) {
        PartitionFixture broker = broker(leader);
        broker.controllerLoop.call(() -> broker.controller.accept(leader));
        scheduler.runReady();
    }

    Partition on(int broker, TopicPartition id) {
        return broker(broker).find(id);
    }

    Log log(int broker, TopicPartition id) {
        return on(broker, id).log();
    }

    long end(int broker, TopicPartition id) {
        return log(broker, id).endOffset();
    }

    /** The bytes of a whole log. */
    ByteBuffer bytes(int broker, TopicPartition id) {
        return broker(broker).contents(id);
    }
}
