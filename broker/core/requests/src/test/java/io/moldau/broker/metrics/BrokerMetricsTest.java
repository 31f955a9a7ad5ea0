package io.moldau.broker.metrics;

import static io.moldau.broker.partition.PartitionFixture.BROKER;
import static io.moldau.broker.partition.PartitionFixture.ONE;
import static io.moldau.broker.partition.PartitionFixture.TOPIC_ID;
import static io.moldau.broker.partition.PartitionFixture.ZERO;
import static org.assertj.core.api.Assertions.assertThat;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.Meter;
import com.codahale.metrics.Metric;
import io.moldau.broker.coordinator.Coordinators;
import io.moldau.broker.coordinator.group.FakeSurroundings;
import io.moldau.broker.coordinator.group.GroupCoordinatorKind;
import io.moldau.broker.coordinator.group.GroupShard;
import io.moldau.broker.log.Batches;
import io.moldau.broker.partition.PartitionFixture;
import io.moldau.broker.partition.PartitionShard;
import io.moldau.broker.quota.ReplicationQuota;
import io.moldau.broker.replication.FetcherMetrics;
import io.moldau.broker.replication.FetcherPorts;
import io.moldau.broker.replication.LeaderFetchers;
import io.moldau.broker.snapshot.BrokerSnapshot;
import io.moldau.broker.snapshot.Snapshots;
import io.moldau.config.BrokerConfig;
import io.moldau.config.Endpoint;
import io.moldau.config.HostPort;
import io.moldau.config.SecurityProtocol;
import io.moldau.controller.active.ControllerMetrics;
import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.controller.cluster.ClusterImage;
import io.moldau.controller.publish.NetworkChannel;
import io.moldau.controller.store.raft.QuorumView;
import io.moldau.protocol.message.UpdateMetadataRequest;
import io.moldau.protocol.security.ClientSecurity;
import io.moldau.protocol.transport.ConnectionOptions;
import io.moldau.protocol.transport.client.Dialer;
import io.moldau.protocol.transport.client.RpcOptions;
import io.moldau.sim.network.SimTransport;
import io.moldau.sim.runtime.Timeline;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class BrokerMetricsTest {

    private static final int OTHER = 2;
    private static final BrokerConfig CONFIG = BrokerConfig.of(Map.of("listeners", "PLAINTEXT://localhost:0"));

    private Optional<ClusterImage> cluster = Optional.empty();
    private final Map<Integer, HostPort> addresses = new HashMap<>(Map.of(OTHER, new HostPort("host", 9092)));
    private final FetcherMetrics fetching = new FetcherMetrics();
    private final Timeline scheduler = new Timeline();
    private final FetcherPorts fetcherPorts = new FetcherPorts(
            BROKER,
            () -> 1,
            CONFIG.replication(),
            addresses::get,
            new SimTransport(scheduler),
            ClientSecurity.PLAINTEXT,
            scheduler.clock(),
            new SplittableRandom(1),
            new ReplicationQuota(scheduler.clock(), CONFIG.throttle()),
            suspect -> {},
            fetching,
            () -> true);
    private final PartitionFixture fixture =
            new PartitionFixture(scheduler, BROKER, 2, loop -> new LeaderFetchers(fetcherPorts, loop, 0));
    private final GroupCoordinatorKind groupKind = new GroupCoordinatorKind(
            CONFIG.groups(), new FakeSurroundings().ports(), fixture.scheduler.clock(), () -> new SplittableRandom(1));
    private final Coordinators<GroupShard> groups = new Coordinators<>(
            groupKind,
            CONFIG.coordinator(),
            fixture.partitions().shards().stream().map(PartitionShard::loop).toList(),
            fixture.scheduler.clock());
    private final Snapshots snapshots = new Snapshots(
            fixture.partitions(),
            fixture.store(),
            groups,
            List.of(groups),
            () -> cluster,
            fixture.controllerLoop,
            fixture.scheduler.clock());

    private final NetworkChannel channel = new NetworkChannel(
            new Dialer(
                    new SimTransport(scheduler),
                    scheduler.clock(),
                    fixture.controllerLoop,
                    new RpcOptions("1", 1_000, 1_000, 1, ConnectionOptions.defaults())),
            "PLAINTEXT");

    private final MetricTable metrics = new MetricTable(scheduler.clock(), this::snapshot);

    @BeforeEach
    void addMetrics() {
        metrics.onTick(new TopicMetrics(fixture.partitions().metrics(), metrics)::update);
        ReplicaMetrics.addTo(metrics, fixture.partitions().metrics());
        FollowerMetrics.addTo(metrics, fetching, addresses::get);
        metrics.onTick(new ClusterMetrics(new ControllerMetrics(), channel.metrics(), metrics)::update);
    }

    private BrokerSnapshot snapshot() {
        CompletableFuture<BrokerSnapshot> taken = snapshots.latest();
        fixture.scheduler.runReady();
        return taken.join();
    }

    private void tick() {
        fixture.scheduler.clock().advance(MetricTable.TICK_SECONDS * 1_000L);
        metrics.tick();
    }

    private Metric find(String name) {
        return metrics.all().stream()
                .filter(each -> each.name().bean().equals(name))
                .findFirst()
                .orElseThrow(() -> new AssertionError(name))
                .metric();
    }

    private List<String> names() {
        return metrics.all().stream().map(each -> each.name().bean()).toList();
    }

    private Object gauge(String name) {
        return ((Gauge<?>) find(name)).getValue();
    }

    private Meter meter(String name) {
        return (Meter) find(name);
    }

    private void append(int records) {
        assertThat(fixture.append(
                        ZERO, Batches.of(records, fixture.scheduler.clock().wallMs()), 1, 1_000))
                .hasSize(1);
    }

    @Test
    void sumsUpTheReplicasOfAllLoops() {
        fixture.lead(ZERO);
        fixture.follow(ONE, TOPIC_ID, 0, BROKER, List.of(BROKER), List.of(BROKER, OTHER));
        assertThat(gauge("kafka.server:type=ReplicaManager,name=PartitionCount"))
                .isEqualTo(2);
        assertThat(gauge("kafka.server:type=ReplicaManager,name=LeaderCount")).isEqualTo(2);
        assertThat(gauge("kafka.server:type=ReplicaManager,name=UnderReplicatedPartitions"))
                .isEqualTo(1);
        assertThat(gauge("kafka.server:type=ReplicaManager,name=UnderMinIsrPartitionCount"))
                .isEqualTo(0);
        assertThat(gauge("kafka.server:type=ReplicaManager,name=AtMinIsrPartitionCount"))
                .isEqualTo(2);
    }

    @Test
    void hasTheMetricsOfAReplicaAsLongAsTheReplicaIsHere() {
        String size = "kafka.log:type=Log,name=Size,topic=topic,partition=0";
        String underReplicated = "kafka.cluster:type=Partition,name=UnderReplicated,topic=topic,partition=0";
        fixture.lead(ZERO);
        append(3);
        tick();
        assertThat(gauge(size)).isEqualTo(fixture.find(ZERO).log().sizeInBytes());
        assertThat(gauge(underReplicated)).isEqualTo(0);
        fixture.stop(ZERO, -2, true);
        tick();
        assertThat(names()).doesNotContain(size, underReplicated);
        assertThat(metrics.all())
                .extracting(each -> each.name().bean())
                .containsExactlyElementsOf(metrics.registry().getNames());
    }

    @Test
    void countsByTopicFromTheFirstRecordOnAndInTotalForEver() {
        String ofTopic = "kafka.server:type=BrokerTopicMetrics,name=MessagesInPerSec,topic=topic";
        String total = "kafka.server:type=BrokerTopicMetrics,name=MessagesInPerSec";
        fixture.lead(ZERO);
        tick();
        assertThat(names()).contains(total).doesNotContain(ofTopic);
        append(3);
        tick();
        assertThat(meter(ofTopic).getCount()).isEqualTo(3);
        fixture.stop(ZERO, -2, true);
        tick();
        assertThat(names()).doesNotContain(ofTopic);
        assertThat(meter(total).getCount()).isEqualTo(3);
    }

    @Test
    void showsTheRateOfATopicThatIsNewSinceTheLastTick() {
        fixture.lead(ZERO);
        append(10);
        tick();
        assertThat(meter("kafka.server:type=BrokerTopicMetrics,name=MessagesInPerSec,topic=topic")
                        .getOneMinuteRate())
                .isEqualTo(10.0 / MetricTable.TICK_SECONDS);
    }

    @Test
    void hasTheMetricsOfAFollowerAndItsLeaderAsLongAsItFollows() {
        String lag = "kafka.server:type=FetcherLagMetrics,name=ConsumerLag,clientId=ReplicaFetcherThread-0-2,"
                + "topic=topic,partition=0";
        String requests = "kafka.server:type=FetcherStats,name=RequestsPerSec,clientId=ReplicaFetcherThread-0-2,"
                + "brokerHost=host,brokerPort=9092";
        fixture.follow(ZERO, TOPIC_ID, 0, OTHER, List.of(OTHER), List.of(BROKER, OTHER));
        tick();
        assertThat(gauge(lag)).isEqualTo(0L);
        assertThat(meter(requests).getCount()).isZero();

        addresses.put(OTHER, new HostPort("host", 9093));
        tick();
        assertThat(names()).contains(requests.replace("9092", "9093")).doesNotContain(requests);

        fixture.follow(ZERO, TOPIC_ID, 1, BROKER, List.of(BROKER), List.of(BROKER, OTHER));
        tick();
        assertThat(names()).noneMatch(name -> name.contains("FetcherLagMetrics") || name.contains("FetcherStats"));
    }

    @Test
    void describesTheQuorumByTheNamesOfKRaft() {
        ServerMetrics.ofQuorum(() -> new QuorumView("follower", 2, 7, 40, 3, 1, 1), metrics);

        assertThat(gauge("kafka.server:type=raft-metrics"))
                .isEqualTo(Map.of(
                        "current-state",
                        "follower",
                        "current-leader",
                        2.0,
                        "current-epoch",
                        7.0,
                        "high-watermark",
                        40.0,
                        "number-of-voters",
                        3.0,
                        "number-of-offline-voters",
                        1.0));
    }

    @Test
    void hasTheMetricsOfRequestsToABrokerAsLongAsTheControllerIsConnected() {
        String queue = "kafka.controller:type=ControllerChannelManager,name=QueueSize,broker-id=2";
        String times = "kafka.controller:type=ControllerChannelManager,name=RequestRateAndQueueTimeMs,broker-id=2";
        BrokerRegistration other = new BrokerRegistration(
                OTHER, 1, List.of(new Endpoint("PLAINTEXT", SecurityProtocol.PLAINTEXT, "host", 9092)), null);
        fixture.controllerLoop.call(() -> channel.connect(List.of(other), refused -> {}));
        fixture.controllerLoop.call(
                () -> channel.send(OTHER, UpdateMetadataRequest.builder().build(), response -> {}));
        tick();
        assertThat(gauge(queue)).isEqualTo(1);
        assertThat(gauge("kafka.controller:type=ControllerChannelManager,name=TotalQueueSize"))
                .isEqualTo(1);
        assertThat(names()).contains(times);

        fixture.controllerLoop.call(() -> channel.connect(List.of(), refused -> {}));
        tick();
        assertThat(names()).doesNotContain(queue, times);
    }
}
