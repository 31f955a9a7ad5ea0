package io.moldau.chaos.group;

import static io.moldau.compat.member.MemberGroup.CONSUMER_PROTOCOL;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.txn.Copier;
import io.moldau.compat.member.GroupHistory;
import io.moldau.compat.member.MemberGroup;
import io.moldau.compat.member.MemberGroup.Kind;
import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerProcess;
import io.moldau.process.ClassPaths;
import io.moldau.process.Cluster;
import io.moldau.process.JavaProcess;
import io.moldau.process.KafkaClients;
import io.moldau.process.KraftBroker;
import io.moldau.process.Limits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Real clients in groups of the consumer protocol, under load: no partition has two owners at one time, every record is
 * read, and no member gives up a partition unless it goes to a new member.
 */
class ConsumerProtocolIT {

    private static final String TOPIC = "work";
    private static final String COPIES = "copies";
    private static final String GROUP = "workers";
    private static final int PARTITIONS = 12;
    private static final List<Kind> KINDS = List.of(Kind.JAVA_4_3, Kind.JAVA_4_4, Kind.LIBRDKAFKA, Kind.MOLDAU);

    private static final Map<String, String> QUICK_GROUPS =
            Map.of("group.consumer.min.heartbeat.interval.ms", "500", "group.consumer.heartbeat.interval.ms", "500");

    private final Path directory = BrokerFixture.freshDirectory("ConsumerProtocolMembers");

    @Test
    void kafkasNewestConsumerSharesAGroupWithMoldaus() throws Exception {
        try (Cluster cluster = Cluster.start("ConsumerProtocolSmoke", ConsumerProtocolIT::quickGroups, 1);
                Admin admin = cluster.admin();
                MemberGroup group = newGroup(cluster, admin, 1);
                SteadyLoad load = new SteadyLoad(cluster.bootstrap(), TOPIC, PARTITIONS, 100)) {
            group.start("java", Kind.JAVA_4_4, CONSUMER_PROTOCOL);
            group.awaitBalance(PARTITIONS);
            group.start("moldau", Kind.MOLDAU, CONSUMER_PROTOCOL);
            assertThat(group.awaitBalance(PARTITIONS).revocations()).isEqualTo(PARTITIONS / 2);
            group.stop("java");
            group.awaitBalance(PARTITIONS);
            assertThat(group.awaitReads(load.finish()).repeatedReads()).isZero();
        }
    }

    @Test
    @Tag("chaos")
    void fourClientsShareAGroupThroughCrashesAndRestarts() throws Exception {
        MemberGroup.buildLibrdkafka();
        try (Cluster cluster = Cluster.start("ConsumerProtocol", ConsumerProtocolIT::replicated, 1, 2, 3);
                Admin admin = cluster.admin();
                MemberGroup group = newGroup(cluster, admin, 3);
                SteadyLoad load = new SteadyLoad(cluster.bootstrap(), TOPIC, PARTITIONS, 200)) {
            for (Kind kind : KINDS) {
                join(group, kind + "-1", kind);
            }
            int revocations = group.history().revocations();
            for (int id : cluster.ids()) {
                cluster.broker(id).stop();
                restart(cluster.broker(id), admin, group);
            }
            BrokerProcess coordinator = coordinator(cluster, admin);
            coordinator.kill9();
            group.awaitProgress(PARTITIONS);
            restart(coordinator, admin, group);
            assertThat(group.history().revocations())
                    .as("while only brokers failed")
                    .isEqualTo(revocations);

            // The next coordinator inherits two dead members, and then a join that is under way.
            group.kill(Kind.JAVA_4_3 + "-1");
            group.kill(Kind.LIBRDKAFKA + "-1");
            coordinator = coordinator(cluster, admin);
            coordinator.kill9();
            assertThat(group.awaitBalance(PARTITIONS).revocations()).isEqualTo(revocations);
            restart(coordinator, admin, group);
            coordinator = coordinator(cluster, admin);
            group.startProcess(Kind.LIBRDKAFKA + "-2", Kind.LIBRDKAFKA, CONSUMER_PROTOCOL);
            group.await(history -> assertThat(history.revocations()).isGreaterThan(revocations));
            coordinator.kill9();
            group.awaitBalance(PARTITIONS);
            restart(coordinator, admin, group);
            join(group, Kind.JAVA_4_3 + "-2", Kind.JAVA_4_3);

            int beforeCrashes = group.history().revocations();
            group.kill(Kind.JAVA_4_4 + "-1");
            group.kill(Kind.MOLDAU + "-1");
            assertThat(group.awaitBalance(PARTITIONS).revocations()).isEqualTo(beforeCrashes);
            join(group, Kind.MOLDAU + "-2", Kind.MOLDAU);
            group.stop(Kind.LIBRDKAFKA + "-2");
            group.awaitBalance(PARTITIONS);

            GroupHistory history = group.awaitReads(load.finish());
            assertThat(history.needlessRevocations()).isEmpty();
            System.out.println(history);
        }
    }

