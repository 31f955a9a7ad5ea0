package io.moldau.controller.active;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.controller.cluster.LeaderAndIsr;
import io.moldau.controller.cluster.LeaderRecoveryState;
import io.moldau.controller.policy.IsrChangeRequest;
import io.moldau.controller.policy.IsrChangeResult;
import io.moldau.controller.policy.NewTopic;
import io.moldau.controller.policy.Result;
import io.moldau.controller.store.ConfigWriter;
import io.moldau.controller.store.PartitionStateNode;
import io.moldau.controller.store.PreferredElectionNode;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.TopicNode;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.wire.Uuid;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** ISR changes, reassignments and unclean elections. */
class ControllerReplicasTest extends ControllerScene {

    @Test
    void anIsrChangeOfALeaderNeedsUpdateMetadataOnly() {
        Node one = new Node(1).start();
        new Node(2).start();
        Uuid id = Objects.requireNonNull(one.create(new NewTopic("t", -1, -1, Map.of(0, List.of(2, 1)), Map.of()))
                        .orElseThrow()
                        .get(0)
                        .value())
                .id();
        one.brokers.drain();
        IsrChangeRequest proposal = new IsrChangeRequest("", id, 0, 0, 0, List.of(2), Map.of(), 0);
        for (int attempt = 0; attempt < 2; attempt++) {
            List<Optional<Result<List<IsrChangeResult>>>> answers = new ArrayList<>();
            one.controller.changeIsr(2, tree.czxid("/brokers/ids/2"), List.of(proposal), answers::add);
            scheduler.runReady();
            IsrChangeResult answer =
                    Objects.requireNonNull(answers.get(0).orElseThrow().value()).get(0);
            assertThat(answer.error()).isEqualTo(ErrorCode.NONE);
            assertThat(Objects.requireNonNull(answer.leadership()).partitionEpoch())
                    .isEqualTo(1);
        }
        assertThat(tree.text("/brokers/topics/t/partitions/0/state")).contains("\"leader_epoch\":0", "\"isr\":[2]");
        assertThat(one.brokers.drain())
                .containsExactly(
                        "1 UpdateMetadata controller=1/1 live=[1, 2] t-0 leader=2/0",
                        "2 UpdateMetadata controller=1/1 live=[1, 2] t-0 leader=2/0");
    }

    private Uuid topicOn(Node controller, Integer... replicas) {
        return Objects.requireNonNull(controller
                        .create(new NewTopic("t", -1, -1, Map.of(0, List.of(replicas)), Map.of()))
                        .orElseThrow()
                        .get(0)
                        .value())
                .id();
    }

    private Result<Boolean> reassign(Node at, Optional<List<Integer>> target) {
        List<Optional<Map<TopicPartition, Result<Boolean>>>> answers = new ArrayList<>();
        at.controller.reassign(Map.of(new TopicPartition("t", 0), target), true, answers::add);
        scheduler.runReady();
        return Objects.requireNonNull(answers.get(0).orElseThrow().get(new TopicPartition("t", 0)));
    }

    private void inSync(Node at, Uuid id, int leader, int leaderEpoch, int partitionEpoch, Integer... isr) {
        List<Optional<Result<List<IsrChangeResult>>>> answers = new ArrayList<>();
        at.controller.changeIsr(
                leader,
                tree.czxid("/brokers/ids/" + leader),
                List.of(new IsrChangeRequest("", id, 0, leaderEpoch, partitionEpoch, List.of(isr), Map.of(), 0)),
                answers::add);
        scheduler.runReady();
        assertThat(Objects.requireNonNull(answers.get(0).orElseThrow().value())
                        .get(0)
                        .error())
                .isEqualTo(ErrorCode.NONE);
    }

    @Test
    void aRestartedReplicaJoinsTheIsrOnlyWithItsNewBrokerEpoch() {
        Node one = new Node(1).start();
        Node two = new Node(2).start();
        Uuid id = topicOn(one, 1, 2);
        inSync(one, id, 1, 0, 0, 1);
        long before = tree.czxid("/brokers/ids/2");
        two.store.expire();
        scheduler.runReady();
        two.store.reconnect();
        scheduler.runReady();
        assertThat(proposeTwo(one, id, before)).isEqualTo(ErrorCode.INELIGIBLE_REPLICA);
        assertThat(proposeTwo(one, id, tree.czxid("/brokers/ids/2"))).isEqualTo(ErrorCode.NONE);
    }

