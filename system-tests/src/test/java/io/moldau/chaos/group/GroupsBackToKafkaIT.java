package io.moldau.chaos.group;

import static io.moldau.compat.member.MemberGroup.CONSUMER_PROTOCOL;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.compat.member.MemberGroup;
import io.moldau.compat.member.MemberGroup.Kind;
import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerKind;
import io.moldau.process.BrokerProcess;
import io.moldau.process.Cluster;
import io.moldau.process.KafkaClients;
import io.moldau.process.Limits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A Kafka 3.9 broker takes over two groups of the consumer protocol whose members never left, and hands them back. It
 * serves classic members of one group meanwhile. Both keep their offsets, and none of the former members comes back.
 */
@Tag("chaos")
class GroupsBackToKafkaIT {

    private static final String TOPIC = "work";
    private static final String USED = "used";
    private static final String IDLE = "idle";
    private static final int PARTITIONS = 4;
    private static final int BATCH = 100;
    private static final int MOLDAU = 1;
    private static final int KAFKA = 2;

    private int written;

    @ParameterizedTest(name = "lowered first: {0}")
    @ValueSource(booleans = {true, false})
    void offsetsStayAndMembersDoNot(boolean lowers) throws Exception {
        Path directory = BrokerFixture.freshDirectory("GroupsBackToKafkaMembers-" + lowers);
        try (Cluster cluster = Cluster.start("GroupsBackToKafka-" + lowers, GroupsBackToKafkaIT::settings, MOLDAU);
                Admin admin = cluster.admin();
                MemberGroup used = new MemberGroup(cluster.bootstrap(), directory, USED, TOPIC, List.of());
                MemberGroup idle = new MemberGroup(cluster.bootstrap(), directory, IDLE, TOPIC, List.of())) {
            GroupVersion.set(admin, 1);
            admin.createTopics(List.of(new NewTopic(TOPIC, PARTITIONS, (short) 1)))
                    .all()
                    .get();
            used.startProcess("first", Kind.JAVA_4_4, CONSUMER_PROTOCOL);
            idle.startProcess("first", Kind.MOLDAU, CONSUMER_PROTOCOL, "group.instance.id=static");
            write(cluster);
            awaitCommitted(admin, USED, written);
            awaitCommitted(admin, IDLE, written);
            used.kill("first");
            idle.kill("first");

            if (lowers) {
                GroupVersion.set(admin, 0);
            }
            cluster.add(BrokerKind.KAFKA, KAFKA, GroupsBackToKafkaIT::settings);
            moveGroups(admin, KAFKA);
            awaitCommitted(admin, USED, BATCH);
            awaitCommitted(admin, IDLE, BATCH);
            used.start("classic", Kind.JAVA_4_4);
            write(cluster);
            awaitCommitted(admin, USED, written);

            moveGroups(admin, MOLDAU);
            cluster.broker(KAFKA).stop();
            if (lowers) {
                await(() -> GroupVersion.set(admin, 1));
            }
            GroupVersion.await(admin, 1);
            assertSurvivors(admin);
            cluster.broker(MOLDAU).kill9();
            cluster.broker(MOLDAU).start();
            assertSurvivors(admin);

            used.stop("classic");
            used.start("last", Kind.JAVA_4_4, CONSUMER_PROTOCOL);
            idle.start("last", Kind.MOLDAU, CONSUMER_PROTOCOL, "group.instance.id=static");
            write(cluster);
            for (MemberGroup group : List.of(used, idle)) {
                group.awaitBalance(PARTITIONS);
                assertThat(group.awaitReads(written).repeatedReads()).isZero();
            }
        }
    }

    private static void settings(BrokerProcess broker) {
        // No session ends during the test: a stale member would stay.
        broker.with("group.consumer.max.session.timeout.ms", "3600000")
                .with("group.consumer.session.timeout.ms", "3600000")
                .with("group.initial.rebalance.delay.ms", "0")
                .with("offsets.topic.num.partitions", "1");
    }

    private void assertSurvivors(Admin admin) throws Exception {
        awaitCommitted(admin, USED, written);
        awaitCommitted(admin, IDLE, BATCH);
        assertThat(describe(admin, IDLE).members()).isEmpty();
        assertThat(describe(admin, USED).members()).hasSize(1);
    }

    private void write(Cluster cluster) throws Exception {
        try (var producer = KafkaClients.at(cluster.bootstrap()).producer()) {
            for (int i = 0; i < BATCH; i++) {
                producer.send(new ProducerRecord<>(TOPIC, written++ % PARTITIONS, null, ""))
                        .get();
            }
        }
    }

    private static void moveGroups(Admin admin, int broker) throws Exception {
        admin.alterPartitionReassignments(Map.of(
                        new TopicPartition("__consumer_offsets", 0),
                        Optional.of(new NewPartitionReassignment(List.of(broker)))))
                .all()
                .get();
        await(() -> {
            assertThat(admin.listPartitionReassignments().reassignments().get()).isEmpty();
            assertThat(describe(admin, USED).coordinator().id()).isEqualTo(broker);
        });
    }

    private static ConsumerGroupDescription describe(Admin admin, String group) throws Exception {
        return Objects.requireNonNull(
                admin.describeConsumerGroups(List.of(group)).all().get().get(group));
    }

    private static void awaitCommitted(Admin admin, String group, long records) {
        await(() -> assertThat(admin.listConsumerGroupOffsets(group)
                        .partitionsToOffsetAndMetadata()
                        .get()
                        .values())
                .hasSize(PARTITIONS)
                .allMatch(offset -> offset.offset() == records / PARTITIONS));
    }

    private static void await(ThrowingRunnable condition) {
        Awaitility.await()
                .atMost(Limits.HANG)
                .pollInterval(Duration.ofMillis(200))
                .ignoreExceptions()
                .untilAsserted(condition);
    }
}
