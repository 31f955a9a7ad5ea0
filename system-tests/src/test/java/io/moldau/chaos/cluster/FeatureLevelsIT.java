package io.moldau.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.traffic.SwitchingProducers;
import io.moldau.process.ClassPaths;
import io.moldau.process.Cluster;
import io.moldau.process.JavaProcess;
import io.moldau.process.KafkaClients;
import io.moldau.process.Limits;
import io.moldau.process.Log4j;
import io.moldau.protocol.runtime.TestSeed;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Producers of kafka-clients 4.3.1 see no error while the transaction version rises and falls. Readers get each committed
 * record once and no other, groups have the committed offsets, and no transaction stays open.
 */
@Tag("chaos")
class FeatureLevelsIT {

    private static final String TOPIC = "topic";
    private static final List<TopicPartition> PARTITIONS =
            IntStream.range(0, 4).mapToObj(i -> new TopicPartition(TOPIC, i)).toList();
    private static final int ROUNDS = 2;

    @ParameterizedTest(name = "verification {0}")
    @ValueSource(strings = {"true", "false"})
    void producersNoticeNothing(String verifies) throws Exception {
        try (Cluster cluster = Cluster.start(
                        "FeatureLevels-" + verifies,
                        broker -> broker.with("transaction.partition.verification.enable", verifies)
                                .with("transaction.state.log.replication.factor", "2")
                                .with("offsets.topic.replication.factor", "2"),
                        1,
                        2);
                Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrap()))) {
            admin.createTopics(Set.of(new NewTopic(TOPIC, PARTITIONS.size(), (short) 2)))
                    .all()
                    .get();
            String output = produce(cluster);

            assertThat(readAll(cluster, admin))
                    .isNotEmpty()
                    .containsExactlyInAnyOrderElementsOf(lines(output, SwitchingProducers.COMMITTED));
            assertThat(lines(output, SwitchingProducers.OFFSET)).isNotEmpty().allSatisfy(line -> {
                String group = line.substring(0, line.indexOf(' '));
                ClusterView.await("offset " + line, () -> line.equals(group + " " + offset(admin, group)));
            });
        }
    }

    private static String produce(Cluster cluster) throws Exception {
        Path output = cluster.broker(1).directory().resolveSibling("producers.out");
        try (JavaProcess program = JavaProcess.start(
                "producers",
                output,
                List.of("-Xmx256m", Log4j.option(output.resolveSibling("."))),
                ClassPaths.kafkaClients("4.3.1"),
                List.of(
                        SwitchingProducers.class.getName(),
                        cluster.bootstrap(),
                        TOPIC,
                        Integer.toString(PARTITIONS.size()),
                        Long.toString(TestSeed.get()),
                        Integer.toString(ROUNDS)))) {
            assertThat(program.awaitExit(Limits.HANG)).as(program::tail).isZero();
            return program.output();
        }
    }

    private static List<String> lines(String output, String prefix) {
        return output.lines()
                .filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(prefix.length()))
                .toList();
    }

    private static long offset(Admin admin, String group) throws Exception {
        OffsetAndMetadata committed = admin.listConsumerGroupOffsets(group)
                .partitionsToOffsetAndMetadata()
                .get()
                .get(PARTITIONS.get(0));
        return committed == null ? -1 : committed.offset();
    }

    /** Reads committed records up to the high watermarks, which an open transaction would prevent. */
    private static List<String> readAll(Cluster cluster, Admin admin) throws Exception {
        List<String> values = new ArrayList<>();
        try (var consumer = KafkaClients.at(cluster.bootstrap()).readCommitted().consumer()) {
            consumer.assign(PARTITIONS);
            consumer.seekToBeginning(PARTITIONS);
            for (TopicPartition partition : PARTITIONS) {
                ListOffsetsResultInfo end = admin.listOffsets(Map.of(partition, OffsetSpec.latest()))
                        .partitionResult(partition)
                        .get();
                ClusterView.await("the end of " + partition, () -> {
                    consumer.poll(Duration.ofMillis(50)).forEach(record -> values.add(record.value()));
                    return consumer.position(partition) >= end.offset();
                });
            }
        }
        return values;
    }
}
