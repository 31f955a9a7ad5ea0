package io.moldau.controller.active;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.controller.policy.ElectionType;
import io.moldau.controller.policy.IsrChangeRequest;
import io.moldau.controller.policy.NewTopic;
import io.moldau.controller.policy.PartitionOverride;
import io.moldau.controller.policy.Result;
import io.moldau.controller.store.ProducerIdBlocks;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.wire.Uuid;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Elections that compare logs, and an operator's override. Topic t has one partition. */
class CompetingLogsTest extends ControllerScene {

    private static final TopicPartition KEY = new TopicPartition("t", 0);
    private static final String UNCLEAN = "unclean.leader.election.enable";

    private final Node one = new Node(1).start();
    private final Node two = new Node(2).start();
    private final Node three = new Node(3).start();

    private Uuid create(Map<String, String> settings, Integer... replicas) {
        NewTopic topic = new NewTopic("t", -1, -1, Map.of(0, List.of(replicas)), settings);
        return Objects.requireNonNull(one.create(topic).orElseThrow().get(0).value())
                .id();
    }

    private String state() {
        return String.valueOf(tree.text("/brokers/topics/t/partitions/0/state"));
    }

    /** Broker 3 is the only in-sync replica, and dies; broker 2 has more than broker 1. */
    private void loseTheIsr(Map<String, String> settings) {
        Uuid id = create(settings, 3, 1, 2);
        one.brokers.endOffsets.putAll(Map.of(1, 1_000L, 2, 2_000L));
        IsrChangeRequest alone = new IsrChangeRequest("", id, 0, 0, 0, List.of(3), Map.of(), 0);
        one.controller.changeIsr(3, tree.czxid("/brokers/ids/3"), List.of(alone), answer -> {});
        scheduler.runReady();
        three.store.expire();
        scheduler.runReady();
    }

    private List<Result<Integer>> elect() {
        List<Result<Integer>> results = new ArrayList<>();
        one.controller.electLeaders(
                ElectionType.UNCLEAN,
                Optional.empty(),
                answer -> results.addAll(answer.orElseThrow().values()));
        scheduler.runReady();
        return results;
    }

    private Result<Integer> override(Uuid id, int expectedEpoch, List<Integer> replicas, int leader, int minEpoch) {
        List<Result<Integer>> results = new ArrayList<>();
        one.controller.overridePartition(
                new PartitionOverride(KEY, id, expectedEpoch, replicas, leader, minEpoch),
                answer -> results.add(answer.orElseThrow()));
        scheduler.runReady();
        return results.get(0);
    }

    @ParameterizedTest
    @CsvSource({"1, 2", "2, 1"})
    void aReplicaWithAnotherTopicsLogLeavesTheIsrOnce(int refusing, int other) {
        Uuid id = create(Map.of(), 1, 2);
        one.brokers.topicIds.put(other, id);
        one.brokers.withOtherTopic.add(refusing);
        one.controller.reassign(Map.of(KEY, Optional.of(List.of(1, 2, 3))), true, answer -> {});
        scheduler.runReady();
        assertThat(state()).contains("\"leader\":" + other, "\"isr\":[" + other + "]", "\"leader_epoch\":2");
    }

    @Test
    void theIsrStaysIfNoLogHasTheTopicsId() {
        create(Map.of(), 1, 2);
        one.brokers.topicIds.putAll(Map.of(1, new Uuid(7, 7), 2, new Uuid(7, 7)));
        one.brokers.withOtherTopic.addAll(List.of(1, 2));
        one.controller.reassign(Map.of(KEY, Optional.of(List.of(1, 2, 3))), true, answer -> {});
        scheduler.runReady();
        assertThat(state()).contains("\"leader\":1", "\"isr\":[1,2]", "\"leader_epoch\":1");
    }

    @Test
    void anOperatorElectsTheLongestLog() {
        loseTheIsr(Map.of());
        assertThat(state()).contains("\"leader\":-1");
        assertThat(elect()).containsExactly(Result.of(2));
        assertThat(state()).contains("\"leader\":2", "\"isr\":[2]");
    }