    @Test
    @Tag("chaos")
    void transactionalCopiersCopyEachRecordOnce() throws Exception {
        try (Cluster cluster = Cluster.start("ConsumerProtocolCopiers", ConsumerProtocolIT::replicated, 1, 2, 3);
                Admin admin = cluster.admin()) {
            createTopics(admin, 3);
            try (SteadyLoad load = new SteadyLoad(cluster.bootstrap(), TOPIC, PARTITIONS, 200);
                    JavaProcess moldau = copier(cluster, "moldau", "moldau-1")) {
                awaitCopies(moldau);
                try (JavaProcess java = copier(cluster, "java", "java-1")) {
                    awaitCopies(java);
                    BrokerProcess coordinator = coordinator(cluster, admin);
                    coordinator.kill9();
                    awaitCopies(moldau, java);
                    coordinator.start();
                    awaitInSync(admin);
                    // It wakes up without its partitions, perhaps with records that the other has copied since.
                    moldau.signal("STOP");
                    await().until(() -> describe(admin).members().size() == 1);
                    awaitCopies(java);
                    moldau.signal("CONT");
                    awaitCopies(moldau, java);
                    java.kill9();
                }
                try (JavaProcess java = copier(cluster, "java", "java-2")) {
                    awaitCopies(java);
                    int written = load.finish();
                    await().until(() -> committed(admin) == written);
                    assertThat(copies(cluster, written))
                            .isEqualTo(IntStream.range(0, written).boxed().toList());
                }
            }
        }
    }

    @Test
    @Tag("chaos")
    void moldausConsumerWorksOnKafka() throws Exception {
        try (KraftBroker kafka = KraftBroker.start(directory.resolve("kafka"), QUICK_GROUPS);
                Admin admin = Admin.create(Map.of("bootstrap.servers", kafka.bootstrap()))) {
            admin.createTopics(List.of(new NewTopic(TOPIC, PARTITIONS, (short) 1)))
                    .all()
                    .get();
            awaitLeaders(admin);
            restartAStaticMemberWithAPattern(kafka.bootstrap());
        }
    }

    @Test
    @Tag("chaos")
    void moldausConsumerWorksOnMoldau() throws Exception {
        try (Cluster cluster = Cluster.start("ConsumerProtocolStatic", ConsumerProtocolIT::quickGroups, 1);
                Admin admin = cluster.admin()) {
            createTopics(admin, 1);
            restartAStaticMemberWithAPattern(cluster.bootstrap());
        }
    }

    private void restartAStaticMemberWithAPattern(String bootstrap) throws Exception {
        try (MemberGroup group = new MemberGroup(bootstrap, directory, GROUP, "~wo.*", List.of());
                SteadyLoad load = new SteadyLoad(bootstrap, TOPIC, PARTITIONS, 100)) {
            group.start("dynamic", Kind.MOLDAU, CONSUMER_PROTOCOL);
            group.awaitBalance(PARTITIONS);
            group.start("static-1", Kind.MOLDAU, CONSUMER_PROTOCOL, "group.instance.id=s");
            Set<String> share = group.awaitBalance(PARTITIONS).owned("static-1");
            group.awaitProgress(PARTITIONS);
            group.stop("static-1");
            group.start("static-2", Kind.MOLDAU, CONSUMER_PROTOCOL, "group.instance.id=s");
            GroupHistory history = group.awaitBalance(PARTITIONS);
            assertThat(history.owned("static-2")).isEqualTo(share);
            assertThat(history.revocations()).isEqualTo(2 * share.size());
            group.start("java", Kind.JAVA_4_4, CONSUMER_PROTOCOL);
            group.awaitBalance(PARTITIONS);
            assertThat(group.awaitReads(load.finish()).repeatedReads()).isZero();
        }
    }

    private static void quickGroups(BrokerProcess broker) {
        QUICK_GROUPS.forEach(broker::with);
    }

    private static void replicated(BrokerProcess broker) {
        quickGroups(broker);
        broker.with("group.consumer.min.session.timeout.ms", "20000")
                .with("group.consumer.session.timeout.ms", "20000")
                .with("replica.lag.time.max.ms", "60000")
                .with("offsets.topic.replication.factor", "3")
                .with("offsets.topic.num.partitions", "3")
                .with("transaction.state.log.replication.factor", "3")
                .with("transaction.state.log.min.isr", "2")
                .with("min.insync.replicas", "2");
    }

