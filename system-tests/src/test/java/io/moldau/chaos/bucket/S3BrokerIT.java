package io.moldau.chaos.bucket;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerKind;
import io.moldau.process.BrokerProcess;
import io.moldau.process.KafkaClients;
import io.moldau.process.Limits;
import io.moldau.process.Minio;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A broker process whose bucket is in MinIO. */
@Tag("chaos")
class S3BrokerIT {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final String PADDING = " ".repeat(100_000);

    /** More than fit into a segment, which is larger than the broker's heap. */
    private static final int RECORDS = 1_400;

    @Test
    void startsWithoutItsStoreAndUploadsWhenThatIsBack() throws Exception {
        try (Minio minio = new Minio("S3BrokerIT-minio");
                var broker = new BrokerProcess(BrokerKind.MOLDAU, BrokerFixture.freshDirectory("S3BrokerIT"))) {
            minio.kill();
            minio.settings("cluster").forEach(broker::with);
            broker.with("remote.log.manager.task.interval.ms", "200")
                    .with("remote.log.manager.task.retry.backoff.max.ms", "500")
                    .withJvmOptions("-Xmx96m")
                    .start();
            Map<String, Object> client = Map.of("bootstrap.servers", broker.bootstrap());
            try (Admin admin = Admin.create(client)) {
                admin.createTopics(List.of(new NewTopic(ORDERS.topic(), 1, (short) 1)
                                .configs(Map.of(
                                        "remote.storage.enable", "true",
                                        "segment.bytes", "130000000",
                                        "local.retention.bytes", "1"))))
                        .all()
                        .get();
                write(client);
                assertThat(localStart(admin)).isZero();

                minio.restart();
                Awaitility.await().atMost(Limits.HANG).until(() -> localStart(admin) > 0);
            }

            assertThat(read(client))
                    .isEqualTo(IntStream.range(0, RECORDS).boxed().toList());
            broker.assertNoDefect();
        }
    }

    private static long localStart(Admin admin) throws Exception {
        return admin.listOffsets(Map.of(ORDERS, OffsetSpec.earliestLocal()))
                .partitionResult(ORDERS)
                .get()
                .offset();
    }

    private static void write(Map<String, Object> client) throws Exception {
        try (var producer = KafkaClients.of(client).producer()) {
            List<Future<?>> writes = new ArrayList<>();
            for (int i = 0; i < RECORDS; i++) {
                writes.add(producer.send(new ProducerRecord<>(ORDERS.topic(), i + PADDING)));
            }
            for (Future<?> write : writes) {
                write.get();
            }
        }
    }

    private static List<Integer> read(Map<String, Object> client) {
        List<Integer> numbers = new ArrayList<>();
        try (var consumer = KafkaClients.of(client).consumer()) {
            consumer.assign(List.of(ORDERS));
            consumer.seekToBeginning(List.of(ORDERS));
            while (numbers.size() < RECORDS) {
                ConsumerRecords<String, String> records = consumer.poll(Limits.HANG);
                assertThat(records).isNotEmpty();
                records.forEach(
                        record -> numbers.add(Integer.valueOf(record.value().strip())));
            }
        }
        return numbers;
    }
}
