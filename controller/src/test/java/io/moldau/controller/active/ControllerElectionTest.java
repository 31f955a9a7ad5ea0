package io.moldau.controller.active;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.controller.cluster.TopicImage;
import io.moldau.controller.policy.NewTopic;
import io.moldau.controller.policy.Result;
import io.moldau.controller.store.ControllerNode;
import io.moldau.controller.store.SessionEvent;
import io.moldau.controller.store.StoreLayout;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.protocol.api.ErrorCode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The election of the controller, and the fencing of a former one. */
class ControllerElectionTest extends ControllerScene {

    @Test
    void theFirstBrokerIsElectedAndSendsMetadataToItself() {
        Node one = new Node(1).start();
        assertThat(one.isController()).isTrue();
        assertThat(tree.text("/controller_epoch")).isEqualTo("1");
        assertThat(tree.text("/controller")).contains("\"brokerid\":1");
        assertThat(one.brokers.drain()).containsExactly("1 UpdateMetadata controller=1/1 live=[1]");
    }

    @Test
    void theNextControllerRaisesTheEpochAndFencesTheOld() {
        Node one = new Node(1).start();
        Node two = new Node(2).start();
        one.create(topic("t", 1, 1));
        one.store.expire();
        scheduler.runReady();
        assertThat(one.isController()).isFalse();
        assertThat(two.isController()).isTrue();
        assertThat(tree.text("/controller_epoch")).isEqualTo("2");
        assertThat(one.create(topic("late", 1, 1))).isEmpty();
        assertThat(two.create(topic("next", 1, 1)).orElseThrow().get(0).error()).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void aControllerThatDoesNotKnowItWasDeposedCannotWrite() {
        Node one = new Node(1).start();
        // Another client raises the epoch, and the controller's node stays.
        one.write(StoreOp.set(StorePaths.CONTROLLER_EPOCH, "7".getBytes(StandardCharsets.UTF_8), 1));
        assertThat(one.create(topic("t", 1, 1))).isEmpty();
        assertThat(tree.paths()).doesNotContain("/brokers/topics/t");
    }

    /** Every client of ZooKeeper can create such nodes. */
    @Test
    void malformedNodesDoNotEndAController() {
        Node one = new Node(1).start();
        one.create(topic("t", 1, 1));
        one.write(
                StoreOp.create("/brokers/ids/x", StoreOp.NO_DATA),
                StoreOp.create("/brokers/topics/t/partitions/x", StoreOp.NO_DATA),
                StoreOp.create("/brokers/topics/empty", StoreOp.NO_DATA));
        Node two = new Node(2).start();
        one.store.expire();
        scheduler.runReady();
        assertThat(two.isController()).isTrue();
        assertThat(two.create(topic("t", 1, 1)).orElseThrow().get(0).error()).isEqualTo(ErrorCode.TOPIC_ALREADY_EXISTS);
    }

    @Test
    void thereIsNoControllerWhileItsNodesAreMalformed() {
        Node one = new Node(1);
        one.loop.call(() -> one.store.start(event -> {}));
        one.write(
                StoreOp.create(StorePaths.CONTROLLER, bytes("?")),
                StoreOp.create(StorePaths.CONTROLLER_EPOCH, bytes("?")));
        Node two = new Node(2).start();
        one.write(new StoreOp.Delete(StorePaths.CONTROLLER, StoreOp.ANY_VERSION));
        assertThat(two.isController()).isFalse();
        one.write(StoreOp.set(StorePaths.CONTROLLER_EPOCH, bytes("6"), StoreOp.ANY_VERSION));
        assertThat(two.isController()).isTrue();
        assertThat(tree.text("/controller_epoch")).isEqualTo("7");
    }

    @Test
    void theStateIsReadAgainAfterALostAnswer() {
        Node one = new Node(1).start();
        one.store.loseAnswersOfCommits(1);
        assertThat(one.create(topic("t", 1, 1))).isEmpty();
        scheduler.advance(1_000);
        assertThat(one.isController()).isTrue();
        assertThat(one.create(topic("t", 1, 1)).orElseThrow().get(0).error()).isEqualTo(ErrorCode.TOPIC_ALREADY_EXISTS);
    }

    /**
     * The write may still be in flight when the state is read again, through another server of the ensemble for
     * example.
     */
    @Test
    void aWriteWithUnknownOutcomeCannotTakeEffectAfterTheStateWasReadAgain() {
        Node one = new Node(1).start();
        StoreOp fence = new StoreOp.Check(StorePaths.CONTROLLER_EPOCH, 1);
        one.store.loseAnswersOfCommits(1);
        assertThat(one.create(topic("t", 1, 1))).isEmpty();
        scheduler.advance(1_000);
        assertThat(one.isController()).isTrue();

        List<Boolean> late = new ArrayList<>();
        one.loop.call(() -> one.store.commit(List.of(fence), outcome -> late.add(outcome.isDone())));
        scheduler.runReady();

        assertThat(late).containsExactly(false);
        assertThat(tree.text("/controller_epoch")).isEqualTo("2");
    }

    @Test
    void aRenewalWithALostAnswerIsDetected() {
        Node one = new Node(1).start();
        one.store.loseAnswersOfCommits(2);
        assertThat(one.create(topic("t", 1, 1))).isEmpty();
        scheduler.advance(1_000);
        assertThat(tree.text("/controller_epoch")).isEqualTo("2");
        assertThat(one.isController()).isFalse();

        one.loop.call(() -> one.controller.onSession(new SessionEvent.Resumed(one.store.sessionId())));
        scheduler.runReady();

        assertThat(one.isController()).isTrue();
        assertThat(one.create(topic("u", 1, 1)).orElseThrow().get(0).error()).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void anElectionWithALostResponseIsStillWon() {
        Node one = new Node(1);
        one.loop.call(() -> one.store.start(event -> {}));
        scheduler.runReady();
        one.loop.call(() -> StoreLayout.create(one.store, created -> {}));
        scheduler.runReady();
        one.write(StoreOp.create(StorePaths.CONTROLLER_EPOCH, new byte[] {'4'}));
        one.store.loseAnswersOfCommits(1);
        one.loop.call(one.controller::join);
        scheduler.runReady();
        assertThat(tree.text("/controller_epoch")).isEqualTo("5");
        one.loop.call(() -> one.controller.onSession(new SessionEvent.Resumed(one.store.sessionId())));
        scheduler.runReady();
        assertThat(one.isController()).isTrue();
        assertThat(one.brokers.drain()).isEmpty();
        assertThat(tree.text("/controller_epoch")).isEqualTo("5");
    }

    @Test
    void aRestartedBrokerReplacesTheControllerNodeOfItsKilledProcess() {
        Node killed = new Node(1).start();
        killed.create(topic("t", 1, 1));
        killed.store.suspend();
        Node restarted = new Node(1).start();
        assertThat(restarted.isController()).isTrue();
        assertThat(tree.text("/controller_epoch")).isEqualTo("2");
        assertThat(restarted.brokers.drain())
                .containsExactly(
                        "1 UpdateMetadata controller=1/2 live=[1]",
                        "1 LeaderAndIsr t-0 leader=1/0 isr=[1]",
                        "1 UpdateMetadata controller=1/2 live=[1] t-0 leader=1/0");
    }

    @ParameterizedTest(name = "the other one is {0}")
    @CsvSource({"alive, 2, 2", "killed, 1, 1", "unreachable, 1, '1,2'"})
    void aRestartedControllerLeavesTheIsrToALivingBroker(String peer, int leader, String isr) {
        Node killed = new Node(1).start();
        Node other = new Node(2).start();
        killed.create(new NewTopic("t", -1, -1, Map.of(0, List.of(1, 2)), Map.of()));
        other.store.suspend();
        killed.store.suspend();
        Node restarted = new Node(1);
        if (peer.equals("killed")) {
            restarted.brokers.refuse(2);
        } else if (peer.equals("unreachable")) {
            restarted.brokers.unreachable.add(2);
        }
        restarted.start();
        scheduler.advance(Suspects.PROBE_MS);
        assertThat(tree.text("/brokers/topics/t/partitions/0/state"))
                .contains("\"leader\":" + leader, "\"isr\":[" + isr + "]");
    }

    @Test
    void requestsBeyondTheBoundAreRejected() {
        Node one = new Node(1).start();
        List<Optional<List<Result<TopicImage>>>> answers = new ArrayList<>();
        for (int i = 0; i < Decisions.MAX_WAITING + 2; i++) {
            one.loop.call(() -> one.controller.createTopics(List.of(topic("t", 1, 1)), false, answers::add));
        }
        // One is being stored, MAX_WAITING wait, and the last was rejected at once.
        assertThat(answers).containsExactly(Optional.empty());
        scheduler.runReady();
        assertThat(answers).hasSize(Decisions.MAX_WAITING + 2);
        assertThat(answers.stream().filter(Optional::isPresent)).hasSize(Decisions.MAX_WAITING + 1);
    }

    @Test
    void anotherBrokerThanTheControllerAnswersNoRequest() {
        new Node(1).start();
        Node two = new Node(2).start();
        assertThat(two.create(topic("t", 1, 1))).isEmpty();
    }

    /** @param hops how long after the election, counted in steps of the loops */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15})
    void noRequestIsAnsweredWhileTheStateIsRead(int hops) {
        Node one = new Node(1).start();
        one.create(topic("t", 1, 1));
        one.store.close();
        Node next = new Node(1);
        Node watcher = new Node(9);
        watcher.loop.call(() -> watcher.store.start(event -> {}));
        scheduler.runReady();
        List<Optional<List<Result<String>>>> answers = new ArrayList<>();
        watcher.loop.call(() -> watcher.store.read(
                StorePaths.CONTROLLER_EPOCH, () -> deleteAfter(next, hops, answers::add), outcome -> {}));
        next.start();
        assertThat(answers).hasSize(1);
        answers.get(0)
                .ifPresent(results ->
                        assertThat(results.get(0).value()).as("deletion of t").isEqualTo("t"));
    }

