package io.moldau.libraries;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import io.moldau.admin.Admin;
import io.moldau.admin.ClusterAdmin;
import io.moldau.admin.ConfigResource;
import io.moldau.admin.NewTopic;
import io.moldau.config.ClientConfig;
import io.moldau.config.ProducerConfig;
import io.moldau.config.ShareConsumerConfig;
import io.moldau.consumer.AcknowledgeType;
import io.moldau.consumer.Deserializers;
import io.moldau.consumer.ShareConsumer;
import io.moldau.consumer.ShareConsumers;
import io.moldau.consumer.ShareRecord;
import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerKind;
import io.moldau.process.BrokerProcess;
import io.moldau.process.KraftBroker;
import io.moldau.producer.ProducerRecord;
import io.moldau.producer.Producers;
import io.moldau.producer.Serializers;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Moldau's share consumer does the same with Kafka 4.3.1 and with Moldau. */
@Tag("chaos")
@Timeout(300)
class ShareConsumerIT {
    private static final Duration LONG = Duration.ofMinutes(2);
    private static final TopicPartition JOBS = new TopicPartition("jobs", 0);

    @Test
    void withKafka() throws Exception {
        Map<String, String> settings = Map.of(
                "share.coordinator.state.topic.replication.factor", "1",
                "share.coordinator.state.topic.min.isr", "1",
                "share.coordinator.state.topic.num.partitions", "1");
        try (KraftBroker kafka = KraftBroker.start(BrokerFixture.freshDirectory("ShareConsumerIT"), settings)) {
            workThroughAQueue(kafka.bootstrap());
        }
    }

    @Test
    void withMoldau() throws Exception {
        try (BrokerProcess broker =
                new BrokerProcess(BrokerKind.MOLDAU, BrokerFixture.freshDirectory("ShareConsumerIT"))) {
            broker.with("moldau.share.version", "1").start();
            workThroughAQueue(broker.bootstrap());
        }
    }

    private static void workThroughAQueue(String bootstrap) throws Exception {
        try (Admin admin = ClusterAdmin.of(ClientConfig.of(Map.of("bootstrap.servers", bootstrap)))) {
            admin.createTopic(new NewTopic("jobs", 1, (short) 1, List.of(), Map.of(), false))
                    .get();
            var group = Map.of("share.auto.offset.reset", "earliest", "share.isolation.level", "read_committed");
            admin.configs()
                    .alter(ConfigResource.group("workers"), group, Set.of())
                    .get();
        }
        write(bootstrap);
        try (var first = member(bootstrap, "explicit", "record_limit", 5)) {
            List<ShareRecord<String, String>> records = first.poll(LONG);
            assertThat(records).map(ShareConsumerIT::text).containsExactly("a 1", "b 1", "c 1", "d 1", "e 1");
            first.acknowledge(records.get(0), AcknowledgeType.ACCEPT);
            first.acknowledge(records.get(1), AcknowledgeType.RELEASE);
            first.acknowledge(records.get(2), AcknowledgeType.REJECT);
            first.acknowledge(records.get(3), AcknowledgeType.RENEW);
            assertThat(first.commitSync(LONG)).containsExactly(entry(JOBS, ErrorCode.NONE));
            first.acknowledge(records.get(3), AcknowledgeType.ACCEPT);
        }
        try (var second = member(bootstrap, "implicit", "batch_optimized", 500)) {
            List<String> rest = new ArrayList<>();
            while (!rest.contains("last 1")) {
                second.poll(LONG).forEach(record -> rest.add(text(record)));
            }
            assertThat(rest).containsExactly("b 2", "e 2", "f 1", "last 1");
            assertThat(second.commitSync(LONG)).containsExactly(entry(JOBS, ErrorCode.NONE));
        }
    }

    private static void write(String bootstrap) throws Exception {
        var config = ProducerConfig.of(
                Map.of("bootstrap.servers", bootstrap, "transactional.id", "jobs", "linger.ms", "60000"));
        try (var producer = Producers.open(config, Serializers.string(), Serializers.string())) {
            producer.initTransactions();
            for (String values : List.of("a b c d e f", "aborted", "last")) {
                producer.beginTransaction();
                Stream.of(values.split(" ")).forEach(value -> {
                    var unused = producer.send(ProducerRecord.of("jobs", "key", value));
                });
                producer.flush();
                if (values.equals("aborted")) {
                    producer.abortTransaction();
                } else {
                    producer.commitTransaction();
                }
            }
        }
    }

    private static ShareConsumer<String, String> member(String bootstrap, String mode, String acquire, int records) {
        var config = ShareConsumerConfig.of(Map.of(
                "bootstrap.servers", bootstrap,
                "group.id", "workers",
                "share.acknowledgement.mode", mode,
                "share.acquire.mode", acquire,
                "max.poll.records", Integer.toString(records)));
        ShareConsumer<String, String> consumer =
                ShareConsumers.open(config, Deserializers.string(), Deserializers.string());
        consumer.subscribe(List.of("jobs"));
        return consumer;
    }

    private static String text(ShareRecord<String, String> record) {
        return record.value() + " " + record.deliveryCount();
    }
}