    @Test
    void anOperatorLearnsOfAReplicaThatDoesNotAnswer() {
        loseTheIsr(Map.of());
        one.brokers.silence(2);
        List<Result<Integer>> results = elect();
        scheduler.advance(UncleanElections.REQUEST_WAIT_MS);
        assertThat(results).hasSize(1);
        assertThat(results.get(0).message()).startsWith("broker 2 has not said where its log ends");
        assertThat(state()).contains("\"leader\":-1");
    }

    @Test
    void theSettingElectsTheLongestLog() {
        loseTheIsr(Map.of(UNCLEAN, "true"));
        assertThat(state()).contains("\"leader\":2", "\"isr\":[2]");
    }

    @Test
    void theSettingDoesNotWaitForEver() {
        one.brokers.silence(2);
        loseTheIsr(Map.of(UNCLEAN, "true"));
        assertThat(state()).contains("\"leader\":-1");
        scheduler.advance(UncleanElections.AUTOMATIC_WAIT_MS);
        assertThat(state()).contains("\"leader\":1", "\"isr\":[1]");
    }

    @Test
    void theOnlyReplicaGetsAnEpochAboveItsLog() {
        one.brokers.logEpochs.put(2, 7);
        create(Map.of(), 2);
        assertThat(state()).contains("\"leader\":2", "\"leader_epoch\":1008");
    }

    @Test
    void logsAreComparedWhenTheLeaderKnowsAHigherEpochThanTheStore() {
        one.brokers.logEpochs.putAll(Map.of(1, 7, 2, 9, 3, 8));
        create(Map.of(), 1, 2, 3);
        assertThat(state()).contains("\"leader\":2", "\"leader_epoch\":1009", "\"isr\":[2]");
    }

    @Test
    void aSuspendedPartitionWaitsForItsOperator() {
        Uuid id = create(Map.of(UNCLEAN, "true"), 1, 2);
        assertThat(override(id, 0, List.of(), -1, -1)).isEqualTo(Result.of(1));
        one.store.expire();
        scheduler.runReady();
        one.store.reconnect();
        scheduler.advance(600_000);
        assertThat(two.isController()).isTrue();
        assertThat(state()).contains("\"leader\":-1", "\"leader_epoch\":1,", "\"isr\":[]");
    }

    @Test
    void anOverrideAppointsANewReplica() {
        Uuid id = create(Map.of(), 1, 2);
        assertThat(override(id, -1, List.of(3, 1), 3, 40)).isEqualTo(Result.of(41));
        assertThat(tree.text("/brokers/topics/t")).contains("\"0\":[3,1]");
        assertThat(one.brokers.drain()).contains("3 LeaderAndIsr t-0 leader=3/41 isr=[3]", "2 StopReplica t-0 delete");
    }

    @Test
    void aWrongOverrideChangesNothing() {
        Uuid id = create(Map.of(), 1, 2);
        String before = state();
        assertThat(Stream.of(
                        override(new Uuid(1, 1), -1, List.of(), 1, 0),
                        override(id, 3, List.of(), 1, 0),
                        override(id, 0, List.of(), 3, 0),
                        override(id, 0, List.of(1), -1, 0),
                        override(id, 0, List.of(1, 2, 9), 9, 0),
                        override(id, 0, List.of(), 1, Integer.MAX_VALUE)))
                .map(Result::error)
                .containsExactly(
                        ErrorCode.INCONSISTENT_TOPIC_ID,
                        ErrorCode.FENCED_LEADER_EPOCH,
                        ErrorCode.INVALID_REPLICA_ASSIGNMENT,
                        ErrorCode.INVALID_REPLICA_ASSIGNMENT,
                        ErrorCode.INVALID_REPLICA_ASSIGNMENT,
                        ErrorCode.INVALID_REQUEST);
        assertThat(state()).isEqualTo(before);
    }

    @Test
    void producerIdsContinueAboveThoseOfARestoredStore() {
        List<Long> firstIds = new ArrayList<>();
        ProducerIdBlocks blocks = new ProducerIdBlocks(one.store);
        one.loop.call(() -> blocks.skipUsed(
                1,
                5_000,
                skipped -> blocks.allocate(1, next -> firstIds.add(next.value().firstId()))));
        scheduler.runReady();
        assertThat(firstIds).containsExactly(5_001_000L);
    }
}
