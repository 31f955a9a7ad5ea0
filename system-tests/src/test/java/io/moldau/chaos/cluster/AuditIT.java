package io.moldau.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.process.Cluster;
import io.moldau.process.KafkaClients;
import io.moldau.process.KafkaDumpLog;
import io.moldau.process.Limits;
import io.moldau.process.MoldauCommand;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** A flipped bit, a short segment and a missing file are found and repaired, and Kafka's consumer gets every record. */
@Tag("chaos")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class AuditIT {
    private static final List<Integer> REPLICAS = List.of(1, 2, 3);
    private static final int RECORDS = Integer.getInteger("moldau.records", 12_000);
    private static final int RECORD_BYTES = 1_000;

    private final Cluster cluster = Cluster.start("Audit", broker -> {}, 1, 2);

    private final ClusterView view = new ClusterView("AuditIT", cluster);

    /** What happens to the file of a sealed segment. */
    enum Harm {
        FLIPPED,
        SHORT,
        MISSING;

        void apply(Path segment) throws IOException {
            try (var file = new RandomAccessFile(segment.toFile(), "rw")) {
                // Inside of a value: half of the length is often the start of a batch.
                long middle = (file.length() + RECORD_BYTES) / 2;
                switch (this) {
                    case FLIPPED -> {
                        file.seek(middle);
                        int original = file.read();
                        file.seek(middle);
                        file.write(original ^ 1);
                    }
                    case SHORT -> file.setLength(middle);
                    case MISSING -> Files.delete(segment);
                }
            }
        }
    }

    @BeforeAll
    void addBrokerThatVerifiesReads() {
        cluster.add(cluster.broker(1).kind(), 3, broker -> broker.with("moldau.audit.verify.reads", "true"));
    }

    @AfterAll
    void stop() {
        view.close();
        cluster.close();
    }

    @Test
    void theCommandRepairsLeadersAndFollowers() throws Exception {
        TopicPartition partition = write("audited", REPLICAS);
        assertThat(audit(0, partition.topic())).doesNotContain("RESULT");
        for (int broker : List.of(1, 2)) {
            for (Harm harm : Harm.values()) {
                harm.apply(files(broker, partition, ".log").get(1));
                assertThat(audit(0, partition.topic()))
                        .containsPattern("(?m)^" + broker + " +audited-0 .* repaired .*fetched from broker");
                ReplicaLogs.awaitEqual(cluster, partition, REPLICAS);
            }
        }
        assertThat(read(partition)).isEqualTo(RECORDS);
        KafkaDumpLog.read(
                cluster.broker(1).directory(),
                "repaired",
                List.of(
                        files(1, partition, ".log").get(1),
                        files(1, partition, ".index").get(1),
                        files(1, partition, ".timeindex").get(1)));
    }

    @Test
    void aConsumerWaitsForTheRepairOfWhatItMeets() throws Exception {
        TopicPartition cut = write("cut", REPLICAS);
        Harm.SHORT.apply(files(1, cut, ".log").get(1));
        assertThat(read(cut)).isEqualTo(RECORDS);
        TopicPartition flipped = write("flipped", List.of(3, 1, 2));
        Harm.FLIPPED.apply(files(3, flipped, ".log").get(1));
        assertThat(read(flipped)).isEqualTo(RECORDS);
    }

    @Test
    void aStartFindsShortAndMissingFiles() throws Exception {
        TopicPartition partition = write("restarted", List.of(2, 1, 3));
        cluster.broker(2).stop();
        Harm.SHORT.apply(files(2, partition, ".log").get(2));
        Harm.MISSING.apply(files(2, partition, ".log").get(0));
        cluster.broker(2).start();
        ReplicaLogs.awaitEqual(cluster, partition, REPLICAS);
        view.awaitInSync(partition.topic(), 3);
        view.electPreferred(Set.of(partition));
        view.awaitState(partition, 2, Set.copyOf(REPLICAS));
        assertThat(read(partition)).isEqualTo(RECORDS);
    }

    @Test
    void withoutAHealthyCopyConsumersFailUntilTheLossIsAccepted() throws Exception {
        TopicPartition partition = write("single", List.of(1));
        Harm.FLIPPED.apply(files(1, partition, ".log").get(1));
        assertThat(audit(1, partition.topic())).contains("no healthy copy", "there is no other replica");
        assertThatThrownBy(() -> read(partition)).hasMessageContaining("corrupt message");
        Matcher lost = Pattern.compile("offsets (\\d+) to (\\d+) are lost")
                .matcher(audit(0, partition.topic(), "--accept-loss"));
        assertThat(lost.find()).isTrue();
        assertThat(read(partition))
                .isEqualTo(RECORDS - (Integer.parseInt(lost.group(2)) + 1 - Integer.parseInt(lost.group(1))));
    }

    private String audit(int status, String... arguments) {
        long startNs = System.nanoTime();
        String output = MoldauCommand.run(
                cluster.bootstrap(),
                status,
                Stream.concat(Stream.of("log", "audit"), Stream.of(arguments)).toArray(String[]::new));
        System.out.println("AuditIT, after "
                + Duration.ofNanos(System.nanoTime() - startNs).toMillis() + " ms:\n" + output);
        return output;
    }

    private List<Path> files(int broker, TopicPartition partition, String suffix) throws IOException {
        return List.copyOf(ReplicaLogs.files(cluster, broker, partition, "*" + suffix));
    }

    private static String value(long offset) {
        return "x".repeat(RECORD_BYTES) + offset;
    }

    /** Creates a topic with four sealed segments. */
    private TopicPartition write(String topic, List<Integer> replicas) throws Exception {
        TopicPartition partition = view.create(
                topic,
                replicas,
                Map.of("segment.bytes", Integer.toString(RECORDS / 4 * RECORD_BYTES), "min.insync.replicas", "1"));
        try (var producer = KafkaClients.at(cluster.bootstrap()).producer()) {
            producer.send(new ProducerRecord<>(topic, value(0))).get();
            for (int i = 1; i < RECORDS; i++) {
                var unused = producer.send(new ProducerRecord<>(topic, value(i)));
            }
        }
        ReplicaLogs.awaitEqual(cluster, partition, replicas);
        return partition;
    }

    /** Counts the records and checks their values. The consumer ignores checksums, so only the broker protects it. */
    private int read(TopicPartition partition) {
        try (var consumer =
                KafkaClients.at(cluster.bootstrap()).with("check.crcs", "false").consumer()) {
            consumer.assign(List.of(partition));
            consumer.seek(partition, 0);
            Instant deadline = Instant.now().plus(Limits.HANG);
            int count = 0;
            while (consumer.position(partition) < RECORDS && Instant.now().isBefore(deadline)) {
                for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(100))) {
                    assertThat(record.value()).isEqualTo(value(record.offset()));
                    count++;
                }
            }
            return count;
        }
    }
}