    @Test
    void aControllerThatRefusesConnectionsIsReplacedAtOnce() {
        Node one = new Node(1).start();
        Node two = new Node(2).start();
        Node three = new Node(3).start();
        two.create(topic("t", 1, 1));
        one.store.suspend();
        two.controller.suspect(1);
        three.controller.suspect(1);
        scheduler.runReady();
        assertThat(two.isController() ^ three.isController()).isTrue();
        assertThat(tree.text("/controller_epoch")).isEqualTo("2");
        // The first request does not name the former controller as live.
        FakeBrokers brokers = two.isController() ? two.brokers : three.brokers;
        assertThat(brokers.drain())
                .first()
                .asString()
                .endsWith("UpdateMetadata controller=" + (two.isController() ? 2 : 3) + "/2 live=[2, 3]");
    }

    @Test
    void aControllerElectedInTheMeantimeIsNotReplaced() {
        Node one = new Node(1).start();
        Node two = new Node(2).start();
        Node winner = new Node(3);
        winner.loop.call(() -> winner.store.start(event -> {}));
        scheduler.runReady();
        two.loop.call(() -> two.controller.suspect(1));
        // After the controller's node was read and before the epoch is.
        winner.loop.call(() -> winner.store.commit(
                List.of(
                        new StoreOp.Delete(StorePaths.CONTROLLER, StoreOp.ANY_VERSION),
                        StoreOp.createEphemeral(StorePaths.CONTROLLER, new ControllerNode(3, 0).encode()),
                        StoreOp.set(StorePaths.CONTROLLER_EPOCH, new byte[] {'2'}, 1)),
                outcome -> assertThat(outcome.isDone()).isTrue()));
        scheduler.runReady();
        assertThat(two.isController()).isFalse();
        assertThat(one.isController()).isFalse();
        assertThat(tree.text("/controller_epoch")).isEqualTo("2");
    }

