package io.moldau.cli.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.admin.GroupDescription.MemberDescription;
import io.moldau.admin.ShareDeliveries;
import io.moldau.admin.ShareDeliveries.Oldest;
import io.moldau.admin.ShareOffset;
import io.moldau.cli.FakeConsole;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.kafka.KafkaConsumerGroups;
import io.moldau.cli.kafka.KafkaShareGroups;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.report.FakeAdmin;
import io.moldau.report.GroupFinder;
import io.moldau.report.GroupLag;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ShareGroupCommandsTest {
    private static final InstantSource CLOCK = InstantSource.fixed(Instant.ofEpochSecond(60));

    private final FakeConsole console = new FakeConsole();
    private final FakeAdmin admin = new FakeAdmin().topic("jobs", 4);

    @BeforeEach
    void fill() {
        for (int partition = 0; partition < 4; partition++) {
            admin.logs.log("jobs", partition, 0, 0, 10_000, 20_000, 30_000, 40_000);
        }
        var member = new MemberDescription(
                "m-1", null, "slow\033", "/10.0.0.1", List.of(jobs(0), jobs(1), jobs(2), jobs(3)));
        admin.groups.group("readers").offsets("readers").put(jobs(0), 4L);
        admin.groups.share("idle").put(jobs(0), new ShareOffset(3, 2L));
        admin.groups
                .share("workers", member)
                .putAll(Map.of(
                        jobs(0),
                        new ShareOffset(1, 1L),
                        jobs(1),
                        new ShareOffset(2, 3L),
                        jobs(2),
                        new ShareOffset(4, null)));
        admin.groups.deliveries.putAll(Map.of(
                jobs(0), new ShareDeliveries(1, 100, new Oldest(1, "acquired", 3, "m-1", 12_300, 17_700L)),
                jobs(1), new ShareDeliveries(0, 100, new Oldest(2, "available", 1, null, 500, 1500L)),
                jobs(2), new ShareDeliveries(0, 100, new Oldest(4, "archiving", 5, null, 60_000, null))));
    }

    @Test
    void theDescriptionSaysWhatHoldsEachPartitionUp() {
        assertThat(run((to, admins) -> new GroupDescribe(to, admins, CLOCK), "workers"))
                .isZero();

        assertThat(words())
                .containsExactly(
                        "Group workers (Stable), type share, assignor range, epoch 2, target epoch 2, 1 member, coordinator 1",
                        "MEMBER INSTANCE CLIENT HOST PARTITIONS",
                        "m-1 - slow\\x1b /10.0.0.1 jobs-0,jobs-1,jobs-2,jobs-3",
                        "TOPIC PARTITION START-OFFSET END LAG LAG-SECONDS LOCKS",
                        "jobs 0 1 5 1 50 1",
                        "jobs 1 2 5 3 40 0",
                        "jobs 2 4 5 - - 0",
                        "jobs 3 - 5 - - -",
                        "jobs-2 is at offset 4, delivered 5 times: it has waited for 60.0 s for its dead letter to be written.",
                        "jobs-0 is at offset 1, delivered 3 times: member m-1 (client slow\\x1b at /10.0.0.1) has held it for 12.3 s, and the lock ends in 17.7 s.",
                        "jobs-1 is at offset 2, delivered once: its back-off ends in 1.5 s.");
    }

    @Test
    void theJsonHasTheFieldsOfOtherGroupsToo() {
        run((to, admins) -> new GroupDescribe(to, admins, CLOCK), "workers", "--format", "json");

        assertThat(console.out().replaceAll("\\s", ""))
                .contains(
                        "\"committed\":1,\"end\":5,\"lag\":1,\"lag_seconds\":50,\"member\":null,\"start_offset\":1,\"locks\":1",
                        "\"offset\":1,\"state\":\"acquired\",\"deliveries\":3,\"member\":\"m-1\"",
                        "\"host\":\"/10.0.0.1\",\"for_ms\":12300,\"left_ms\":17700",
                        "\"held_up_by\":[]");
    }

    @Test
    void theListsOfLagDoNotCountWhatIsDone() {
        var lags = GroupLag.of(admin, admin.groups.list().join(), CLOCK.instant());

        assertThat(GroupLag.list(lags.all()).lines().stream().map(line -> line.replaceAll(" +", " ")))
                .endsWith("idle Empty 1 2 30 share", "readers Empty 1 1 20 classic", "workers Stable 3 4 50 share");
    }

    @Test
    void theListFiltersByType() {
        run(GroupList::new, "--type", "share", "--state", "empty");

        assertThat(words()).containsExactly("GROUP STATE PROTOCOL-TYPE COORDINATOR TYPE", "idle Empty share 1 share");
    }

    @Test
    void aResetMovesTheStartOffset() {
        assertThat(reset("idle", "--shift-by", "-2")).isZero();

        assertThat(admin.groups.shares().offsets("idle").join()).isEqualTo(Map.of(jobs(0), new ShareOffset(1, null)));
        assertThat(admin.groups.offsets("idle")).isEmpty();
        assertThat(console.err()).contains("also those that it has accepted");
    }

    @Test
    void aResetCreatesAShareGroupOnRequest() {
        assertThat(reset("new", "--share", "--topic", "jobs:2", "--to", "end")).isZero();
        assertThat(reset("readers", "--share", "--to", "end")).isEqualTo(1);
        assertThat(reset("workers", "--to", "end")).isEqualTo(1);

        assertThat(admin.groups.shares().offsets("new").join()).isEqualTo(Map.of(jobs(2), new ShareOffset(5, null)));
        assertThat(console.err()).contains("group readers has the type classic", "group workers has a member");
    }

    @Test
    void theOffsetsOfATopicAreDeletedInGroupsOfAnyType() {
        assertThat(run(GroupDelete::new, "idle", "--topic", "jobs", "--topic", "jbos"))
                .isEqualTo(1);
        assertThat(run(GroupDelete::new, "workers", "--topic", "jobs")).isEqualTo(1);
        assertThat(run(GroupDelete::new, "nobody", "--topic", "jobs", "--if-exists"))
                .isZero();
        assertThat(run(GroupDelete::new, "idle", "readers", "--topic", "jobs")).isZero();

        assertThat(console.err()).contains("group idle has no offsets in jbos", "group workers has a member");
        assertThat(admin.groups.shares().offsets("idle").join()).isEmpty();
        assertThat(admin.groups.offsets("readers")).isEmpty();
        assertThat(admin.groups.has("idle")).isTrue();
    }

    @Test
    void kafkasToolForConsumerGroupsLeavesShareGroupsAlone() {
        assertThat(run(KafkaConsumerGroups::new, "--list")).isZero();
        assertThat(run(KafkaConsumerGroups::new, "--delete", "--all-groups")).isZero();
        assertThat(run(KafkaConsumerGroups::new, "--describe", "--group", "workers"))
                .isEqualTo(1);
        assertThat(run(
                        KafkaConsumerGroups::new,
                        "--reset-offsets",
                        "--group",
                        "idle",
                        "--all-topics",
                        "--to-earliest",
                        "--execute"))
                .isEqualTo(1);

        assertThat(words())
                .startsWith(
                        "readers",
                        "Deletion of requested consumer groups ('readers') was successful.",
                        "Error: Group 'workers' is a share group: use moldau group describe.");
        assertThat(admin.groups.shares().offsets("idle").join()).isEqualTo(Map.of(jobs(0), new ShareOffset(3, 2L)));
    }

    @Test
    void aListedShareGroupThatCannotBeDescribedIsNoTypo() {
        assertThat(GroupFinder.missing(admin, "idle")).hasMessageContaining("share.version is off");
        assertThat(GroupFinder.missing(admin, "idl")).hasMessageEndingWith("did you mean idle?");
    }

    @Test
    void kafkasToolForShareGroupsListsAndDescribesThem() {
        for (String line : List.of(
                "--list",
                "--list --state empty",
                "--describe --group idle",
                "--describe --group workers --members",
                "--describe --group workers --state --verbose")) {
            assertThat(shareTool(line)).as(line).isZero();
        }
        assertThat(shareTool("--describe --group readers --group none")).isOne();

        assertThat(words())
                .containsSubsequence(
                        "idle",
                        "workers",
                        "GROUP STATE",
                        "idle Empty",
                        "GROUP TOPIC PARTITION START-OFFSET LAG",
                        "idle jobs 0 3 2",
                        "workers m-1 /10.0.0.1 slow\\x1b 4 jobs:0,1,2,3",
                        "GROUP COORDINATOR (ID) STATE GROUP-EPOCH ASSIGNMENT-EPOCH #MEMBERS",
                        "Error: Group 'readers' is not a share group.",
                        "Error: Share group 'none' does not exist.")
                .doesNotContain("readers", "workers Stable");
    }

    @Test
    void kafkasToolForShareGroupsChangesNoOtherGroup() {
        assertThat(
                        shareTool(
                                "--reset-offsets --group new --group readers --group workers --topic jobs:1 --to-latest --execute"))
                .isOne();
        assertThat(shareTool("--delete-offsets --group new --topic jobs --dry-run"))
                .isOne();
        assertThat(admin.groups.shares().offsets("new").join()).isEqualTo(Map.of(jobs(1), new ShareOffset(5, null)));
        assertThat(shareTool("--delete-offsets --group new --topic jobs")).isZero();
        assertThat(admin.groups.shares().offsets("new").join()).isEmpty();
        assertThat(shareTool("--delete --group idle --topic jobs")).isOne();
        assertThat(run(KafkaConsumerGroups::new, "--delete", "--group", "readers", "--topic", "jobs"))
                .isOne();
        assertThat(admin.groups.has("idle")).isTrue();
        assertThat(shareTool("--delete --group idle --group readers")).isOne();

        assertThat(admin.groups.has("idle")).isFalse();
        assertThat(admin.groups.has("readers")).isTrue();
        assertThat(admin.groups.offsets("readers")).isEqualTo(Map.of(jobs(0), 4L));
        assertThat(words()).contains("Error: Share group 'workers' is not empty.", "jobs Successful");
    }

    private int shareTool(String line) {
        return run(KafkaShareGroups::new, line.split(" ", -1));
    }

    private static TopicPartition jobs(int partition) {
        return new TopicPartition("jobs", partition);
    }

    private int reset(String... arguments) {
        return run(
                (to, admins) -> new GroupReset(to, admins, CLOCK),
                Stream.concat(Stream.of(arguments), Stream.of("--execute")).toArray(String[]::new));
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
