package io.moldau.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.compat.member.GroupHistory;
import io.moldau.compat.member.MemberGroup;
import io.moldau.compat.member.MemberGroup.Kind;
import io.moldau.process.BrokerFixture;
import io.moldau.process.ClassPaths;
import io.moldau.process.JavaProcess;
import io.moldau.process.KafkaClients;
import io.moldau.process.Limits;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Groups of Moldau's consumer, alone and together with Kafka's. In each scenario every record is read, and no partition
 * has two owners at one time.
 */
abstract class MoldauGroupSession {

    private static final int PARTITIONS = 6;
    private static final int BATCH = 600;

    private final BrokerFixture broker;

    MoldauGroupSession(BrokerFixture broker) {
        this.broker = broker;
    }

    @Test
    void membersJoinAndLeave() throws Exception {
        joinAndLeave("cooperative-sticky");
    }

    @Tag("chaos")
    @ParameterizedTest
    @ValueSource(strings = {"range", "roundrobin", "sticky", "range,cooperative-sticky"})
    void membersJoinAndLeaveWithAssignor(String assignors) throws Exception {
        joinAndLeave(assignors);
    }

    private void joinAndLeave(String assignors) throws Exception {
        String topic = "join-and-leave-" + assignors.replace(',', '-');
        createTopic(topic, PARTITIONS);
        try (MemberGroup group = group(topic, topic, "partition.assignment.strategy=" + assignors)) {
            group.start("one", Kind.MOLDAU);
            produce(topic);
            await(group, history -> owns(history, Map.of("one", 6)) && history.distinctReads() == BATCH);
            group.start("two", Kind.MOLDAU);
            await(group, history -> owns(history, Map.of("one", 3, "two", 3)));
            produce(topic);
            group.start("three", Kind.MOLDAU);
            await(group, history -> owns(history, Map.of("one", 2, "two", 2, "three", 2)));
            group.stop("two");
            produce(topic);
            await(
                    group,
                    history -> owns(history, Map.of("one", 3, "two", 0, "three", 3))
                            && history.distinctReads() == 3 * BATCH);
            GroupHistory history = finish(group);
            assertThat(history.repeatedReads())
                    .as("records that were read again, as a member did not commit before its partitions were revoked")
                    .isZero();
        }
    }

    @Test
    void thePartitionsOfACrashedMemberAreReassigned() throws Exception {
        createTopic("crash", PARTITIONS);
        try (MemberGroup group = group("crash", "crash")) {
            group.start("one", Kind.MOLDAU);
            group.startProcess("two", Kind.MOLDAU, "session.timeout.ms=15000");
            await(group, history -> owns(history, Map.of("one", 3, "two", 3)));
            group.kill("two");
            produce("crash");
            await(group, history -> owns(history, Map.of("one", 6, "two", 0)) && history.distinctReads() == BATCH);
            finish(group);
        }
    }

    @Test
    void aStaticMemberRestartsWithoutARebalance() throws Exception {
        createTopic("static", PARTITIONS);
        try (MemberGroup group = group("static", "static")) {
            group.start("one", Kind.MOLDAU, "group.instance.id=a");
            group.start("two", Kind.MOLDAU, "group.instance.id=b");
            await(group, history -> owns(history, Map.of("one", 3, "two", 3)));
            Set<String> before = group.history().owned("two");
            int rebalances = group.history().rebalances();
            group.stop("two");
            produce("static");
            group.start("again", Kind.MOLDAU, "group.instance.id=b");
            await(
                    group,
                    history ->
                            owns(history, Map.of("one", 3, "two", 0, "again", 3)) && history.distinctReads() == BATCH);
            GroupHistory history = finish(group);
            assertThat(history.owned("again")).isEqualTo(before);
            assertThat(history.rebalances())
                    .as("assignments: only the restarted member gets one")
                    .isEqualTo(rebalances + 1);
        }
    }

    @Test
    void aStaticMemberIsFencedByANewerOneWithItsInstanceId() throws Exception {
        createTopic("fenced", PARTITIONS);
        try (MemberGroup group = group("fenced", "fenced")) {
            group.start("one", Kind.MOLDAU, "group.instance.id=a");
            await(group, history -> owns(history, Map.of("one", 6)));
            group.start("two", Kind.MOLDAU, "group.instance.id=a");
            // The first member learns of the fencing with its next heartbeat: the coordinator does not notify a fenced
            // member.
            Awaitility.await().atMost(Limits.HANG).untilAsserted(() -> {
                assertThat(group.tails()).contains("another member holds this static id now");
                assertThat(group.history().sizes()).isEqualTo(Map.of("one", 0, "two", 6));
            });
        }
    }

    @Test
    void membersOfBothKindsLeadTheGroup() throws Exception {
        leadInTurn("range", Kind.JAVA_3_9);
    }

    @Tag("chaos")
    @ParameterizedTest
    @CsvSource({
        "roundrobin, JAVA_3_9",
        "sticky, JAVA_3_9",
        "cooperative-sticky, JAVA_3_9",
        "range, JAVA_4_3",
        "roundrobin, JAVA_4_3",
        "sticky, JAVA_4_3",
        "cooperative-sticky, JAVA_4_3"
    })
    void membersOfBothKindsLeadTheGroupWithAssignor(String assignor, Kind java) throws Exception {
        leadInTurn(assignor, java);
    }

