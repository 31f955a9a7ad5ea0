package io.moldau.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.process.BrokerProcess;
import io.moldau.process.Cluster;
import io.moldau.process.KafkaClients;
import io.moldau.process.Limits;
import io.moldau.process.MoldauCommand;
import io.moldau.process.Ports;
import io.moldau.process.ZooKeeperView;
import java.io.File;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Test;

/** {@code moldau cluster health} and {@code moldau doctor} on a cluster that is healthy at first. */
class DoctorIT {

    @Test
    void faultsAreNamedAndAHealthyClusterHasNone() throws Exception {
        try (Cluster cluster = Cluster.start("DoctorIT", DoctorIT::configure, 1, 2, 3);
                Admin admin = cluster.admin()) {
            create(admin, "orders", 3, Map.of());
            String zooKeeper = cluster.zooKeeper().connect();

            await(() -> assertThat(run(cluster, 0, "cluster", "health", "--exit-when-healthy"))
                    .contains("The cluster is healthy: 3 brokers, 1 partitions, controller "));
            await(() -> assertNoFindings(cluster));

            create(admin, "loose", 3, Map.of("min.insync.replicas", "1"));
            cluster.broker(3).stop();
            Awaitility.await()
                    .atMost(Limits.HANG)
                    .until(() -> admin.describeCluster().nodes().get().size() == 2);
            create(admin, "single", 1, Map.of("leader.replication.throttled.replicas", "*"));
            create(admin, "strict", 2, Map.of("min.insync.replicas", "2"));
            new ZooKeeperView(cluster.zooKeeper()).createStrayPartition(new TopicPartition("orders", 0), 7);
            create(
                    admin,
                    "late",
                    2,
                    Map.of(
                            "unclean.leader.election.enable",
                            "true",
                            "message.timestamp.after.max.ms",
                            Long.toString(Long.MAX_VALUE)));

            set(admin, ConfigResource.Type.BROKER, "2", "num.io.threads", "4");
            produce(cluster, "late", Instant.now().plus(Duration.ofDays(2)));
            await(() -> assertThat(run(cluster, 1, "cluster", "health"))
                    .contains("orders-0: broker 3 is not in the ISR, it is down", "what to do: start broker 3"));

            String inner = "INTERNAL://127.0.0.1:" + Ports.free();
            cluster.broker(3)
                    .with("listeners", "PLAINTEXT://" + cluster.broker(3).bootstrap() + "," + inner)
                    .with("advertised.listeners", "PLAINTEXT://127.0.0.1:1," + inner)
                    .start();
            await(() -> assertThat(run(cluster, 1, "doctor", "--zookeeper", zooKeeper))
                    .contains("broker 3 advertises 127.0.0.1:1, where no process listens")
                    .contains("single: one replica only")
                    .contains("strict: min.insync.replicas needs every replica")
                    .contains("loose: min.insync.replicas=1")
                    .contains("brokers have different settings: num.io.threads is 4 on 2 and 8 on 1")
                    .contains("orders-7")
                    .contains("late: unclean.leader.election.enable=true")
                    .contains("late-0: records with timestamps in the future")
                    .contains("no partition is moving: leader.replication.throttled.replicas=* (--topic single)"));
        }
    }

    /** The brokers share the disk of this machine, which the doctor rightly reports if it is almost full. */
    private static void assertNoFindings(Cluster cluster) {
        File disk = cluster.broker(1).data().toFile();
        String zooKeeper = cluster.zooKeeper().connect();
        if (disk.getUsableSpace() < disk.getTotalSpace() / 10) {
            assertThat(run(cluster, 1, "doctor", "--zookeeper", zooKeeper).lines())
                    .anyMatch(line -> line.startsWith("3 findings in 3 brokers, 1 partitions"))
                    .filteredOn(line -> line.contains("of the disk are free"))
                    .hasSize(3);
        } else {
            assertThat(run(cluster, 0, "doctor", "--zookeeper", zooKeeper))
                    .startsWith("Nothing is wrong with 3 brokers, 1 partitions");
        }
    }

    /** The brokers talk to each other at addresses of their own: those for clients can be wrong. */
    private static void configure(BrokerProcess broker) {
        broker.with("listeners", "PLAINTEXT://" + broker.bootstrap() + ",INTERNAL://127.0.0.1:" + Ports.free())
                .with("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,INTERNAL:PLAINTEXT")
                .with("inter.broker.listener.name", "INTERNAL")
                .with("default.replication.factor", "3")
                .with("offsets.topic.replication.factor", "3")
                .with("transaction.state.log.replication.factor", "3")
                .with("log.message.timestamp.after.max.ms", "3600000")
                .with("min.insync.replicas", "2");
    }

    private static void create(Admin admin, String topic, int replicas, Map<String, String> config) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, 1, (short) replicas).configs(config)))
                .all()
                .get();
    }

    private static void set(Admin admin, ConfigResource.Type type, String name, String key, String value)
            throws Exception {
        AlterConfigOp change = new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(type, name), List.of(change)))
                .all()
                .get();
    }

    private static void produce(Cluster cluster, String topic, Instant time) throws Exception {
        try (var producer = KafkaClients.at(cluster.bootstrap()).producer()) {
            producer.send(new ProducerRecord<>(topic, 0, time.toEpochMilli(), null, "x"))
                    .get();
        }
    }

    /** Brokers learn of a change one after the other, and the commands rightly report a broker that stalls. */
    private static void await(ThrowingRunnable report) {
        Awaitility.await().atMost(Limits.HANG).untilAsserted(report);
    }

    private static String run(Cluster cluster, int status, String... command) {
        return MoldauCommand.run(cluster.bootstrap(), status, command);
    }
}