    /** Kafka 2.8 would never withdraw a refused proposal. */
    @Test
    void anOldLeaderThatProposesADeadReplicaGetsANewEpoch() {
        Node one = new Node(1).start();
        Node two = new Node(2).start();
        topicOn(one, 1, 2);
        two.store.expire();
        scheduler.runReady();
        one.brokers.drain();
        assertThat(proposeByName(one, "missing")).isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(proposeByName(one, "t")).isEqualTo(ErrorCode.FENCED_LEADER_EPOCH);
        assertThat(tree.text("/brokers/topics/t/partitions/0/state")).contains("\"leader_epoch\":2", "\"isr\":[1]");
        assertThat(one.brokers.drain()).anyMatch(line -> line.startsWith("1 LeaderAndIsr"));
    }

    @Test
    void aBrokerWithoutAnEpochShutsDownAndAnOldLeaderMayStillAddIt() {
        Node one = new Node(1).start();
        new Node(2).start();
        topicOn(one, 1, 2);
        one.controller.shutDownBroker(2, -1, answer -> {});
        scheduler.runReady();
        assertThat(tree.text("/brokers/topics/t/partitions/0/state")).contains("\"isr\":[1]");
        assertThat(proposeByName(one, "t")).isEqualTo(ErrorCode.NONE);
        assertThat(tree.text("/brokers/topics/t/partitions/0/state")).contains("\"isr\":[1,2]");
    }

    private ErrorCode proposeByName(Node at, String topic) {
        List<Optional<Result<List<IsrChangeResult>>>> answers = new ArrayList<>();
        IsrChangeRequest proposal = new IsrChangeRequest(topic, Uuid.ZERO, 0, 1, 1, List.of(1, 2), Map.of(), 0);
        at.controller.changeIsr(1, tree.czxid("/brokers/ids/1"), List.of(proposal), answers::add);
        scheduler.runReady();
        return Objects.requireNonNull(answers.get(0).orElseThrow().value())
                .get(0)
                .error();
    }

    private ErrorCode proposeTwo(Node at, Uuid id, long epochOfTwo) {
        List<Optional<Result<List<IsrChangeResult>>>> answers = new ArrayList<>();
        IsrChangeRequest proposal = new IsrChangeRequest("", id, 0, 0, 1, List.of(1, 2), Map.of(2, epochOfTwo), 0);
        at.controller.changeIsr(1, tree.czxid("/brokers/ids/1"), List.of(proposal), answers::add);
        scheduler.runReady();
        return Objects.requireNonNull(answers.get(0).orElseThrow().value())
                .get(0)
                .error();
    }

    @Test
    void aReassignmentCompletesOnceTheNewReplicasAreInSync() {
        Node one = new Node(1).start();
        new Node(2).start();
        new Node(3).start();
        Uuid id = topicOn(one, 1, 2);
        one.brokers.drain();
        assertThat(reassign(one, Optional.of(List.of(2, 3))).value()).isTrue();
        assertThat(tree.text("/brokers/topics/t"))
                .contains("{\"0\":[2,3,1]},\"adding_replicas\":{\"0\":[3]},\"removing_replicas\":{\"0\":[1]}");
        assertThat(one.brokers.drain())
                .contains("3 LeaderAndIsr t-0 leader=1/1 isr=[1, 2] new")
                .noneMatch(line -> line.contains("StopReplica"));

        inSync(one, id, 1, 1, 1, 1, 2, 3);
        assertThat(tree.text("/brokers/topics/t"))
                .contains("{\"0\":[2,3]},\"adding_replicas\":{},\"removing_replicas\":{}");
        assertThat(tree.text("/brokers/topics/t/partitions/0/state"))
                .contains("\"leader\":2,\"leader_epoch\":2", "\"isr\":[2,3]");
        assertThat(one.brokers.drain())
                .contains("2 LeaderAndIsr t-0 leader=2/2 isr=[2, 3]", "1 StopReplica t-0 delete");
    }

