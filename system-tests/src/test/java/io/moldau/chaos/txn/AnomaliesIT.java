package io.moldau.chaos.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.txn.Observed.Item;
import io.moldau.process.BrokerProcess;
import io.moldau.process.ClassPaths;
import io.moldau.process.Cluster;
import io.moldau.process.JavaProcess;
import io.moldau.process.KafkaClients;
import io.moldau.process.Limits;
import io.moldau.process.Log4j;
import io.moldau.protocol.runtime.TestSeed;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Producers of both versions of the transactions' protocol write and read at random while brokers die: none sees an
 * anomaly. More kills with {@code -Dmoldau.failures=20}.
 */
@Tag("chaos")
class AnomaliesIT {

    private static final String TOPIC = "random";
    private static final List<TopicPartition> ALL =
            IntStream.range(0, 3).mapToObj(i -> new TopicPartition(TOPIC, i)).toList();
    private static final int KILLS = Integer.getInteger("moldau.failures", 6);
    private static final long SEED = TestSeed.get();

    /** How many more transactions of each producer make a step. */
    private static final int SOME = 20;

    private final Cluster cluster = Cluster.start("Anomalies", AnomaliesIT::settings, 1, 2, 3);
    private final Path end = cluster.broker(1).directory().resolveSibling("end");
    private final List<JavaProcess> producers = new ArrayList<>();

    private static void settings(BrokerProcess broker) {
        broker.with("transaction.state.log.num.partitions", "3")
                .with("transaction.state.log.replication.factor", "3")
                .with("transaction.state.log.min.isr", "2");
    }

    @AfterEach
    void stop() {
        producers.forEach(JavaProcess::close);
        cluster.close();
    }

    @Test
    void randomTransactionsShowNoAnomaly() throws Exception {
        try (Admin admin = cluster.admin()) {
            admin.createTopics(List.of(
                            new NewTopic(TOPIC, ALL.size(), (short) 3).configs(Map.of("min.insync.replicas", "2"))))
                    .all()
                    .get();
        }
        for (String version : List.of("3.9.2", "4.3.1", "4.3.1")) {
            producers.add(start(version));
        }
        SplittableRandom random = new SplittableRandom(SEED);
        for (int i = 0; i < KILLS; i++) {
            awaitTransactions();
            BrokerProcess broker = cluster.broker(1 + random.nextInt(3));
            broker.kill9();
            awaitTransactions();
            broker.start();
        }
        awaitTransactions();
        Files.createFile(end);
        for (JavaProcess producer : producers) {
            assertThat(producer.awaitExit(Limits.HANG)).as(producer::tail).isZero();
        }
        List<Observed> history = producers.stream()
                .flatMap(producer -> observed(producer).stream())
                .toList();
        List<Item> records = read();
        System.out.printf(
                "AnomaliesIT: %d transactions, %d committed records, %d kills%n",
                history.size(), records.size(), KILLS);
        assertThat(records).as("committed records").isNotEmpty();
        assertThat(Anomalies.in(history, records)).as("seed %d", SEED).isEmpty();
    }

    private JavaProcess start(String version) {
        String name = "p" + producers.size();
        return JavaProcess.start(
                "random " + version,
                end.resolveSibling(name + ".out"),
                List.of("-Xmx256m", Log4j.option(end.resolveSibling("."))),
                ClassPaths.kafkaClients(version),
                List.of(
                        RandomTransactions.class.getName(),
                        name,
                        cluster.bootstrap(),
                        TOPIC,
                        Integer.toString(ALL.size()),
                        Long.toString(SEED + producers.size()),
                        end.toString()));
    }

    /** What a producer has printed; its log is between the lines. */
    private static List<Observed> observed(JavaProcess producer) {
        return producer.output()
                .lines()
                .filter(line -> line.matches("p\\d+/\\d+ .*]"))
                .map(Observed::parse)
                .toList();
    }

    private void awaitTransactions() {
        List<Integer> before =
                producers.stream().map(producer -> observed(producer).size()).toList();
        Awaitility.await("transactions of each producer")
                .atMost(Limits.HANG)
                .until(() -> IntStream.range(0, producers.size())
                        .allMatch(i -> observed(producers.get(i)).size() >= before.get(i) + SOME));
    }

    /** All committed records, each partition in order. */
    private List<Item> read() {
        Map<TopicPartition, Long> ends;
        try (var consumer = consumer("read_uncommitted")) {
            ends = consumer.endOffsets(ALL);
        }
        List<Item> records = new ArrayList<>();
        try (var consumer = consumer("read_committed")) {
            Awaitility.await("the markers of the last transactions")
                    .atMost(Limits.HANG)
                    .until(() -> consumer.endOffsets(ALL).entrySet().stream()
                            .allMatch(each -> each.getValue() >= ends.getOrDefault(each.getKey(), 0L)));
            consumer.assign(ALL);
            consumer.seekToBeginning(ALL);
            while (ends.entrySet().stream().anyMatch(each -> consumer.position(each.getKey()) < each.getValue())) {
                consumer.poll(Duration.ofMillis(200))
                        .forEach(record -> records.add(
                                new Item(record.partition(), record.offset(), record.value(), System.nanoTime())));
            }
        }
        return records;
    }

    private KafkaConsumer<String, String> consumer(String isolation) {
        return KafkaClients.at(cluster.bootstrap())
                .with("isolation.level", isolation)
                .consumer();
    }
}
