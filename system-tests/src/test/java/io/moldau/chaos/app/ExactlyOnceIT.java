package io.moldau.chaos.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.process.BrokerKind;
import io.moldau.process.BrokerProcess;
import io.moldau.process.Cluster;
import io.moldau.process.KafkaClients;
import io.moldau.process.Limits;
import io.moldau.process.ZooKeeperView;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A word count on Kafka Streams that wants each line counted exactly once, while each broker in turn is killed or
 * stopped ({@code -Dmoldau.failures} times). A reader gets each word's counts without gaps and without repetition.
 */
@Tag("chaos")
class ExactlyOnceIT {

    private static final int FAILURES = Integer.getInteger("moldau.failures", 4);
    private static final int WORDS = 5;
    private static final int PARTITIONS = 2;

    /** How many more counts make progress. */
    private static final int SOME = 40;

    private static final List<TopicPartition> COUNTS = IntStream.range(0, PARTITIONS)
            .mapToObj(partition -> new TopicPartition(WordCountApp.COUNTS, partition))
            .toList();

    /** Between two lines, as the other processes need the processors, too. */
    private static final long PAUSE_NS = 40_000_000;

    private volatile boolean finishing;

    private static void settings(BrokerProcess broker) {
        broker.with("zookeeper.session.timeout.ms", "15000")
                .with("group.initial.rebalance.delay.ms", "500")
                .with("offsets.topic.num.partitions", "3")
                .with("offsets.topic.replication.factor", "3")
                .with("transaction.state.log.num.partitions", "3")
                .with("transaction.state.log.replication.factor", "3")
                .with("transaction.state.log.min.isr", "2");
    }

    /** @param third the kind of the third broker, beside two of Moldau */
    @ParameterizedTest
    @CsvSource({"3.9.2, MOLDAU", "4.3.1, MOLDAU", "3.9.2, KAFKA", "4.3.1, KAFKA"})
    void everyLineIsCountedOnce(String version, BrokerKind third) throws Exception {
        try (Cluster cluster = Cluster.start("ExactlyOnce", ExactlyOnceIT::settings, 1, 2)) {
            cluster.add(third, 3, ExactlyOnceIT::settings);
            try (Admin admin = cluster.admin()) {
                admin.createTopics(List.of(topic(WordCountApp.LINES), topic(WordCountApp.COUNTS)))
                        .all()
                        .get();
            }
            Path directory = cluster.broker(1).directory().resolveSibling("app").toAbsolutePath();
            try (WordCountApp app = WordCountApp.start(
                            version,
                            directory,
                            1,
                            cluster.bootstrap(),
                            "processing.guarantee=exactly_once_v2",
                            "commit.interval.ms=250");
                    var reader = reader(cluster.bootstrap())) {
                await(app, "the application", app::isRunning);
                CompletableFuture<Integer> written = CompletableFuture.supplyAsync(() -> write(cluster.bootstrap()));
                for (int failures = 0; failures < FAILURES; failures++) {
                    awaitProgress(app, reader);
                    BrokerProcess broker = cluster.broker(1 + failures % 3);
                    if (failures / 3 % 2 == 0) {
                        broker.kill9();
                    } else {
                        broker.stop();
                    }
                    awaitProgress(app, reader);
                    if (broker.kind() == BrokerKind.KAFKA) {
                        // Kafka does not start while its former session lives.
                        ZooKeeperView stored = new ZooKeeperView(cluster.zooKeeper());
                        await(
                                app,
                                "the end of the session",
                                () -> !stored.brokers().contains(3));
                    }
                    broker.start();
                }
                finishing = true;
                int lines = written.get();
                await(app, "every line", () -> total(counts(reader)) >= lines);
                assertThat(counts(reader)).isEqualTo(expected(lines));
                System.out.printf(
                        "ExactlyOnceIT: Streams %s, third broker %s: %d lines counted once, %d brokers failed%n",
                        version, third, lines, FAILURES);
            }
        }
    }

    private static NewTopic topic(String name) {
        return new NewTopic(name, PARTITIONS, (short) 3).configs(Map.of("min.insync.replicas", "2"));
    }

    /** Writes one line after the other until {@link #finishing}, and returns how many. */
    private int write(String bootstrap) {
        try (var producer = KafkaClients.at(bootstrap)
                .with("delivery.timeout.ms", Limits.HANG_MS)
                .with("max.block.ms", Limits.HANG_MS)
                .producer()) {
            int lines = 0;
            for (; !finishing; lines++) {
                producer.send(new ProducerRecord<>(WordCountApp.LINES, "word-" + lines % WORDS))
                        .get();
                LockSupport.parkNanos(PAUSE_NS);
            }
            return lines;
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    private static Map<String, List<Long>> expected(int lines) {
        Map<String, List<Long>> expected = new TreeMap<>();
        for (int word = 0; word < WORDS; word++) {
            expected.put(
                    "word-" + word,
                    LongStream.rangeClosed(1, (lines + WORDS - 1 - word) / WORDS)
                            .boxed()
                            .toList());
        }
        return expected;
    }

    private static KafkaConsumer<String, Long> reader(String bootstrap) {
        var reader =
                KafkaClients.at(bootstrap).readCommitted().consumer(new StringDeserializer(), new LongDeserializer());
        reader.assign(COUNTS);
        return reader;
    }

    /** The counts of each word in order. */
    private static Map<String, List<Long>> counts(KafkaConsumer<String, Long> reader) {
        Map<String, List<Long>> counts = new TreeMap<>();
        reader.seekToBeginning(COUNTS);
        Map<TopicPartition, Long> ends = reader.endOffsets(COUNTS);
        while (ends.entrySet().stream().anyMatch(end -> reader.position(end.getKey()) < end.getValue())) {
            reader.poll(Duration.ofMillis(200))
                    .forEach(record -> counts.computeIfAbsent(record.key(), word -> new ArrayList<>())
                            .add(record.value()));
        }
        return counts;
    }

    private static long total(Map<String, List<Long>> counts) {
        return counts.values().stream().mapToLong(List::size).sum();
    }

    private static void awaitProgress(WordCountApp app, KafkaConsumer<String, Long> reader) {
        long before = committed(reader);
        await(app, "more counts", () -> committed(reader) >= before + SOME);
    }

    private static long committed(KafkaConsumer<String, Long> reader) {
        return reader.endOffsets(COUNTS).values().stream()
                .mapToLong(Long::longValue)
                .sum();
    }

    private static void await(WordCountApp app, String what, Callable<Boolean> condition) {
        try {
            Awaitility.await(what)
                    .atMost(Limits.HANG)
                    .pollInterval(Duration.ofMillis(300))
                    .ignoreExceptions()
                    .until(condition);
        } catch (RuntimeException e) {
            throw new AssertionError(app.tail(), e);
        }
    }
}