    /** Both may have lost power, and with it the last records. */
    @Test
    void noReplicaGoesWhileTheRemainingOnesAreSilent() {
        Node one = new Node(1).start();
        Node two = new Node(2).start();
        Node three = new Node(3).start();
        topicOn(one, 2, 3, 1);
        one.brokers.silence(2);
        one.brokers.silence(3);
        List<Object> answers = new ArrayList<>();
        one.controller.reassign(Map.of(new TopicPartition("t", 0), Optional.of(List.of(2, 3))), true, answers::add);
        scheduler.runReady();
        assertThat(answers).isEmpty();

        two.store.expire();
        three.store.expire();
        scheduler.runReady();
        assertThat(answers).hasSize(1);
        assertThat(tree.text("/brokers/topics/t/partitions/0/state")).contains("\"leader\":1", "\"isr\":[1]");
        assertThat(one.brokers.drain()).noneMatch(line -> line.contains("StopReplica"));
    }

    @Test
    void anIsrThatGrowsAheadOfTheDecisionIsNoAnswer() {
        Node one = new Node(1).start();
        new Node(2).start();
        Uuid id = topicOn(one, 1, 2);
        inSync(one, id, 1, 0, 0, 1);
        one.brokers.silence(2);
        var grown = new IsrChangeRequest("", id, 0, 0, 1, List.of(1, 2), Map.of(), 0);
        one.controller.changeIsr(1, tree.czxid("/brokers/ids/1"), List.of(grown), answer -> {});
        one.controller.reassign(Map.of(new TopicPartition("t", 0), Optional.of(List.of(2))), true, answer -> {});
        scheduler.runReady();
        assertThat(tree.text("/brokers/topics/t/partitions/0/state")).contains("\"isr\":[1,2]");
        assertThat(one.brokers.drain()).noneMatch(line -> line.contains("StopReplica"));
    }

    @Test
    void aWaitingReassignmentDoesNotOverruleALaterOne() {
        Node one = new Node(1).start();
        Node two = new Node(2).start();
        topicOn(one, 1, 2);
        one.brokers.silence(2);
        List<Result<Boolean>> first = new ArrayList<>();
        one.controller.reassign(
                Map.of(new TopicPartition("t", 0), Optional.of(List.of(2))),
                true,
                answer -> first.addAll(answer.orElseThrow().values()));
        assertThat(reassign(one, Optional.of(List.of(2, 1))).value()).isTrue();
        two.store.expire();
        scheduler.runReady();
        assertThat(first).extracting(Result::error).containsExactly(ErrorCode.REASSIGNMENT_IN_PROGRESS);
        assertThat(tree.text("/brokers/topics/t")).contains("{\"0\":[2,1]}", "\"removing_replicas\":{}");
    }

    @Test
    void aReassignmentCompletesOnlyWhenATargetAnswers() {
        Node one = new Node(1).start();
        new Node(2).start();
        Uuid id = topicOn(one, 1);
        reassign(one, Optional.of(List.of(2)));
        one.brokers.silence(2);
        inSync(one, id, 1, 1, 1, 1, 2);
        assertThat(tree.text("/brokers/topics/t")).contains("{\"0\":[2,1]}");
    }

    @Test
    void aCancelledReassignmentRestoresTheOldReplicas() {
        Node one = new Node(1).start();
        new Node(2).start();
        topicOn(one, 1);
        assertThat(reassign(one, Optional.empty()).error()).isEqualTo(ErrorCode.NO_REASSIGNMENT_IN_PROGRESS);
        assertThat(reassign(one, Optional.of(List.of(2))).value()).isTrue();
        assertThat(reassign(one, Optional.of(List.of(2))).value()).isFalse();
        one.brokers.drain();
        assertThat(reassign(one, Optional.empty()).value()).isTrue();
        assertThat(tree.text("/brokers/topics/t")).contains("{\"0\":[1]},\"adding_replicas\":{}");
        assertThat(one.brokers.drain()).contains("2 StopReplica t-0 delete");
    }

    @Test
    void theNextControllerContinuesAReassignment() {
        Node one = new Node(1).start();
        Node two = new Node(2).start();
        new Node(3).start();
        Uuid id = topicOn(one, 2);
        reassign(one, Optional.of(List.of(3)));
        one.store.expire();
        scheduler.runReady();
        assertThat(two.isController()).isTrue();
        assertThat(two.brokers.drain()).contains("3 LeaderAndIsr t-0 leader=2/2 isr=[2] new");
        inSync(two, id, 2, 2, 2, 2, 3);
        assertThat(tree.text("/brokers/topics/t")).contains("{\"0\":[3]},\"adding_replicas\":{}");
    }

