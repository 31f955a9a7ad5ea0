package io.moldau.cli.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.admin.GroupDescription.Epochs;
import io.moldau.admin.GroupDescription.MemberDescription;
import io.moldau.cli.FakeConsole;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.kafka.KafkaConsumerGroups;
import io.moldau.cli.kafka.KafkaGroups;
import io.moldau.protocol.api.MemberStatus;
import io.moldau.protocol.api.MemberStatus.Progress;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.report.FakeAdmin;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The commands on a group of the consumer protocol, in which a classic member has yet to release a partition. */
class ConsumerProtocolCommandsTest {

    private static final TopicPartition KEPT = new TopicPartition("orders", 0);
    private static final TopicPartition MOVING = new TopicPartition("orders", 1);
    private static final InstantSource CLOCK = InstantSource.fixed(Instant.EPOCH);

    private final FakeConsole console = new FakeConsole();
    private final FakeAdmin admin = new FakeAdmin().topic("orders", 2);

    @BeforeEach
    void fill() {
        admin.logs.log("orders", 0, 0).log("orders", 1, 0);
        var slow = new MemberStatus(
                2, true, "east", List.of("orders"), null, List.of(KEPT), List.of(MOVING), Progress.REVOKING);
        var next = new MemberStatus(3, false, null, List.of(), "o.*\033", List.of(MOVING), List.of(), Progress.WAITING);
        admin.groups
                .group("old", new MemberDescription("m-0", null, "app", "/10.0.0.1", List.of(KEPT, MOVING)))
                .reconciling(
                        "shop",
                        new Epochs(4, 3),
                        new MemberDescription("m-1", null, "slow", "/10.0.0.1", List.of(KEPT, MOVING), slow),
                        new MemberDescription("m-2", null, "next", "/10.0.0.2", List.of(), next));
    }

    @Test
    void theListGainsTheTypeOnlyWithSuchAGroup() {
        run(GroupList::new, "--state", "reconciling,assigning");
        run(GroupList::new, "--type", "Classic");

        assertThat(words())
                .containsExactly(
                        "GROUP STATE PROTOCOL-TYPE COORDINATOR TYPE",
                        "shop Reconciling consumer 1 consumer",
                        "GROUP STATE PROTOCOL-TYPE COORDINATOR",
                        "old Stable consumer 1");
    }

    @Test
    void theHeadingShowsControlCharactersOfTheIdAsText() {
        admin.groups.group("red\033[31m", new MemberDescription("m-3", null, "app", "/10.0.0.1", List.of(KEPT)));

        run((to, admins) -> new GroupDescribe(to, admins, CLOCK), "red\033[31m");

        assertThat(console.out()).startsWith("Group red\\x1b[31m (");
    }

    @Test
    void unknownTypesAreRefused() {
        assertThat(run(GroupList::new, "--type", "new")).isEqualTo(1);

        assertThat(console.err())
                .isEqualTo("moldau: 'new' is not a group type; the types are: classic, consumer, share\n");
    }

    @Test
    void theDescriptionNamesTheMemberThatTheGroupWaitsFor() {
        run((to, admins) -> new GroupDescribe(to, admins, CLOCK), "shop");

        assertThat(console.out()).doesNotContain("\033");
        assertThat(words())
                .startsWith(
                        "Group shop (Reconciling), type consumer, assignor range, epoch 4, target epoch 3, 2 members, coordinator 1")
                .containsSubsequence(
                        "MEMBER TYPE EPOCH PROGRESS RACK TOPICS PATTERN TARGET",
                        "m-1 classic 2 revoking east orders - orders-0",
                        "The group waits for m-1 (client slow at /10.0.0.1) to release orders-1.");
    }

    @Test
    void theJsonHasTheSame() {
        run((to, admins) -> new GroupDescribe(to, admins, CLOCK), "shop", "--format", "json");

        assertThat(console.out().replace('"', '\''))
                .contains("'type':'classic','epoch':2,'progress':'revoking','rack':'east','topics':['orders'],"
                        + "'pattern':null,'target':['orders-0'],'unreleased':['orders-1']}")
                .endsWith("'type':'consumer','epoch':4,'target_epoch':3,'held_up_by':['m-1']}\n");
    }

    @Test
    void kafkasToolShowsEpochsAndTargets() {
        run(KafkaConsumerGroups::new, "--describe", "--group", "shop", "--members", "--verbose");

        assertThat(words())
                .containsExactly(
                        "GROUP CONSUMER-ID HOST CLIENT-ID #PARTITIONS CURRENT-EPOCH CURRENT-ASSIGNMENT TARGET-EPOCH"
                                + " TARGET-ASSIGNMENT UPGRADED",
                        "shop m-1 /10.0.0.1 slow 2 2 orders:0,1 3 orders:0 false",
                        "shop m-2 /10.0.0.2 next 0 3 - 3 orders:1 true");
    }

    @Test
    void kafkasToolKeepsItsColumnsForAClassicGroup() {
        run(KafkaConsumerGroups::new, "--describe", "--group", "old", "--members", "--verbose");
        run(KafkaConsumerGroups::new, "--describe", "--group", "old", "--verbose");
        run(KafkaConsumerGroups::new, "--describe", "--group", "old", "--state", "--verbose");

        assertThat(words()).contains("old m-0 /10.0.0.1 app 2 orders(0,1)");
        assertThat(console.out()).doesNotContain("EPOCH");
    }

    @Test
    void kafkasToolChecksPatternsAsRe2() {
        assertThat(run(KafkaConsumerGroups::new, "--validate-regex", "(?P<kind>a.*)"))
                .isZero();
        assertThat(run(KafkaConsumerGroups::new, "--validate-regex", "a[(")).isEqualTo(1);

        assertThat(words())
                .containsExactly(
                        "The regular expression `(?P<kind>a.*)` is valid.",
                        "The regular expression `a[(` is invalid: missing closing ].");
    }

    @Test
    void kafkaGroupsFiltersByType() {
        run(KafkaGroups::new, "--list", "--group-type", "CONSUMER");

        assertThat(words()).containsExactly("GROUP TYPE PROTOCOL", "shop Consumer consumer");
        assertThat(run(KafkaGroups::new, "--list", "--consumer", "--share")).isEqualTo(1);
    }

    private Stream<String> words() {
        return console.out()
                .lines()
                .filter(line -> !line.isEmpty())
                .map(line -> line.strip().replaceAll(" +", " "));
    }

    private int run(BiFunction<Console, AdminFactory, Callable<Integer>> command, String... arguments) {
        return console.run(c -> command.apply(c, servers -> admin), arguments);
    }
}
