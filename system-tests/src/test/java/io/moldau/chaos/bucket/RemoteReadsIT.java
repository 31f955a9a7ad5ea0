package io.moldau.chaos.bucket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.config.RemoteConfig;
import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerKind;
import io.moldau.process.BrokerProcess;
import io.moldau.process.KafkaClients;
import io.moldau.process.Limits;
import io.moldau.process.MoldauCommand;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Apache's clients and Moldau's commands read a topic whose older records only a directory has. */
class RemoteReadsIT {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final int TRANSACTIONS = 6;
    private static final int RECORDS = 60;
    private static final long FIRST_MS = 1_700_000_000_000L;
    private static final String PADDING = " " + "x".repeat(10_000);

    @RegisterExtension
    static final BrokerFixture BROKER = BrokerFixture.of(BrokerKind.MOLDAU, RemoteReadsIT::withBucket);

    private static void withBucket(BrokerProcess broker) {
        try {
            Path bucket = Files.createDirectories(broker.directory().resolve("bucket"));
            broker.with(RemoteConfig.ENABLE, "true")
                    .with(RemoteConfig.URL, "file://" + bucket.toAbsolutePath())
                    .with("remote.log.manager.task.interval.ms", "50")
                    .with("moldau.remote.cache.chunk.bytes", "100000")
                    .with("transaction.state.log.num.partitions", "1");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void clientsNoticeNothing() throws Exception {
        try (Admin admin = BROKER.admin()) {
            Map<String, String> settings = Map.of(
                    "remote.storage.enable", "true",
                    "segment.bytes", "1048576",
                    "retention.ms", "-1",
                    "local.retention.bytes", "1");
            await().atMost(Limits.HANG)
                    .pollDelay(Duration.ZERO)
                    .ignoreException(ExecutionException.class)
                    .untilAsserted(() -> admin.createTopics(
                                    List.of(new NewTopic("orders", 1, (short) 1).configs(settings)))
                            .all()
                            .get());
            produce();
            await().atMost(Limits.HANG).until(() -> offset(admin, OffsetSpec.earliestLocal()) > 4 * RECORDS);

            assertThat(offset(admin, OffsetSpec.earliest())).isZero();
            assertThat(offset(admin, OffsetSpec.latestTiered())).isGreaterThanOrEqualTo(4 * RECORDS);
            assertThat(offset(admin, OffsetSpec.forTimestamp(FIRST_MS + 45))).isEqualTo(45);
        }
        assertThat(consume("read_uncommitted"))
                .isEqualTo(IntStream.range(0, TRANSACTIONS * RECORDS).boxed().toList());
        assertThat(consume("read_committed"))
                .isEqualTo(IntStream.range(0, TRANSACTIONS * RECORDS)
                        .filter(number -> number / RECORDS % 2 == 1)
                        .boxed()
                        .toList());
        assertThat(MoldauCommand.run(BROKER.bootstrap(), 0, "topic", "grep", "-c", "orders", "^(7|70|359) ")
                        .strip())
                .isEqualTo("2");
    }

    private static long offset(Admin admin, OffsetSpec spec) throws Exception {
        return admin.listOffsets(Map.of(ORDERS, spec))
                .partitionResult(ORDERS)
                .get()
                .offset();
    }

    /** Aborts every second transaction, from the first on. */
    private static void produce() {
        try (var producer = KafkaClients.at(BROKER.bootstrap())
                .with("transactional.id", "shop")
                .producer()) {
            producer.initTransactions();
            for (int transaction = 0; transaction < TRANSACTIONS; transaction++) {
                producer.beginTransaction();
                for (int number = transaction * RECORDS; number < (transaction + 1) * RECORDS; number++) {
                    var unused = producer.send(
                            new ProducerRecord<>(ORDERS.topic(), 0, FIRST_MS + number, null, number + PADDING));
                }
                producer.flush();
                if (transaction % 2 == 0) {
                    producer.abortTransaction();
                } else {
                    producer.commitTransaction();
                }
            }
        }
    }

    private static List<Integer> consume(String isolation) {
        List<Integer> numbers = new ArrayList<>();
        try (var consumer = KafkaClients.at(BROKER.bootstrap())
                .with("isolation.level", isolation)
                .with("auto.offset.reset", "none")
                .with("fetch.max.wait.ms", 50)
                .consumer()) {
            consumer.assign(List.of(ORDERS));
            consumer.seek(ORDERS, 0);
            await().atMost(Limits.HANG)
                    .pollInSameThread()
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> {
                        consumer.poll(Duration.ofMillis(100))
                                .forEach(record -> numbers.add(
                                        Integer.valueOf(record.value().replace(PADDING, ""))));
                        return numbers.contains(TRANSACTIONS * RECORDS - 1);
                    });
        }
        return numbers;
    }
}