    @Test
    void aRequestMayForbidAnotherReplicationFactor() {
        Node one = new Node(1).start();
        new Node(2).start();
        new Node(3).start();
        topicOn(one, 1);
        TopicPartition key = new TopicPartition("t", 0);
        List<ErrorCode> errors = new ArrayList<>();
        // While the partition moves it has two replicas, and its factor is still 1.
        for (List<Integer> target : List.of(List.of(1, 2), List.of(2), List.of(2, 3), List.of(3))) {
            one.controller.reassign(
                    Map.of(key, Optional.of(target)),
                    false,
                    answer -> answer.orElseThrow().values().forEach(result -> errors.add(result.error())));
            scheduler.runReady();
        }
        ErrorCode refused = ErrorCode.INVALID_REPLICATION_FACTOR;
        assertThat(errors).containsExactly(refused, ErrorCode.NONE, refused, ErrorCode.NONE);
    }

    @Test
    void anInvalidTargetIsRejected() {
        Node one = new Node(1).start();
        topicOn(one, 1);
        assertThat(reassign(one, Optional.of(List.of(7))).error()).isEqualTo(ErrorCode.INVALID_REPLICA_ASSIGNMENT);
        assertThat(reassign(one, Optional.of(List.of(1, 1))).error()).isEqualTo(ErrorCode.INVALID_REPLICA_ASSIGNMENT);
        assertThat(reassign(one, Optional.of(List.of())).error()).isEqualTo(ErrorCode.INVALID_REPLICA_ASSIGNMENT);
    }

