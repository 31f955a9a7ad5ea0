package io.moldau.chaos.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.admin.ClusterAdmin;
import io.moldau.admin.ShareOffset;
import io.moldau.config.ClientConfig;
import io.moldau.process.BrokerKind;
import io.moldau.process.BrokerProcess;
import io.moldau.process.Cluster;
import io.moldau.process.Limits;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A Kafka 3.9 broker coordinates a partition with two share groups, gives the id of one to a classic group, and hands the
 * partition back. Both share groups keep their start offsets.
 */
@Tag("chaos")
class ShareGroupsBackToKafkaIT {
    private static final String FEATURE = "share.version";
    private static final String IDLE = "idle";
    private static final String TAKEN = "taken";
    private static final io.moldau.protocol.api.TopicPartition JOBS =
            new io.moldau.protocol.api.TopicPartition("jobs", 0);
    private static final int MOLDAU = 1;
    private static final int KAFKA = 2;

    @Test
    void kafkaSkipsShareGroupsAndMoldauContinuesThem() throws Exception {
        try (Cluster cluster = Cluster.start("ShareGroupsBackToKafka", ShareGroupsBackToKafkaIT::settings, MOLDAU);
                Admin admin = cluster.admin()) {
            String moldau = cluster.bootstrap();
            GroupVersion.set(admin, FEATURE, 1);
            admin.createTopics(List.of(new NewTopic(JOBS.topic(), 1, (short) 1)))
                    .all()
                    .get();
            for (String group : List.of(IDLE, TAKEN)) {
                await(() -> {
                    try (var ours = connect(moldau)) {
                        ours.groups()
                                .shares()
                                .alterOffsets(group, Map.of(JOBS, 7L))
                                .get();
                    }
                });
            }

            cluster.add(BrokerKind.KAFKA, KAFKA, ShareGroupsBackToKafkaIT::settings);
            GroupVersion.await(admin, FEATURE, 0);
            moveGroups(admin, KAFKA);
            var committed = Map.of(new TopicPartition(JOBS.topic(), 0), new OffsetAndMetadata(3));
            await(() -> admin.alterConsumerGroupOffsets(TAKEN, committed).all().get());
            assertThat(cluster.broker(KAFKA).output()).doesNotContain("Error loading offsets");

            moveGroups(admin, MOLDAU);
            cluster.broker(KAFKA).stop();
            GroupVersion.await(admin, FEATURE, 1);
            awaitStart(moldau, IDLE);
            assertThat(admin.listConsumerGroupOffsets(TAKEN)
                            .partitionsToOffsetAndMetadata()
                            .get())
                    .isEqualTo(committed);
            admin.deleteConsumerGroups(List.of(TAKEN)).all().get();
            awaitStart(moldau, TAKEN);
            cluster.broker(MOLDAU).assertNoDefect();
        }
    }

    private static void settings(BrokerProcess broker) {
        broker.with("offsets.topic.num.partitions", "1");
    }

    /** A connection keeps the APIs that it was offered, so each step has a client of its own. */
    private static io.moldau.admin.Admin connect(String address) {
        return ClusterAdmin.of(ClientConfig.of(Map.of("bootstrap.servers", address)));
    }

    private static void awaitStart(String address, String group) {
        await(() -> {
            try (var ours = connect(address)) {
                assertThat(ours.groups().shares().offsets(group).get().values())
                        .extracting(ShareOffset::startOffset)
                        .containsExactly(7L);
            }
        });
    }

    private static void moveGroups(Admin admin, int broker) throws Exception {
        admin.alterPartitionReassignments(Map.of(
                        new TopicPartition("__consumer_offsets", 0),
                        Optional.of(new NewPartitionReassignment(List.of(broker)))))
                .all()
                .get();
        await(() -> assertThat(
                        admin.listPartitionReassignments().reassignments().get())
                .isEmpty());
    }

    private static void await(ThrowingRunnable condition) {
        Awaitility.await()
                .atMost(Limits.HANG)
                .pollInterval(Duration.ofMillis(200))
                .ignoreExceptions()
                .untilAsserted(condition);
    }
}
