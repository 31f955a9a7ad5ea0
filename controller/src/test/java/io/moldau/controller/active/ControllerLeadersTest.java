package io.moldau.controller.active;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.controller.cluster.TopicImage;
import io.moldau.controller.membership.LogDirNotifier;
import io.moldau.controller.policy.ElectionType;
import io.moldau.controller.policy.IsrChangeRequest;
import io.moldau.controller.policy.NewTopic;
import io.moldau.controller.policy.Result;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.wire.Uuid;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Leaders are elected when brokers come and go. */
class ControllerLeadersTest extends ControllerScene {

    @Test
    void aDeadLeaderIsReplacedAndFollowsWhenItIsBack() {
        Node one = new Node(1).start();
        Node two = new Node(2).start();
        one.create(new NewTopic("t", -1, -1, Map.of(0, List.of(2, 1), 1, List.of(2, 1)), Map.of()));
        one.brokers.drain();

        two.store.expire();
        scheduler.runReady();
        assertThat(one.brokers.drain())
                .containsExactly(
                        "1 UpdateMetadata controller=1/1 live=[1]",
                        "1 LeaderAndIsr t-0 leader=1/1 isr=[1] t-1 leader=1/1 isr=[1]",
                        "1 UpdateMetadata controller=1/1 live=[1] t-0 leader=1/1 t-1 leader=1/1");
        assertThat(tree.text("/brokers/topics/t/partitions/0/state")).contains("\"leader\":1", "\"leader_epoch\":1");

        two.store.reconnect();
        scheduler.runReady();
        assertThat(one.brokers.drain())
                .containsExactly(
                        "1 UpdateMetadata controller=1/1 live=[1, 2]",
                        "2 UpdateMetadata controller=1/1 live=[1, 2] t-0 leader=1/1 t-1 leader=1/1",
                        "2 LeaderAndIsr t-0 leader=1/1 isr=[1] t-1 leader=1/1 isr=[1]");
    }

    @Test
    void partitionsWithoutALeaderGoBeforeThoseThatOnlyLoseAFollower() {
        Node one = new Node(1).start();
        Node two = new Node(2).start();
        one.create(new NewTopic("t", -1, -1, Map.of(0, List.of(1, 2), 1, List.of(2, 1)), Map.of()));
        one.brokers.drain();

        two.store.expire();
        scheduler.runReady();

        assertThat(one.brokers.drain())
                .containsExactly(
                        "1 UpdateMetadata controller=1/1 live=[1]",
                        "1 LeaderAndIsr t-1 leader=1/1 isr=[1]",
                        "1 UpdateMetadata controller=1/1 live=[1] t-1 leader=1/1",
                        "1 LeaderAndIsr t-0 leader=1/1 isr=[1]",
                        "1 UpdateMetadata controller=1/1 live=[1] t-0 leader=1/1");
    }

    /** Of 2,500 leader changes, one in the second transaction finds another version in the store. */
    @Test
    void everyPartitionHasALeaderAfterOneOfSeveralTransactionsFailed() {
        Node one = new Node(1).start();
        Node two = new Node(2).start();
        one.create(topic("t", 2_500, 2));
        String path = StorePaths.partitionState("t", 1_500);
        one.write(StoreOp.set(path, bytes(Objects.requireNonNull(tree.text(path))), 0));

        two.store.expire();
        scheduler.runReady();
        scheduler.advance(1_000);
        assertEveryPartitionIsLedBy(1, one, 2_500);
    }

    /** The writes take effect, and their answers are lost. */
    @Test
    void everyPartitionHasALeaderAfterTheConnectionBrokeWithTransactionsInFlight() {
        Node one = new Node(1).start();
        Node two = new Node(2).start();
        one.create(topic("t", 2_500, 2));
        one.store.loseAnswersOfCommits(2);
        two.store.expire();
        scheduler.runReady();
        scheduler.advance(1_000);
        assertEveryPartitionIsLedBy(1, one, 2_500);
    }

    private void assertEveryPartitionIsLedBy(int leader, Node controller, int partitions) {
        controller.loop.call(() -> {
            TopicImage topic = Objects.requireNonNull(
                    controller.controller.image().orElseThrow().topic("t"));
            assertThat(topic.partitions()).hasSize(partitions);
            topic.partitions().forEach((number, partition) -> {
                assertThat(partition.isLedBy(leader))
                        .as("%d in the image", number)
                        .isTrue();
                assertThat(tree.text(StorePaths.partitionState("t", number)))
                        .contains("\"leader\":" + leader, "\"isr\":[" + leader + "]");
            });
        });
        assertThat(controller.brokers.received.stream().filter(line -> line.startsWith(leader + " LeaderAndIsr")))
                .anySatisfy(line -> assertThat(line).contains("t-" + (partitions - 1) + " leader=" + leader));
    }