    private MemberGroup newGroup(Cluster cluster, Admin admin, int replicas) throws Exception {
        createTopics(admin, replicas);
        return new MemberGroup(cluster.bootstrap(), directory, GROUP, TOPIC, List.of());
    }

    private static void createTopics(Admin admin, int replicas) throws Exception {
        GroupVersion.set(admin, 1);
        admin.createTopics(List.of(
                        new NewTopic(TOPIC, PARTITIONS, (short) replicas),
                        new NewTopic(COPIES, PARTITIONS, (short) replicas)))
                .all()
                .get();
        awaitLeaders(admin);
    }

    /** A broker that becomes the leader between a producer's first two batches never accepts the first. */
    private static void awaitLeaders(Admin admin) {
        for (int partition = 0; partition < PARTITIONS; partition++) {
            var end = Map.of(new TopicPartition(TOPIC, partition), OffsetSpec.latest());
            await().pollDelay(Duration.ZERO)
                    .untilAsserted(() -> admin.listOffsets(end).all().get());
        }
    }

    /** The others give up what the new member gets, and no more. */
    private static void join(MemberGroup group, String name, Kind kind) {
        GroupHistory before = group.history();
        group.startProcess(name, kind, CONSUMER_PROTOCOL);
        GroupHistory after = group.awaitBalance(PARTITIONS);
        assertThat(after.revocations() - before.revocations())
                .as(group::tails)
                .isEqualTo(before.sizes().isEmpty() ? 0 : after.owned(name).size());
    }

    private static void restart(BrokerProcess broker, Admin admin, MemberGroup group) {
        broker.start();
        awaitInSync(admin);
        group.awaitProgress(PARTITIONS);
    }

    /** The next broker may only fail when every partition has three in-sync replicas. */
    private static void awaitInSync(Admin admin) {
        await().until(() -> admin
                .describeTopics(admin.listTopics(new ListTopicsOptions().listInternal(true))
                        .names()
                        .get())
                .allTopicNames()
                .get()
                .values()
                .stream()
                .flatMap(topic -> topic.partitions().stream())
                .allMatch(partition -> partition.isr().size() == 3));
    }

    private static ConsumerGroupDescription describe(Admin admin) throws Exception {
        return Objects.requireNonNull(
                admin.describeConsumerGroups(List.of(GROUP)).all().get().get(GROUP));
    }

    private static BrokerProcess coordinator(Cluster cluster, Admin admin) throws Exception {
        return cluster.broker(describe(admin).coordinator().id());
    }

    private static long committed(Admin admin) throws Exception {
        return admin.listConsumerGroupOffsets(GROUP).partitionsToOffsetAndMetadata().get().values().stream()
                .mapToLong(offset -> offset.offset())
                .sum();
    }

    private JavaProcess copier(Cluster cluster, String client, String name) {
        boolean java = client.equals("java");
        List<String> command = new ArrayList<>(List.of(
                (java ? Copier.class : MoldauCopier.class).getName(),
                client,
                cluster.bootstrap(),
                GROUP,
                TOPIC,
                COPIES));
        if (java) {
            command.add("consumer");
        }
        return JavaProcess.start(
                client + "-copier",
                directory.resolve(name + ".out"),
                List.of("-Xmx128m"),
                java ? ClassPaths.kafkaClients("4.4.0") : ClassPaths.moldauWithTests(),
                command);
    }

    /** Waits until each has committed a few more transactions. */
    private static void awaitCopies(JavaProcess... copiers) {
        for (JavaProcess copier : copiers) {
            long before = transactions(copier);
            await().untilAsserted(() ->
                    assertThat(transactions(copier)).as(copier::tail).isGreaterThan(before + 3));
        }
    }

    private static long transactions(JavaProcess copier) {
        return copier.output()
                .lines()
                .filter(line -> line.startsWith("copied "))
                .count();
    }

    /** All committed copies, sorted. */
    private static List<Integer> copies(Cluster cluster, int atLeast) {
        List<Integer> values = new ArrayList<>();
        try (var consumer = KafkaClients.at(cluster.bootstrap())
                .readCommitted()
                .with("auto.offset.reset", "earliest")
                .consumer()) {
            consumer.assign(IntStream.range(0, PARTITIONS)
                    .mapToObj(partition -> new TopicPartition(COPIES, partition))
                    .toList());
            await().pollInSameThread().until(() -> {
                consumer.poll(Duration.ofMillis(200)).forEach(record -> values.add(Integer.valueOf(record.value())));
                return values.size() >= atLeast
                        && consumer.endOffsets(consumer.assignment()).entrySet().stream()
                                .allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
            });
        }
        return values.stream().sorted().toList();
    }

    private static ConditionFactory await() {
        return Awaitility.await()
                .atMost(Limits.HANG)
                .pollInterval(Duration.ofMillis(200))
                .ignoreExceptions();
    }
}