    @Test
    void anIsrThatALeaderOfAnOldProtocolWroteIsSentToAllBrokers() {
        Node one = new Node(1).start();
        new Node(2).start();
        topicOn(one, 2, 1);
        one.brokers.drain();
        LeaderAndIsr written = new LeaderAndIsr(2, 0, List.of(2), LeaderRecoveryState.RECOVERED, 1, 1);
        one.write(StoreOp.set(StorePaths.partitionState("t", 0), PartitionStateNode.encode(written), 0));
        byte[] notification =
                "{\"version\":1,\"partitions\":[{\"topic\":\"t\",\"partition\":0}]}".getBytes(StandardCharsets.UTF_8);
        one.write(new StoreOp.Create(
                StorePaths.ISR_CHANGES + "/isr_change_", notification, StoreOp.Lifetime.PERSISTENT_SEQUENTIAL));
        assertThat(one.brokers.drain())
                .containsExactly(
                        "1 UpdateMetadata controller=1/1 live=[1, 2] t-0 leader=2/0",
                        "2 UpdateMetadata controller=1/1 live=[1, 2] t-0 leader=2/0");
        assertThat(tree.paths()).noneMatch(path -> path.startsWith(StorePaths.ISR_CHANGES + "/"));
        assertThat(reassign(one, Optional.of(List.of(2))).error()).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void anIsrNotificationWithoutATopicNameIsDeleted() {
        Node one = new Node(1).start();
        topicOn(one, 1);
        one.write(new StoreOp.Create(
                StorePaths.ISR_CHANGES + "/isr_change_",
                bytes("{\"version\":1,\"partitions\":[{\"topic\":\"\",\"partition\":0}]}"),
                StoreOp.Lifetime.PERSISTENT_SEQUENTIAL));
        scheduler.advance(1_000);
        assertThat(tree.paths()).noneMatch(path -> path.startsWith(StorePaths.ISR_CHANGES + "/"));
        assertThat(tree.text("/controller_epoch")).isEqualTo("1");
    }

    private static StoreOp isrNotification() {
        return new StoreOp.Create(
                StorePaths.ISR_CHANGES + "/isr_change_",
                bytes("{\"version\":1,\"partitions\":[{\"topic\":\"t\",\"partition\":0}]}"),
                StoreOp.Lifetime.PERSISTENT_SEQUENTIAL);
    }

    @Test
    void manyNotificationsAtOnceDoNotEndTheControllerEpoch() {
        Node one = new Node(1).start();
        topicOn(one, 1);
        for (int i = 0; i < 5; i++) {
            one.loop.call(() -> one.store.commit(List.of(isrNotification()), outcome -> outcome.value()));
            one.loop.execute(() -> one.store.commit(List.of(isrNotification()), outcome -> outcome.value()));
        }
        scheduler.advance(1_000);
        assertThat(tree.paths()).noneMatch(path -> path.startsWith(StorePaths.ISR_CHANGES + "/"));
        assertThat(tree.text("/controller_epoch")).isEqualTo("1");
    }

    @Test
    void aNotificationThatComesWhenTheConnectionBreaksIsReadLater() {
        Node one = new Node(1).start();
        topicOn(one, 1);
        one.loop.call(() -> one.store.commit(List.of(isrNotification()), outcome -> {}));
        one.store.suspend();
        scheduler.runReady();
        one.store.reconnect();
        scheduler.advance(1_000);
        assertThat(tree.paths()).noneMatch(path -> path.startsWith(StorePaths.ISR_CHANGES + "/"));
        assertThat(one.isController()).isTrue();
    }

    private static StoreOp written(String partitions) {
        return StoreOp.create(StorePaths.REASSIGNMENT, bytes("{\"version\":1,\"partitions\":[" + partitions + "]}"));
    }

    private static String wanted(int partition, Integer... replicas) {
        return "{\"topic\":\"t\",\"partition\":" + partition + ",\"replicas\":" + List.of(replicas) + "}";
    }

    @Test
    void aWrittenReassignmentIsCarriedOutAndItsNodeDeleted() {
        Node one = new Node(1).start();
        new Node(2).start();
        Uuid id = topicOn(one, 1);
        one.write(written(wanted(0, 2) + "," + wanted(7, 2)));
        assertThat(tree.text("/brokers/topics/t")).contains("{\"0\":[2,1]},\"adding_replicas\":{\"0\":[2]}");
        assertThat(tree.paths()).contains(StorePaths.REASSIGNMENT);

        inSync(one, id, 1, 1, 1, 1, 2);
        assertThat(tree.text("/brokers/topics/t")).contains("{\"0\":[2]},\"adding_replicas\":{}");
        assertThat(tree.paths()).doesNotContain(StorePaths.REASSIGNMENT);

        one.write(written(wanted(0, 2)));
        assertThat(tree.paths()).as("the replicas are the same").doesNotContain(StorePaths.REASSIGNMENT);
    }

    @Test
    void theNextControllerDeletesTheNodeOfAWrittenReassignment() {
        Node one = new Node(1).start();
        Node two = new Node(2).start();
        new Node(3).start();
        Uuid id = topicOn(one, 2);
        one.write(written(wanted(0, 3)));
        one.store.expire();
        scheduler.runReady();
        assertThat(two.isController()).isTrue();
        assertThat(tree.paths()).contains(StorePaths.REASSIGNMENT);
        inSync(two, id, 2, 2, 2, 2, 3);
        assertThat(tree.text("/brokers/topics/t")).contains("{\"0\":[3]},\"adding_replicas\":{}");
        assertThat(tree.paths()).doesNotContain(StorePaths.REASSIGNMENT);
    }

    @Test
    void anInvalidWrittenReassignmentIsDeleted() {
        Node one = new Node(1).start();
        topicOn(one, 1);
        one.write(written("{\"topic\":\"t\"}"));
        assertThat(tree.paths()).doesNotContain(StorePaths.REASSIGNMENT);
        for (String partitions : List.of(wanted(0, -1), wanted(0, 1, 1), wanted(0), wanted(-1, 1), "")) {
            one.write(written(partitions));
            assertThat(tree.paths()).as(partitions).doesNotContain(StorePaths.REASSIGNMENT);
        }
        assertThat(tree.text(StorePaths.CONTROLLER_EPOCH)).isEqualTo("1");
    }

    @Test
    void aWrittenReassignmentWaitsForABrokerThatIsDown() {
        Node one = new Node(1).start();
        Uuid id = topicOn(one, 1);
        one.write(written(wanted(0, 2)));
        assertThat(tree.paths()).contains(StorePaths.REASSIGNMENT);
        new Node(2).start();
        inSync(one, id, 1, 1, 1, 1, 2);
        assertThat(tree.text("/brokers/topics/t")).contains("{\"0\":[2]},\"adding_replicas\":{}");
        assertThat(tree.paths()).doesNotContain(StorePaths.REASSIGNMENT);
    }

    /** Tools read the progress there, and the next controller must not repeat what a request has cancelled. */
    @Test
    void theNodeOfAWrittenReassignmentKeepsOnlyWhatStillMoves() {
        Node one = new Node(1).start();
        new Node(2).start();
        new Node(3).start();
        List<Integer> here = List.of(1);
        one.create(new NewTopic("t", -1, -1, Map.of(0, here, 1, here, 2, here, 3, here), Map.of()));
        one.write(written(String.join(",", wanted(0, 1), wanted(1, 2), wanted(2, 2), wanted(3, 2), wanted(7, 2))));
        assertThat(tree.text(StorePaths.REASSIGNMENT))
                .isEqualTo("{\"version\":1,\"partitions\":[%s,%s,%s]}", wanted(1, 2), wanted(2, 2), wanted(3, 2));

        one.controller.reassign(
                Map.of(
                        new TopicPartition("t", 1),
                        Optional.empty(),
                        new TopicPartition("t", 2),
                        Optional.of(List.of(3))),
                true,
                results -> {});
        scheduler.runReady();
        assertThat(tree.text(StorePaths.REASSIGNMENT)).isEqualTo("{\"version\":1,\"partitions\":[%s]}", wanted(3, 2));
        one.store.loseAnswersOfCommits(1);
        one.create(topic("u", 1, 1));
        scheduler.advance(1_000);
        assertThat(tree.text(StorePaths.CONTROLLER_EPOCH)).isEqualTo("2");
        assertThat(tree.text("/brokers/topics/t")).contains("\"adding_replicas\":{\"2\":[3],\"3\":[2]}");
    }

    /** Partition t-0 prefers broker 2, and broker 1 leads it. */
    private Node withDisplacedLeader() {
        Node one = new Node(1).start();
        new Node(2).start();
        topicOn(one, 1, 2);
        one.write(written(wanted(0, 2, 1)));
        assertThat(tree.text(StorePaths.partitionState("t", 0))).contains("\"leader\":1,");
        return one;
    }

    private static StoreOp election(String json) {
        return StoreOp.create(PreferredElectionNode.PATH, bytes(json.replace('\'', '"')));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "nonsense",
                "{}",
                "{'partitions':[]}",
                "{'partitions':[7]}",
                "{'partitions':[{'topic':'t','partition':-1}]}"
            })
    void aWrittenElectionIsHeldAlsoAfterABadOne(String bad) {
        Node one = withDisplacedLeader();
        one.write(election(bad));
        assertThat(tree.paths()).doesNotContain(PreferredElectionNode.PATH);
        assertThat(tree.text(StorePaths.partitionState("t", 0))).contains("\"leader\":1,");

        one.write(election("{'version':1,'partitions':[{'topic':'none','partition':0},{'topic':'t','partition':0}]}"));
        assertThat(tree.text(StorePaths.partitionState("t", 0))).contains("\"leader\":2,");
        assertThat(tree.paths()).doesNotContain(PreferredElectionNode.PATH);
        assertThat(tree.text(StorePaths.CONTROLLER_EPOCH)).isEqualTo("1");
    }