    @Test
    void aBrokerThatRefusesConnectionsIsReplacedWhileItsSessionIsAlive() {
        Node one = new Node(1).start();
        new Node(2).start();
        new Node(3).start();
        one.create(new NewTopic("t", -1, -1, Map.of(0, List.of(2, 1, 3)), Map.of()));
        one.brokers.drain();
        one.brokers.refuse(2);
        scheduler.runReady();
        assertThat(tree.paths()).contains("/brokers/ids/2");
        assertThat(one.brokers.drain())
                .containsExactly(
                        "1 UpdateMetadata controller=1/1 live=[1, 3]",
                        "3 UpdateMetadata controller=1/1 live=[1, 3]",
                        "1 LeaderAndIsr t-0 leader=1/1 isr=[1, 3]",
                        "3 LeaderAndIsr t-0 leader=1/1 isr=[1, 3]",
                        "1 UpdateMetadata controller=1/1 live=[1, 3] t-0 leader=1/1",
                        "3 UpdateMetadata controller=1/1 live=[1, 3] t-0 leader=1/1");

        one.brokers.accept(2);
        scheduler.advance(Suspects.PROBE_MS);
        assertThat(one.brokers.drain())
                .containsSubsequence(
                        "2 UpdateMetadata controller=1/1 live=[1, 2, 3] t-0 leader=1/1",
                        "2 LeaderAndIsr t-0 leader=1/1 isr=[1, 3]");
    }

    @Test
    void aSuspectIsNoneAnyMoreAfterItsSession() {
        Node one = new Node(1).start();
        Node two = new Node(2).start();
        one.brokers.refuse(2);
        scheduler.runReady();
        two.store.expire();
        scheduler.runReady();
        one.brokers.drain();
        two.store.reconnect();
        scheduler.runReady();
        assertThat(one.brokers.drain()).contains("2 UpdateMetadata controller=1/1 live=[1, 2]");
    }

    @Test
    void twoSuspectsAreIndependent() {
        Node one = new Node(1).start();
        new Node(2).start();
        new Node(3).start();
        one.brokers.refuse(2);
        scheduler.runReady();
        one.brokers.refuse(3);
        scheduler.runReady();
        assertThat(one.brokers.drain()).endsWith("1 UpdateMetadata controller=1/1 live=[1]");
        one.brokers.accept(2);
        scheduler.advance(Suspects.PROBE_MS);
        assertThat(one.brokers.drain()).contains("2 UpdateMetadata controller=1/1 live=[1, 2]");
    }

    @Test
    void aWrongSuspicionChangesNothing() {
        Node one = new Node(1).start();
        new Node(2).start();
        one.brokers.drain();
        one.controller.suspect(2);
        scheduler.advance(5_000);
        assertThat(one.brokers.drain()).isEmpty();
    }

    @Test
    void aBrokerInControlledShutdownStopsLeadingAndFetching() {
        Node one = new Node(1).start();
        Node two = new Node(2).start();
        one.create(new NewTopic("t", -1, -1, Map.of(0, List.of(2, 1), 1, List.of(1, 2)), Map.of()));
        one.brokers.drain();
        List<Optional<Result<List<TopicPartition>>>> answers = new ArrayList<>();
        one.controller.shutDownBroker(2, tree.czxid("/brokers/ids/2"), answers::add);
        scheduler.runReady();
        assertThat(answers.get(0).orElseThrow().value()).isEqualTo(List.of());
        assertThat(one.brokers.drain())
                .containsExactly(
                        "1 LeaderAndIsr t-0 leader=1/1 isr=[1] t-1 leader=1/1 isr=[1]",
                        "2 LeaderAndIsr t-0 leader=1/1 isr=[1] t-1 leader=1/1 isr=[1]",
                        "1 UpdateMetadata controller=1/1 live=[1, 2] t-0 leader=1/1 t-1 leader=1/1",
                        "2 UpdateMetadata controller=1/1 live=[1, 2] t-0 leader=1/1 t-1 leader=1/1",
                        "2 StopReplica t-0 t-1");
        assertThat(two.isController()).isFalse();
    }

    @Test
    void aPreferredLeaderIsElectedOnDemand() {
        Node one = new Node(1).start();
        Node two = new Node(2).start();
        Uuid id = Objects.requireNonNull(one.create(new NewTopic("t", -1, -1, Map.of(0, List.of(2, 1)), Map.of()))
                        .orElseThrow()
                        .get(0)
                        .value())
                .id();
        two.store.expire();
        scheduler.runReady();
        two.store.reconnect();
        scheduler.runReady();
        TopicPartition partition = new TopicPartition("t", 0);
        assertThat(elect(one, partition).error()).isEqualTo(ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE);
        one.controller.changeIsr(
                1,
                tree.czxid("/brokers/ids/1"),
                List.of(new IsrChangeRequest("", id, 0, 1, 1, List.of(1, 2), Map.of(), 0)),
                answer -> {});
        scheduler.runReady();
        assertThat(elect(one, partition).value()).isEqualTo(2);
        assertThat(elect(one, partition).error()).isEqualTo(ErrorCode.ELECTION_NOT_NEEDED);
    }

