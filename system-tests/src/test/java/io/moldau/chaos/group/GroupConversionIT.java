package io.moldau.chaos.group;

import static io.moldau.compat.member.MemberGroup.CONSUMER_PROTOCOL;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.compat.member.GroupHistory;
import io.moldau.compat.member.MemberGroup;
import io.moldau.compat.member.MemberGroup.Kind;
import io.moldau.process.BrokerFixture;
import io.moldau.process.Cluster;
import io.moldau.process.Limits;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.GroupType;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Ten classic members restart one by one with the consumer protocol, and then with the classic one again, under load.
 * Every record is read and no partition has two owners. Prints how long partitions stood still.
 *
 * <p>{@code moldau.classic.heartbeat.ms} is the classic members' interval, {@code moldau.group.heartbeat.ms} the broker's.
 */
@Tag("chaos")
class GroupConversionIT {

    private static final String TOPIC = "work";
    private static final String GROUP = "workers";
    private static final int PARTITIONS = 20;
    private static final int MEMBERS = 10;
    private static final List<Kind> KINDS = List.of(Kind.JAVA_4_4, Kind.MOLDAU, Kind.LIBRDKAFKA, Kind.JAVA_4_3);
    private static final int CLASSIC_HEARTBEAT_MS = Integer.getInteger("moldau.classic.heartbeat.ms", 3_000);
    private static final String GROUP_HEARTBEAT_MS = System.getProperty("moldau.group.heartbeat.ms", "5000");

    @ParameterizedTest
    @ValueSource(strings = {"cooperative-sticky", "range"})
    void aGroupChangesItsProtocolAndBack(String assignor) throws Exception {
        MemberGroup.buildLibrdkafka();
        try (Cluster cluster = Cluster.start(
                        "GroupConversion-" + assignor,
                        broker -> broker.with("group.consumer.min.heartbeat.interval.ms", GROUP_HEARTBEAT_MS)
                                .with("group.consumer.heartbeat.interval.ms", GROUP_HEARTBEAT_MS),
                        1);
                Admin admin = cluster.admin();
                MemberGroup group = new MemberGroup(
                        cluster.bootstrap(),
                        BrokerFixture.freshDirectory("GroupConversionMembers-" + assignor),
                        GROUP,
                        TOPIC,
                        List.of())) {
            GroupVersion.set(admin, 1);
            admin.createTopics(List.of(new NewTopic(TOPIC, PARTITIONS, (short) 1)))
                    .all()
                    .get();
            try (SteadyLoad load = new SteadyLoad(cluster.bootstrap(), TOPIC, PARTITIONS, 100)) {
                for (int i = 0; i < MEMBERS; i++) {
                    startClassic(group, "classic-" + i, kind(i), assignor);
                }
                settle(group);

                long upgradeMs = System.currentTimeMillis();
                for (int i = 0; i < MEMBERS; i++) {
                    group.stop("classic-" + i);
                    group.start("new-" + i, kind(i), CONSUMER_PROTOCOL);
                    settle(group);
                    assertThat(describe(admin).type()).isEqualTo(GroupType.CONSUMER);
                }
                print(assignor + ", to the consumer protocol", group.history(), upgradeMs);

                long downgradeMs = System.currentTimeMillis();
                for (int i = 0; i < MEMBERS; i++) {
                    group.stop("new-" + i);
                    startClassic(group, "again-" + i, kind(i), assignor);
                    settle(group);
                }
                // With slow members the group converts once each of them has entered the last epoch.
                Awaitility.await("a classic group")
                        .atMost(Limits.HANG)
                        .until(() -> describe(admin).type() == GroupType.CLASSIC);
                settle(group);
                print(assignor + ", back", group.history(), downgradeMs);
                assertThat(describe(admin).members()).hasSize(MEMBERS);
                System.out.println(group.awaitReads(load.finish()));
            }
        }
    }

    private static Kind kind(int member) {
        return KINDS.get(member % KINDS.size());
    }

    private static void startClassic(MemberGroup group, String name, Kind kind, String assignor) {
        String javas = "org.apache.kafka.clients.consumer."
                + (assignor.equals("range") ? "RangeAssignor" : "CooperativeStickyAssignor");
        group.start(
                name,
                kind,
                "heartbeat.interval.ms=" + CLASSIC_HEARTBEAT_MS,
                "partition.assignment.strategy=" + (kind == Kind.LIBRDKAFKA ? assignor : javas));
    }

    private static void settle(MemberGroup group) {
        group.awaitBalance(PARTITIONS);
        group.awaitProgress(PARTITIONS);
    }

    private static void print(String what, GroupHistory history, long sinceMs) {
        System.out.println(what + ": longest without an owner " + history.longestVacancy(sinceMs)
                + "; longest without a read " + history.longestPause(sinceMs));
    }

    private static ConsumerGroupDescription describe(Admin admin) throws Exception {
        return Objects.requireNonNull(
                admin.describeConsumerGroups(List.of(GROUP)).all().get().get(GROUP));
    }
}
