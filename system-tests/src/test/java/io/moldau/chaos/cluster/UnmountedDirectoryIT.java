package io.moldau.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.traffic.Traffic;
import io.moldau.process.BrokerProcess;
import io.moldau.process.Cluster;
import io.moldau.process.KafkaClients;
import io.moldau.protocol.runtime.TestSeed;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The volume of one log directory disappears under load, and is not mounted when the broker starts again: its
 * partitions move to other brokers or wait for the volume, and no acknowledged record is lost.
 */
@Tag("chaos")
class UnmountedDirectoryIT {

    private static final long SEED = TestSeed.get();
    private static final int RECORDS_PER_SECOND = 500;

    private final Cluster cluster = Cluster.start(
            "UnmountedDirectory",
            broker -> broker.with("log.dirs", volume(broker, "a") + "," + volume(broker, "b"))
                    .with("log.segment.bytes", "100000"),
            1,
            2,
            3);
    private final ClusterView view = new ClusterView("UnmountedDirectoryIT", cluster);

    @AfterEach
    void stop() {
        view.close();
        cluster.close();
    }

    private static Path volume(BrokerProcess broker, String name) {
        return broker.directory().resolve(name);
    }

    @Test
    void whatOnlyTheVolumeHasWaitsForIt() throws Exception {
        BrokerProcess broker = cluster.broker(1);
        Path volume = volume(broker, "b");
        Path elsewhere = broker.directory().resolve("unmounted");
        view.admin()
                .createTopics(List.of(
                        new NewTopic("copied", 4, (short) 3).configs(Map.of("min.insync.replicas", "2")),
                        new NewTopic("single", Map.of(0, List.of(1), 1, List.of(1)))))
                .all()
                .get();
        ClusterView.await(
                "the log of single-0",
                () -> Files.exists(volume.resolve("single-0"))
                        || Files.exists(volume(broker, "a").resolve("single-0")));
        TopicPartition single = new TopicPartition("single", Files.exists(volume.resolve("single-0")) ? 0 : 1);
        write(single);
        Traffic traffic = Traffic.on("copied", 4, cluster.bootstrap(), RECORDS_PER_SECOND, SEED);
        traffic.awaitProgress();

        Files.move(volume, elsewhere);
        ClusterView.await(
                "other leaders",
                () -> view.describe("copied").partitions().stream()
                        .anyMatch(partition -> partition.isr().size() == 2));
        traffic.awaitProgress();

        broker.stop();
        Files.createDirectories(volume);
        broker.start();
        view.awaitInSync("copied", 3);
        ClusterView.await(single + " without a leader", () -> {
            var leader = view.describe(single).leader();
            return leader == null || leader.isEmpty();
        });
        assertThat(cluster.grep("mount its volume")).isNotEmpty();

        broker.stop();
        Files.move(volume, broker.directory().resolve("mountpoint"));
        Files.move(elsewhere, volume);
        broker.start();
        view.awaitInSync("copied", 3);
        ClusterView.await(single + " with a leader", () -> view.leaderEpoch(single) >= 0);
        assertThat(write(single)).isEqualTo(1);
        System.out.println("UnmountedDirectoryIT: " + traffic.finish(cluster.bootstrap()));
    }

    /** Writes one record and returns its offset. */
    private long write(TopicPartition partition) throws Exception {
        try (var producer =
                KafkaClients.at(cluster.bootstrap()).with("acks", "all").producer()) {
            return producer.send(new ProducerRecord<>(partition.topic(), partition.partition(), null, "value"))
                    .get()
                    .offset();
        }
    }
}