    private Result<Integer> elect(Node at, TopicPartition partition) {
        List<Optional<Map<TopicPartition, Result<Integer>>>> answers = new ArrayList<>();
        at.controller.electLeaders(ElectionType.PREFERRED, Optional.of(List.of(partition)), answers::add);
        scheduler.runReady();
        return Objects.requireNonNull(answers.get(0).orElseThrow().get(partition));
    }

    @Test
    void aBrokerThatMayHaveLostWritesLeavesEveryIsr() {
        Node one = new Node(1).start();
        Node two = new Node(2).start();
        one.create(new NewTopic("t", -1, -1, Map.of(0, List.of(2, 1)), Map.of()));
        one.create(new NewTopic("alone", -1, -1, Map.of(0, List.of(2)), Map.of()));
        two.store.suspend();
        Node crashed = new Node(2, true).start();
        assertThat(tree.text("/brokers/topics/t/partitions/0/state")).contains("\"leader\":1", "\"isr\":[1]");
        assertThat(tree.text("/brokers/topics/alone/partitions/0/state")).contains("\"leader\":2", "\"isr\":[2]");
        assertThat(tree.text("/brokers/ids/2")).contains("\"moldau_lost_writes\":true");
        crashed.loop.call(crashed.registrar::clearLastRun);
        scheduler.runReady();
        assertThat(tree.text("/brokers/ids/2")).doesNotContain("lost");
    }

    /** The first controller dies while it asks; a broker dies while the second one does. */
    @Test
    void afterACrashOfAllMachinesTheLongestLogLeads() {
        Node one = new Node(1).start();
        Node two = new Node(2).start();
        Node three = new Node(3).start();
        one.create(new NewTopic("t", -1, -1, Map.of(0, List.of(1, 2, 3), 1, List.of(3, 1, 2)), Map.of()));
        one.create(new NewTopic("alone", -1, -1, Map.of(0, List.of(3)), Map.of()));
        List.of(three, two, one).forEach(node -> node.store.expire());
        scheduler.runReady();

        Node first = new Node(1, true);
        first.brokers.silence(2);
        first.start();
        Node second = new Node(2, true);
        second.brokers.silence(3);
        second.brokers.endOffsets.putAll(Map.of(1, 7L, 2, 9L, 3, 8L));
        second.start();
        assertThat(first.brokers.drain()).noneMatch(line -> line.contains("DescribeLogEnds"));
        Node third = new Node(3, true).start();
        assertThat(first.brokers.drain())
                .contains("1 DescribeLogEnds t-0 t-1", "2 DescribeLogEnds t-0 t-1", "3 DescribeLogEnds t-0 t-1");
        assertThat(tree.text("/brokers/topics/t/partitions/0/state")).contains("\"leader\":-1", "\"isr\":[]");
        assertThat(tree.text("/brokers/topics/alone/partitions/0/state")).contains("\"leader\":3");

        first.store.expire();
        scheduler.runReady();
        assertThat(second.isController()).isTrue();
        first.store.reconnect();
        scheduler.runReady();
        assertThat(tree.text("/brokers/topics/t/partitions/0/state")).contains("\"leader\":-1");
        third.store.expire();
        scheduler.runReady();
        second.brokers.unsilence(3);
        third.store.reconnect();
        scheduler.runReady();
        assertThat(tree.text("/brokers/topics/t/partitions/0/state")).contains("\"leader\":2", "\"isr\":[2]");
        assertThat(tree.text("/brokers/topics/t/partitions/1/state")).contains("\"leader\":2", "\"isr\":[2]");
    }

    /** Both machines lose power. Broker 3 leaves the ISR as its session ends first, but may have the longest log. */
    @Test
    void aReplicaThatLeftTheIsrIsWaitedForFiveMinutes() {
        Node one = new Node(1).start();
        Node two = new Node(2).start();
        Node three = new Node(3).start();
        one.create(new NewTopic("t", -1, -1, Map.of(0, List.of(2, 3)), Map.of()));
        three.store.expire();
        scheduler.runReady();
        two.store.expire();
        scheduler.runReady();

        new Node(2, true).start();
        scheduler.advance(299_000);
        assertThat(tree.text("/brokers/topics/t/partitions/0/state")).contains("\"leader\":-1", "\"isr\":[]");
        scheduler.advance(1_000);
        assertThat(tree.text("/brokers/topics/t/partitions/0/state")).contains("\"leader\":2", "\"isr\":[2]");
    }

