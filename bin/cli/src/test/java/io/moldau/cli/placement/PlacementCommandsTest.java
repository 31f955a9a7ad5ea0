package io.moldau.cli.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.admin.ClusterDescription.BrokerDescription;
import io.moldau.admin.ConfigResource;
import io.moldau.admin.LogDirDescription;
import io.moldau.admin.LogDirDescription.ReplicaLog;
import io.moldau.admin.TopicDescription;
import io.moldau.admin.TopicDescription.PartitionDescription;
import io.moldau.cli.FakeConsole;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.wire.Uuid;
import io.moldau.report.FakeAdmin;
import io.moldau.report.Pause;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.BiFunction;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PlacementCommandsTest {

    private static final String LEADERS = "leader.replication.throttled.replicas";
    private static final String FOLLOWERS = "follower.replication.throttled.replicas";
    private static final String RATE = "follower.replication.throttled.rate";
    private static final String LEADER_RATE = "leader.replication.throttled.rate";

    private final FakeConsole console = new FakeConsole();
    private final FakeAdmin admin = new FakeAdmin();

    private Instant now = Instant.EPOCH;

    /** Looks at the throttle in the middle of a move. */
    private final List<String> throttledWith = new ArrayList<>();

    private void onPause(Duration duration) {
        now = now.plus(duration);
        throttledWith.add(admin.configs.of(ConfigResource.topic("t")) + " "
                + admin.configs.of(ConfigResource.broker(3)).get(RATE));
    }

    @BeforeEach
    void fillCluster() {
        admin.brokers.add(new BrokerDescription(2, "here", 9093, null));
        admin.brokers.add(new BrokerDescription(3, "here", 9094, null));
        admin.topic("t", 2);
        topic(List.of(1, 2), List.of(2, 1));
        admin.logs.directories.add(new LogDirDescription(
                1,
                "d",
                true,
                -1,
                -1,
                Map.of(
                        new TopicPartition("t", 0),
                        new ReplicaLog(2048, 0, false),
                        new TopicPartition("t", 1),
                        new ReplicaLog(1024, 0, false))));
    }

    @Test
    void aDryRunShowsThePlanOnly() {
        assertThat(reassign("t:0", "--to", "3,1", "--dry-run")).isZero();

        assertThat(console.out()).isEqualTo("TOPIC  PARTITION  FROM  TO   BYTES\nt      0          1,2   3,1  2048\n");
        assertThat(console.err()).isEqualTo("This is a dry run: 1 partition, 2 KiB to copy.\n");
        assertThat(admin.partitions.calls).isEmpty();
    }

    @Test
    void reassignsAndWaitsAndElectsTheFirstBroker() {
        assertThat(reassign("t:0", "--to", "3,1", "--format", "json")).isZero();

        assertThat(console.out())
                .isEqualTo("{\"executed\":true,\"bytes\":2048,\"partitions\":"
                        + "[{\"topic\":\"t\",\"partition\":0,\"from\":[1,2],\"to\":[3,1],\"bytes\":2048}]}\n");
        assertThat(admin.partitions.calls).containsExactly("reassign t-0 to [3, 1]", "elect t-0");
        assertThat(leader(0)).isEqualTo(3);
        assertThat(console.err())
                .startsWith("0 of 1 partitions moved, 0 bytes of 2 KiB copied\n")
                .endsWith("Moved 1 partition in 500 ms.\n");
    }

    @Test
    void partitionsOfATopicBeginWithDifferentBrokers() {
        reassign("t", "--to", "1,3");

        assertThat(admin.partitions.calls).contains("reassign t-0 to [1, 3]", "reassign t-1 to [3, 1]");
    }

    @Test
    void theThrottleHoldsDuringTheMoveAndIsRemoved() {
        reassign("t:0", "--to", "3,1", "--throttle", "50M");

        assertThat(throttledWith).containsExactly("{" + FOLLOWERS + "=0:3, " + LEADERS + "=0:1,0:2} " + (50 << 20));
        assertThat(admin.configs.of(ConfigResource.topic("t"))).isEmpty();
        assertThat(admin.configs.of(ConfigResource.broker(3))).isEmpty();
        assertThat(admin.configs.of(ConfigResource.broker(1))).isEmpty();
    }

    @Test
    void aThrottleThatWasLeftIsRemovedByTheNextCommand() {
        admin.override("t", LEADERS, "0:1");
        admin.configs.of(ConfigResource.broker(2)).put(RATE, "1");

        reassign("--list");

        assertThat(admin.configs.of(ConfigResource.topic("t"))).isEmpty();
        assertThat(admin.configs.of(ConfigResource.broker(2))).isEmpty();
        assertThat(console.err()).contains("Removed the throttle that an earlier move had left.");
    }

    @Test
    void anOperatorsOwnThrottleOfAWholeTopicStays() {
        admin.override("t", LEADERS, "*");
        admin.configs.of(ConfigResource.broker(2)).put(RATE, "1");

        reassign("--list");

        assertThat(admin.configs.of(ConfigResource.topic("t"))).containsEntry(LEADERS, "*");
        assertThat(admin.configs.of(ConfigResource.broker(2))).containsEntry(RATE, "1");
    }

    @Test
    void aMoveLeavesTheRatesOfAnOperatorsThrottle() {
        admin.topic("other", 1);
        admin.override("other", LEADERS, "*");
        admin.configs.of(ConfigResource.broker(1)).put(LEADER_RATE, "1000");

        reassign("t:0", "--to", "3,1", "--throttle", "50M");

        assertThat(throttledWith).singleElement().asString().endsWith(" " + (50 << 20));
        assertThat(admin.configs.of(ConfigResource.broker(1))).containsExactly(Map.entry(LEADER_RATE, "1000"));
        assertThat(admin.configs.of(ConfigResource.broker(2))).isEmpty();
        assertThat(admin.configs.of(ConfigResource.broker(3))).isEmpty();
        assertThat(admin.configs.of(ConfigResource.topic("t"))).isEmpty();
        assertThat(admin.configs.of(ConfigResource.topic("other"))).containsExactly(Map.entry(LEADERS, "*"));
        assertThat(console.err()).contains("broker 1 keeps its " + LEADER_RATE + "=1000");
    }

    @Test
    void saysWhichRatesStayBecauseOfAnOperatorsThrottle() {
        admin.topic("other", 1);
        admin.override("other", LEADERS, "*");

        reassign("t:0", "--to", "3,1", "--throttle", "50M", "--no-wait");

        assertThat(console.err()).contains("the rates of these brokers stay: [1, 2, 3]");
    }

    /** The operator throttles what the leaders send, and a move what the followers receive. */
    @Test
    void onlyTheOperatorsListOfATopicStays() {
        admin.override("t", LEADERS, "*");

        reassign("t:0", "--to", "3,1", "--throttle", "50M");

        assertThat(admin.configs.of(ConfigResource.topic("t"))).containsExactly(Map.entry(LEADERS, "*"));
    }

    @Test
    void aThrottleStaysWhileThePartitionsMove() {
        reassign("t:0", "--to", "3,1", "--throttle", "1K", "--no-wait");

        assertThat(console.err()).contains("--list shows what is left, and removes the throttle at the end");
        assertThat(admin.configs.of(ConfigResource.topic("t"))).containsKey(LEADERS);
    }

    @Test
    void readsTheFileOfKafkasTool(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("r.json");
        Files.writeString(
                file,
                "{\"version\":1,\"partitions\":[{\"topic\":\"t\",\"partition\":1,\"replicas\":[2,3],\"log_dirs\":[\"any\",\"any\"]}]}");

        assertThat(reassign("--from-file", file.toString())).isZero();
        assertThat(admin.partitions.calls).contains("reassign t-1 to [2, 3]");

        for (String wrong : List.of("{", "[]", "{\"partitions\":[{\"topic\":\"t\"}]}")) {
            Files.writeString(file, wrong);
            assertThat(reassign("--from-file", file.toString())).isEqualTo(1);
        }
        assertThat(console.err()).contains("r.json is not JSON", "r.json does not have the form {\"version\":1");
        assertThat(reassign("--from-file", "/none")).isEqualTo(1);
        assertThat(console.err()).contains("there is no file /none");
    }

    @Test
    void fewerReplicasNeedAnOption(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("r.json");
        Files.writeString(file, "{\"partitions\":[{\"topic\":\"t\",\"partition\":1,\"replicas\":[3]}]}");

        assertThat(reassign("t:1", "--to", "3")).isEqualTo(1);
        assertThat(reassign("--from-file", file.toString(), "--dry-run")).isEqualTo(1);
        assertThat(admin.partitions.calls).isEmpty();
        assertThat(console.err())
                .startsWith(
                        "moldau: t-1 has 2 replicas and would keep 1: name 2 brokers, or add --allow-fewer-replicas");

        assertThat(reassign("--from-file", file.toString(), "--allow-fewer-replicas"))
                .isZero();
        assertThat(admin.partitions.calls).contains("reassign t-1 to [3]");
    }

    @Test
    void misuseIsExplained() {
        assertThat(reassign("t")).isEqualTo(2);
        assertThat(reassign("--to", "1")).isEqualTo(1);
        assertThat(reassign("t", "--to", "1,7")).isEqualTo(1);
        assertThat(reassign("t", "--to", "1,1")).isEqualTo(1);
        assertThat(reassign("t", "--to", "3", "--throttle", "fast")).isEqualTo(2);

        assertThat(console.err())
                .contains(
                        "name the partitions to move",
                        "there is no live broker 7; the live ones are 1, 2, 3",
                        "t-0 needs different brokers",
                        "'fast' is not a number of bytes");
        assertThat(admin.partitions.calls).isEmpty();
    }

    @Test
    void cancelsWhatMoves() {
        reassign("t", "--to", "3,1", "--no-wait");

        assertThat(reassign("t:1", "--cancel")).isZero();

        assertThat(admin.partitions.calls).endsWith("cancel t-1");
        assertThat(console.out()).endsWith("TOPIC  PARTITION  CANCELLED\nt      1          true\n");
    }

    @Test
    void drainsOnlyOnRequest() {
        assertThat(run((c, a) -> new BrokerDrain(c, a, () -> now, this::onPause), "1"))
                .isZero();
        assertThat(admin.partitions.calls).isEmpty();
        assertThat(console.err()).isEqualTo("This is a dry run: 2 partitions, 3 KiB to copy; --execute begins.\n");

        assertThat(run((c, a) -> new BrokerDrain(c, a, () -> now, this::onPause), "1", "--execute"))
                .isZero();
        assertThat(admin.topics.get("t"))
                .satisfies(t -> assertThat(t.partitions())
                        .allSatisfy(p -> assertThat(p.replicas()).containsExactlyInAnyOrder(2, 3)));
        assertThat(console.err()).endsWith("Broker 1 has no replicas and may be removed.\n");
    }

    @Test
    void aBrokerIsNotCalledEmptyAfterACancelledMove() {
        admin.partitions.asksPerMove = 3;
        Pause cancelling = duration ->
                admin.partitions.cancel(List.of(new TopicPartition("t", 1))).join();

        assertThat(run((c, a) -> new BrokerDrain(c, a, () -> now, cancelling), "1", "--execute"))
                .isEqualTo(1);

        assertThat(console.err()).contains("1 partition (t-1) did not move").doesNotContain("may be removed", "Moved ");
    }

    @Test
    void aBrokerIsNotCalledEmptyIfANewTopicIsOnIt() {
        admin.partitions.asksPerMove = 3;
        var partition = new TopicDescription.PartitionDescription(0, 1, 0, List.of(1), List.of(1));
        Pause creating = duration ->
                admin.topics.put("new", new TopicDescription("new", new Uuid(0, 9), false, List.of(partition)));

        assertThat(run((c, a) -> new BrokerDrain(c, a, () -> now, creating), "1", "--execute"))
                .isEqualTo(1);

        assertThat(console.err()).contains("broker 1 still has replicas of 1 partition (new-0)");
    }

    @Test
    void waitsForWhatAnInterruptedDrainHasBegun() {
        run((c, a) -> new BrokerDrain(c, a, () -> now, this::onPause), "1", "--execute", "--no-wait");

        run((c, a) -> new BrokerDrain(c, a, () -> now, this::onPause), "1", "--execute");

        assertThat(admin.partitions.calls)
                .filteredOn(call -> call.startsWith("reassign"))
                .hasSize(2);
        assertThat(console.err()).contains("partitions are moving already", "may be removed");
    }

    @Test
    void waitsForWhatAnInterruptedReassignmentHasBegun() {
        admin.partitions.asksPerMove = 5;
        reassign("t:0", "--to", "3,1", "--no-wait");

        assertThat(reassign("t:0", "--to", "3,1", "--throttle", "1K")).isZero();

        assertThat(admin.partitions.calls).containsExactly("reassign t-0 to [3, 1]", "elect t-0");
        assertThat(throttledWith)
                .isNotEmpty()
                .allMatch(throttle -> throttle.endsWith("{" + FOLLOWERS + "=0:3, " + LEADERS + "=0:1,0:2} 1024"));
        assertThat(leader(0)).isEqualTo(3);
        assertThat(console.err())
                .contains("1 partition is moving already.", "Moved 1 partition in ")
                .doesNotContain("Nothing to move");
    }

    @Test
    void aBrokerGivesUpLeadershipWhereAnotherIsPreferredAlready() {
        ledBy(1, List.of(2, 1));

        assertThat(run((c, a) -> new BrokerDrain(c, a, () -> now, this::onPause), "1", "--leaders-only", "--execute"))
                .isZero();

        assertThat(admin.partitions.calls).containsExactly("elect t-0");
        assertThat(leader(0)).isEqualTo(2);
        assertThat(console.err()).endsWith("moldau broker undrain 1\n");
    }

    /** Such as after a restart without drain. */
    @Test
    void aBrokerGetsBackLeadershipWhereItIsPreferredAlready() {
        ledBy(2, List.of(1, 2));

        assertThat(run((c, a) -> new BrokerUndrain(c, a, () -> now, this::onPause), "1", "--execute"))
                .isZero();

        assertThat(leader(0)).isEqualTo(1);
    }

    @Test
    void theFirstBrokerLeadsWhenTheReplicasStay() {
        ledBy(1, List.of(2, 1));

        assertThat(reassign("t", "--to", "2,1")).isZero();

        assertThat(leader(0)).isEqualTo(2);
    }

    @Test
    void aBrokerThatStillLeadsMayNotRestart() {
        ledBy(1, List.of(2, 1));
        admin.partitions.notElected.add(2);

        assertThat(run((c, a) -> new BrokerDrain(c, a, () -> now, this::onPause), "1", "--leaders-only", "--execute"))
                .isEqualTo(1);

        assertThat(console.err())
                .contains("t-0 keeps its leader: ", "1 partition keeps its leader")
                .doesNotContain("may restart");
    }

    @Test
    void aBrokerThatCannotBeDrainedSaysWhy() {
        topic(List.of(1, 2, 3));

        assertThat(run((c, a) -> new BrokerDrain(c, a, () -> now, this::onPause), "1", "--execute"))
                .isEqualTo(1);
        assertThat(run((c, a) -> new BrokerDrain(c, a, () -> now, this::onPause), "9"))
                .isEqualTo(1);

        assertThat(console.err())
                .contains("1 partition (t-0) have a replica on every other live broker", "there is no broker 9");
        assertThat(admin.partitions.calls).isEmpty();
    }

    @Test
    void leadershipComesBackAfterARestart() {
        run((c, a) -> new BrokerDrain(c, a, () -> now, this::onPause), "1", "--leaders-only", "--execute");
        assertThat(List.of(leader(0), leader(1))).containsExactly(2, 2);

        run((c, a) -> new BrokerUndrain(c, a, () -> now, this::onPause), "1", "--execute");
        assertThat(List.of(leader(0), leader(1))).containsExactlyInAnyOrder(1, 2);
    }

    @Test
    void electsWhereTheLeaderIsNotThePreferredOne() {
        admin.topics.put(
                "t",
                new TopicDescription(
                        "t",
                        new Uuid(0, 1),
                        false,
                        List.of(
                                new PartitionDescription(0, 2, 0, List.of(1, 2), List.of(1, 2)),
                                new PartitionDescription(1, 2, 0, List.of(2, 1), List.of(1, 2)))));

        assertThat(run(PartitionElect::new, "--all")).isZero();

        assertThat(console.out())
                .isEqualTo(
                        "TOPIC  PARTITION  LEADER  PREFERRED  RESULT\nt      0          2       1          elected\n");
        assertThat(admin.partitions.calls).containsExactly("elect t-0");
        assertThat(run(PartitionElect::new)).isEqualTo(1);
    }

    @SafeVarargs
    private void topic(List<Integer>... replicas) {
        List<PartitionDescription> partitions = new ArrayList<>();
        for (List<Integer> each : replicas) {
            partitions.add(new PartitionDescription(partitions.size(), each.get(0), 0, each, each));
        }
        admin.topics.put("t", new TopicDescription("t", new Uuid(0, 1), false, partitions));
    }

    private void ledBy(int leader, List<Integer> replicas) {
        admin.topics.put(
                "t",
                new TopicDescription(
                        "t",
                        new Uuid(0, 1),
                        false,
                        List.of(new PartitionDescription(0, leader, 0, replicas, replicas))));
    }

    private int leader(int partition) {
        TopicDescription topic = admin.topics.get("t");
        return topic == null ? -1 : topic.partitions().get(partition).leader();
    }

    private int reassign(String... arguments) {
        return run((c, a) -> new PartitionReassign(c, a, () -> now, this::onPause), arguments);
    }

    private int run(BiFunction<Console, AdminFactory, Callable<Integer>> command, String... arguments) {
        return console.run(c -> command.apply(c, servers -> admin), arguments);
    }
}