    private void leadInTurn(String assignor, Kind java) throws Exception {
        String topic = "mixed-" + assignor + "-" + java;
        createTopic(topic, PARTITIONS);
        String javas = "partition.assignment.strategy=org.apache.kafka.clients.consumer."
                + Map.of(
                                "range", "Range",
                                "roundrobin", "RoundRobin",
                                "sticky", "Sticky",
                                "cooperative-sticky", "CooperativeSticky")
                        .get(assignor)
                + "Assignor";
        String moldau = "partition.assignment.strategy=" + assignor;
        try (MemberGroup group = group(topic, topic)) {
            group.start("moldau", Kind.MOLDAU, moldau);
            produce(topic);
            await(group, history -> owns(history, Map.of("moldau", 6)) && history.distinctReads() == BATCH);
            group.start("java", java, javas);
            await(group, history -> owns(history, Map.of("moldau", 3, "java", 3)));
            produce(topic);
            group.stop("moldau");
            await(
                    group,
                    history -> owns(history, Map.of("moldau", 0, "java", 6)) && history.distinctReads() == 2 * BATCH);
            // Now the Java consumer leads the group.
            group.start("moldau-again", Kind.MOLDAU, moldau);
            await(group, history -> owns(history, Map.of("moldau", 0, "java", 3, "moldau-again", 3)));
            produce(topic);
            await(group, history -> history.distinctReads() == 3 * BATCH);
            finish(group);
        }
    }

    @Test
    void aPatternMatchesTopicsThatAreCreatedLater() throws Exception {
        createTopic("found-1", 2);
        try (MemberGroup group = group("pattern", "~found-.*")) {
            group.start("one", Kind.MOLDAU);
            group.start("two", Kind.MOLDAU);
            await(group, history -> owns(history, Map.of("one", 1, "two", 1)));
            createTopic("found-2", 4);
            createTopic("not-found", 4);
            produce("found-2");
            await(group, history -> owns(history, Map.of("one", 3, "two", 3)) && history.distinctReads() == BATCH);
            finish(group);
        }
    }

    @Test
    void commitsOutliveTheGroup() throws Exception {
        createTopic("commits", PARTITIONS);
        try (MemberGroup group = group("commits", "commits")) {
            group.start("one", Kind.MOLDAU);
            produce("commits");
            await(group, history -> history.distinctReads() == BATCH);
            group.stop("one");
            produce("commits");
            group.start("java", Kind.JAVA_3_9);
            await(group, history -> history.distinctReads() == 2 * BATCH);
            assertThat(finish(group).repeatedReads()).isZero();
        }
    }

    @Test
    void theCommandLineCommitsPrintedRecordsAndLeavesTheGroupOnSigterm() throws Exception {
        createTopic("printed", PARTITIONS);
        produce("printed");
        try (JavaProcess command = JavaProcess.start(
                        "moldau consume",
                        broker.directory().resolve("printed.out"),
                        List.of("-Xmx128m"),
                        ClassPaths.moldau(),
                        List.of(
                                "io.moldau.cli.Moldau",
                                "consume",
                                "print.*",
                                "--regex",
                                "--group",
                                "printed",
                                "--from",
                                "beginning",
                                "--verbose",
                                "--bootstrap-server",
                                broker.bootstrap()));
                MemberGroup group = group("printed", "printed")) {
            Awaitility.await()
                    .atMost(Limits.HANG)
                    .untilAsserted(
                            () -> assertThat(command.output().lines().filter(line -> line.startsWith("printed-")))
                                    .as(command::tail)
                                    .hasSize(BATCH));
            // SIGTERM and not Ctrl-C's SIGINT, which background processes of a shell ignore.
            command.signal("TERM");
            command.awaitExit(Limits.HANG);
            produce("printed");
            // If the command had not left the group, the new member would wait for its session timeout.
            group.start("one", Kind.MOLDAU);
            Awaitility.await()
                    .atMost(Limits.HANG)
                    .untilAsserted(() -> assertThat(group.history().distinctReads())
                            .as(group::tails)
                            .isEqualTo(BATCH));
        }
    }

    private static boolean owns(GroupHistory history, Map<String, Integer> sizes) {
        return history.sizes().equals(sizes);
    }

    private static void await(MemberGroup group, Predicate<GroupHistory> condition) {
        group.await(history -> assertThat(history).matches(condition));
    }

    private static GroupHistory finish(MemberGroup group) {
        GroupHistory history = group.history();
        assertThat(history.doubleOwners()).isEmpty();
        return history;
    }

    private MemberGroup group(String id, String subscription, String... properties) {
        return new MemberGroup(broker.bootstrap(), broker.directory(), id, subscription, List.of(properties));
    }

    private void createTopic(String topic, int partitions) throws Exception {
        try (Admin admin = broker.admin()) {
            admin.createTopics(List.of(new NewTopic(topic, partitions, (short) 1)))
                    .all()
                    .get();
        }
    }

    private void produce(String topic) throws Exception {
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        try (var producer =
                KafkaClients.at(broker.bootstrap()).with("batch.size", "1000").byteProducer()) {
            int partitions = producer.partitionsFor(topic).size();
            for (int i = 0; i < BATCH; i++) {
                sent.add(producer.send(new ProducerRecord<>(topic, i % partitions, null, new byte[10])));
            }
            for (Future<RecordMetadata> one : sent) {
                one.get();
            }
        }
    }
}