    @Test
    void theMarkOfLostWritesIsClearedEvenIfTheConnectionBreaksAtThatMoment() {
        new Node(1).start();
        Node crashed = new Node(2, true).start();
        crashed.store.suspend();
        crashed.loop.call(crashed.registrar::clearLastRun);
        scheduler.runReady();
        assertThat(tree.text("/brokers/ids/2")).contains("\"moldau_lost_writes\":true");
        crashed.store.reconnect();
        scheduler.advance(2_000);
        assertThat(tree.text("/brokers/ids/2")).doesNotContain("lost");
    }

    @Test
    void replicasOnAFailedLogDirectoryLeadNothing() {
        Node one = new Node(1).start();
        Node two = new Node(2).start();
        one.create(new NewTopic("t", -1, -1, Map.of(0, List.of(2, 1), 1, List.of(2, 1)), Map.of()));
        one.create(new NewTopic("alone", -1, -1, Map.of(0, List.of(2)), Map.of()));
        one.brokers.failLogDir(2, "t-0");
        one.brokers.failLogDir(2, "alone-0");
        one.brokers.drain();

        two.loop.call(() -> new LogDirNotifier(two.store, two.loop, 2).onFailure());
        scheduler.runReady();
        assertThat(one.brokers.drain())
                .startsWith(
                        "2 LeaderAndIsr alone-0 leader=2/0 isr=[2] t-0 leader=2/0 isr=[2, 1] t-1 leader=2/0 isr=[2, 1]")
                .contains("1 LeaderAndIsr t-0 leader=1/1 isr=[1]");
        assertThat(tree.text("/brokers/topics/t/partitions/0/state")).contains("\"leader\":1", "\"isr\":[1]");
        assertThat(tree.text("/brokers/topics/t/partitions/1/state")).contains("\"leader\":2", "\"isr\":[2,1]");
        assertThat(tree.text("/brokers/topics/alone/partitions/0/state")).contains("\"leader\":-1", "\"isr\":[2]");
        assertThat(tree.paths()).noneMatch(path -> path.startsWith(StorePaths.LOG_DIR_EVENTS + "/"));
        assertThat(elect(one, new TopicPartition("t", 0)).error()).isEqualTo(ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE);
    }

    @Test
    void aReplacedLogDirectoryIsOnlineAfterTheNextStart() {
        Node one = new Node(1).start();
        Node two = new Node(2).start();
        one.create(new NewTopic("t", -1, -1, Map.of(0, List.of(2)), Map.of()));
        one.brokers.failLogDir(2, "t-0");
        two.loop.call(() -> new LogDirNotifier(two.store, two.loop, 2).onFailure());
        scheduler.runReady();
        assertThat(tree.text("/brokers/topics/t/partitions/0/state")).contains("\"leader\":-1");
        one.brokers.mendLogDirs();
        two.store.expire();
        scheduler.runReady();
        two.store.reconnect();
        scheduler.runReady();
        assertThat(tree.text("/brokers/topics/t/partitions/0/state")).contains("\"leader\":2");
    }

    @Test
    void theLastInSyncReplicaThatMayHaveLostWritesLeadsUnderNoController() {
        Node one = new Node(1).start();
        Node two = new Node(2).start();
        one.create(new NewTopic("t", -1, -1, Map.of(0, List.of(2, 1)), Map.of()));
        one.store.expire();
        scheduler.runReady();
        assertThat(tree.text("/brokers/topics/t/partitions/0/state")).contains("\"leader\":2", "\"isr\":[2]");
        two.store.expire();
        scheduler.runReady();
        Node crashed = new Node(2, true);
        crashed.brokers.silence(2);
        crashed.start();
        assertThat(crashed.isController()).isTrue();
        one.store.reconnect();
        scheduler.runReady();
        assertThat(tree.text("/brokers/topics/t/partitions/0/state")).contains("\"leader\":-1", "\"isr\":[]");
        crashed.loop.call(crashed.registrar::clearLastRun);
        crashed.store.expire();
        scheduler.runReady();
        assertThat(one.isController()).isTrue();
        assertThat(tree.text("/brokers/topics/t/partitions/0/state")).contains("\"leader\":-1", "\"isr\":[]");
        List<Optional<Map<TopicPartition, Result<Integer>>>> answers = new ArrayList<>();
        one.controller.electLeaders(ElectionType.UNCLEAN, Optional.empty(), answers::add);
        scheduler.runReady();
        assertThat(tree.text("/brokers/topics/t/partitions/0/state")).contains("\"leader\":1", "\"isr\":[1]");
    }
}