    @Test
    void theNextControllerHoldsAWrittenElection() {
        Node one = withDisplacedLeader();
        one.store.suspend();
        tree.commit(
                        List.of(
                                election("{'version':1,'partitions':[{'topic':'t','partition':0}]}"),
                                new StoreOp.Delete(StorePaths.CONTROLLER, StoreOp.ANY_VERSION)),
                        tree.newSession())
                .value();
        scheduler.runReady();
        assertThat(tree.text(StorePaths.CONTROLLER_EPOCH)).isEqualTo("2");
        assertThat(tree.text(StorePaths.partitionState("t", 0))).contains("\"leader\":2,");
        assertThat(tree.paths()).doesNotContain(PreferredElectionNode.PATH);
    }

    private void set(Node at, ConfigEntity entity, String key, String value) {
        at.loop.call(() -> new ConfigWriter(at.store).change(entity, before -> Map.of(key, value), done -> {}));
        scheduler.runReady();
    }

    @ParameterizedTest
    @ValueSource(strings = {"topics/t", "brokers/1", "brokers/<default>"})
    void aReplicaOutsideTheIsrLeadsOnceASettingAllowsIt(String where) {
        Node one = new Node(1).start();
        Node two = new Node(2).start();
        Uuid id = topicOn(one, 2, 1);
        inSync(one, id, 2, 0, 0, 2);
        two.store.expire();
        scheduler.runReady();
        set(one, ConfigEntity.topic("t"), "retention.ms", "5");
        set(one, ConfigEntity.broker(2), "unclean.leader.election.enable", "true");
        assertThat(tree.text("/brokers/topics/t/partitions/0/state")).contains("\"leader\":-1");

        ConfigEntity entity = where.startsWith("topics")
                ? ConfigEntity.topic("t")
                : where.endsWith("1") ? ConfigEntity.broker(1) : ConfigEntity.defaultBroker();
        assertThat(entity.path()).isEqualTo(where);
        set(one, entity, "unclean.leader.election.enable", "true");
        assertThat(tree.text("/brokers/topics/t/partitions/0/state")).contains("\"leader\":1", "\"isr\":[1]");
    }

