package io.moldau.chaos.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.compat.member.GroupHistory;
import io.moldau.compat.member.MemberGroup;
import io.moldau.compat.member.MemberGroup.Kind;
import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerProcess;
import io.moldau.process.Cluster;
import io.moldau.process.KafkaClients;
import io.moldau.process.Limits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Moldau's consumer and Kafka's are members of one group, while the group's coordinator, which also leads some of the
 * group's partitions, is killed or stopped and restarted several times. Every acknowledged record is read, no partition
 * has two owners at one time, and the group does not rebalance.
 */
class GroupFailoverIT {

    private static final String TOPIC = "work";
    private static final String GROUP = "workers";
    private static final int PARTITIONS = 6;
    private static final int BATCH = 300;
    private static final List<Consumer<BrokerProcess>> ENDS = List.<Consumer<BrokerProcess>>of(
                    BrokerProcess::kill9, BrokerProcess::stop, BrokerProcess::kill9)
            .subList(0, Integer.getInteger("moldau.ends", 1));

    private int written;

    @Test
    void theGroupDoesNotRebalanceWhenBrokersFail() throws Exception {
        failBrokers("cooperative-sticky", Kind.JAVA_4_3);
    }

    @Test
    @Tag("chaos")
    void anEagerGroupDoesNotRebalanceWhenBrokersFail() throws Exception {
        failBrokers("range", Kind.JAVA_3_9);
    }

    private void failBrokers(String assignor, Kind java) throws Exception {
        try (Cluster cluster = Cluster.start("GroupFailover", GroupFailoverIT::settings, 1, 2, 3);
                Admin admin = cluster.admin();
                var producer =
                        KafkaClients.at(cluster.bootstrap()).with("acks", "all").byteProducer();
                MemberGroup group = new MemberGroup(
                        cluster.bootstrap(), BrokerFixture.freshDirectory("GroupMembers"), GROUP, TOPIC, List.of())) {
            admin.createTopics(List.of(new NewTopic(TOPIC, PARTITIONS, (short) 3)))
                    .all()
                    .get();
            group.start("one", Kind.MOLDAU, "partition.assignment.strategy=" + assignor);
            group.start("two", Kind.MOLDAU, "partition.assignment.strategy=" + assignor);
            group.start("three", java, "partition.assignment.strategy=" + javasName(assignor));
            Map<String, Integer> shares = Map.of("one", 2, "two", 2, "three", 2);
            group.await(history -> assertThat(history.sizes()).isEqualTo(shares));
            // A member that keeps its share may report the last assignment later, but does so before it commits.
            write(producer);
            await(group, () -> assertThat(committed(admin)).isEqualTo(written));
            int rebalances = group.history().rebalances();

            for (Consumer<BrokerProcess> end : ENDS) {
                List<Future<RecordMetadata>> before = write(producer);
                int coordinatorId = coordinator(admin);
                String led = ledBy(coordinatorId, admin);
                BrokerProcess coordinator = cluster.broker(coordinatorId);
                end.accept(coordinator);
                List<Future<RecordMetadata>> after = write(producer);
                for (Future<RecordMetadata> acknowledged : before) {
                    acknowledged.get();
                }
                for (Future<RecordMetadata> acknowledged : after) {
                    acknowledged.get();
                }
                await(group, () -> assertThat(group.history().distinctReads()).isEqualTo(written));
                coordinator.start();
                await(group, () -> assertInSync(admin));
                await(group, () -> assertLogged(cluster.grep(led), led, coordinatorId));
            }
            GroupHistory history = group.history();
            assertThat(history.sizes()).isEqualTo(shares);
            assertThat(history.doubleOwners()).isEmpty();
            assertThat(history.rebalances()).as(group::tails).isEqualTo(rebalances);
            assertThat(history.repeatedReads())
                    .as("records read again, though no partition changed its owner")
                    .isZero();
        }
    }

    private static void settings(BrokerProcess broker) {
        broker.with("replica.lag.time.max.ms", "60000")
                .with("group.initial.rebalance.delay.ms", "0")
                .with("offsets.topic.replication.factor", "3")
                .with("offsets.topic.num.partitions", "3")
                .with("min.insync.replicas", "2");
    }

    private static String javasName(String assignor) {
        return "org.apache.kafka.clients.consumer."
                + (assignor.equals("range") ? "RangeAssignor" : "CooperativeStickyAssignor");
    }

    private List<Future<RecordMetadata>> write(KafkaProducer<byte[], byte[]> producer) {
        written += BATCH;
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        IntStream.range(0, BATCH)
                .forEach(i -> sent.add(producer.send(new ProducerRecord<>(TOPIC, i % PARTITIONS, null, new byte[10]))));
        producer.flush();
        return sent;
    }

    private static long committed(Admin admin) throws Exception {
        return admin.listConsumerGroupOffsets(GROUP).partitionsToOffsetAndMetadata().get().values().stream()
                .mapToLong(offset -> offset.offset())
                .sum();
    }

    private static int coordinator(Admin admin) throws Exception {
        return Objects.requireNonNull(
                        admin.describeConsumerGroups(List.of(GROUP)).all().get().get(GROUP))
                .coordinator()
                .id();
    }

    /** A partition of the topic that the broker leads. */
    private static String ledBy(int broker, Admin admin) throws Exception {
        return admin.describeTopics(List.of(TOPIC)).allTopicNames().get().values().stream()
                .flatMap(topic -> topic.partitions().stream())
                .filter(partition -> partition.leader().id() == broker)
                .map(partition -> TOPIC + "-" + partition.partition())
                .findFirst()
                .orElseThrow();
    }

    /** One search for the partition finds who took over at which offset, and when the former leader was back. */
    private static void assertLogged(List<String> lines, String partition, int formerLeader) {
        Stream.of(
                        "\\[Controller epoch=\\d+] %s epoch \\d+: leader %d -> \\d, ISR [\\d,]+ -> \\d,\\d, .*",
                        "\\[Broker id=\\d] %s epoch \\d+ offset \\d+: becomes leader, high watermark \\d+, ISR \\d,\\d, .*",
                        "\\[Broker id=%2$d] %1$s epoch \\d+ offset \\d+: becomes follower of leader \\d, .*",
                        "\\[Broker id=\\d] %s epoch \\d+ offset \\d+: ISR updated \\d,\\d -> \\d,\\d,%d, .*")
                .map(line -> "\\[.{23}] INFO " + line.formatted(partition, formerLeader))
                .forEach(line -> assertThat(lines).anyMatch(found -> found.matches(line), line));
    }

    /** The next broker may only fail when every partition has three in-sync replicas. */
    private static void assertInSync(Admin admin) throws Exception {
        admin.describeTopics(List.of(TOPIC, "__consumer_offsets"))
                .allTopicNames()
                .get()
                .values()
                .forEach(topic -> assertThat(topic.partitions())
                        .allSatisfy(partition ->
                                assertThat(partition.isr()).as(topic.name()).hasSize(3)));
    }

    private static void await(MemberGroup group, ThrowingRunnable condition) {
        Awaitility.await()
                .atMost(Limits.HANG)
                .pollInterval(Duration.ofMillis(200))
                .failFast(() -> assertThat(group.history().doubleOwners()).isEmpty())
                .ignoreExceptions()
                .untilAsserted(condition);
    }
}