    @Test
    void onlyTheSuspectIsReplaced() {
        new Node(1).start();
        Node two = new Node(2).start();
        new Node(3).start();
        two.controller.suspect(3);
        scheduler.runReady();
        assertThat(two.isController()).isFalse();
        assertThat(tree.text("/controller_epoch")).isEqualTo("1");
    }

    @Test
    void nothingIsTriedWhileTheStoreCannotBeReached() {
        Node one = new Node(1).start();
        one.create(topic("t", 1, 1));
        one.store.suspend();
        assertThat(one.create(topic("u", 1, 1))).isEmpty();
        int pending = scheduler.pending();
        scheduler.advance(60_000);
        assertThat(scheduler.pending()).isLessThanOrEqualTo(pending);
        one.store.reconnect();
        scheduler.advance(1_000);
        assertThat(one.isController()).isTrue();
        assertThat(one.create(topic("u", 1, 1)).orElseThrow().get(0).error()).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void reconnectionsSetNoFurtherWatches() {
        new Node(1).start();
        Node two = new Node(2).start();
        int watches = tree.watches(StorePaths.CONTROLLER);
        for (int i = 0; i < 5; i++) {
            two.store.suspend();
            scheduler.runReady();
            two.store.reconnect();
            scheduler.runReady();
        }
        assertThat(tree.watches(StorePaths.CONTROLLER)).isEqualTo(watches);
    }

    /** @param steps of the loop between the reconnection and the next disconnection */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4})
    void theEndOfTheControllerIsSeenAfterAReconnectionThatBrokeAgain(int steps) {
        Node one = new Node(1).start();
        Node two = new Node(2);
        two.loop.call(() -> two.store.start(event -> {}));
        scheduler.runReady();
        two.loop.call(two.controller::join);
        suspendAfter(two, steps);
        scheduler.runReady();
        two.store.reconnect();
        two.loop.call(() -> two.controller.onSession(new SessionEvent.Resumed(two.store.sessionId())));
        scheduler.runReady();
        one.store.expire();
        scheduler.runReady();
        assertThat(two.isController()).isTrue();
    }

    private void suspendAfter(Node node, int steps) {
        if (steps > 0) {
            node.loop.execute(() -> suspendAfter(node, steps - 1));
        } else {
            node.store.suspend();
        }
    }

    private void deleteAfter(Node node, int hops, Consumer<Optional<List<Result<String>>>> answered) {
        if (hops > 0) {
            node.loop.execute(() -> deleteAfter(node, hops - 1, answered));
        } else {
            node.controller.deleteTopics(references("t"), answered);
        }
    }
}