    /** @param hops how long after the election, counted in steps of the loops */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15})
    void aSettingChangedWhileTheStateIsReadKeepsItsNewValue(int hops) {
        Node one = new Node(1).start();
        topicOn(one, 1);
        set(one, ConfigEntity.topic("t"), "unclean.leader.election.enable", "true");
        one.store.close();
        Node operator = new Node(9);
        operator.loop.call(() -> operator.store.start(event -> {}));
        scheduler.runReady();
        operator.loop.call(() ->
                operator.store.read(StorePaths.CONTROLLER_EPOCH, () -> forbidAfter(operator, hops), outcome -> {}));
        Node next = new Node(1).start();
        next.loop.call(() -> assertThat(next.controller.image().orElseThrow().config(ConfigEntity.topic("t")))
                .containsEntry("unclean.leader.election.enable", "false"));
    }

    private void forbidAfter(Node at, int hops) {
        if (hops > 0) {
            at.loop.execute(() -> forbidAfter(at, hops - 1));
        } else {
            new ConfigWriter(at.store)
                    .change(
                            ConfigEntity.topic("t"),
                            before -> Map.of("unclean.leader.election.enable", "false"),
                            done -> {});
        }
    }

    @Test
    void aReplicaMayJoinTheIsrOfALeaderInControlledShutdownAndThenLeads() {
        Node one = new Node(1).start();
        new Node(2).start();
        Uuid id = topicOn(one, 2, 1);
        inSync(one, id, 2, 0, 0, 2);
        assertThat(release(one, 2)).containsExactly(new TopicPartition("t", 0));
        inSync(one, id, 2, 0, 1, 2, 1);
        assertThat(release(one, 2)).isEmpty();
        assertThat(tree.text("/brokers/topics/t/partitions/0/state")).contains("\"leader\":1", "\"isr\":[1]");
    }

    private List<TopicPartition> release(Node at, int broker) {
        List<Optional<Result<List<TopicPartition>>>> answers = new ArrayList<>();
        at.controller.shutDownBroker(broker, tree.czxid("/brokers/ids/" + broker), answers::add);
        scheduler.runReady();
        return Objects.requireNonNull(answers.get(0).orElseThrow().value());
    }

    @Test
    void aSmallTopicGetsMoreReplicasWhenMoreBrokersAreLive() {
        Node one = new Node(1).start();
        Map<Integer, List<Integer>> alone = Map.of(0, List.of(1), 1, List.of(1), 2, List.of(1));
        one.create(new NewTopic("grown", -1, -1, alone, Map.of()));
        one.create(new NewTopic("other", -1, -1, Map.of(0, List.of(1)), Map.of()));

        new Node(2).start();
        new Node(3).start();

        assertThat(assignment("grown")).contains("\"adding_replicas\":{\"0\":[");
        List<Integer> preferred = new ArrayList<>();
        for (int partition = 0; partition < 3; partition++) {
            assertThat(replicasOf("grown", partition)).containsExactlyInAnyOrder(1, 2, 3);
            preferred.add(replicasOf("grown", partition).get(0));
        }
        assertThat(preferred).containsExactlyInAnyOrder(1, 2, 3);
        assertThat(assignment("other")).contains("\"0\":[1]");
    }

    private String assignment(String topic) {
        return Objects.requireNonNull(tree.text("/brokers/topics/" + topic));
    }

    /** Including those that a running reassignment adds. */
    private List<Integer> replicasOf(String topic, int partition) {
        byte[] node = assignment(topic).getBytes(StandardCharsets.UTF_8);
        return Objects.requireNonNull(
                        TopicNode.decode(topic, node).assignments().get(partition))
                .replicas();
    }
}
