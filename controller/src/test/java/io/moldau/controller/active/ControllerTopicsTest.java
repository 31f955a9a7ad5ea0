package io.moldau.controller.active;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.controller.cluster.Assignment;
import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.controller.cluster.TopicImage;
import io.moldau.controller.policy.NewPartitions;
import io.moldau.controller.policy.NewTopic;
import io.moldau.controller.policy.Result;
import io.moldau.controller.policy.TopicReference;
import io.moldau.controller.store.RemoteDeletionNode;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.TopicNode;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.wire.Uuid;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Topics are created, get more partitions and settings, and are deleted. */
class ControllerTopicsTest extends ControllerScene {

    @Test
    void aTopicIsStoredAndThenSentToTheBrokers() {
        Node one = new Node(1).start();
        one.brokers.drain();
        Result<TopicImage> created = one.create(new NewTopic("t", 2, 1, Map.of(), Map.of("retention.ms", "5")))
                .orElseThrow()
                .get(0);
        String id = Objects.requireNonNull(created.value()).id().toString();

        assertThat(tree.text("/brokers/topics/t"))
                .isEqualTo("{\"version\":3,\"topic_id\":\"" + id
                        + "\",\"partitions\":{\"0\":[1],\"1\":[1]},\"adding_replicas\":{},\"removing_replicas\":{}}");
        assertThat(tree.text("/brokers/topics/t/partitions/1/state"))
                .isEqualTo("{\"version\":1,\"leader\":1,\"leader_epoch\":0,\"controller_epoch\":1,\"isr\":[1]}");
        assertThat(tree.text("/config/topics/t")).isEqualTo("{\"version\":1,\"config\":{\"retention.ms\":\"5\"}}");
        assertThat(one.brokers.drain())
                .containsExactly(
                        "1 LeaderAndIsr t-0 leader=1/0 isr=[1] new t-1 leader=1/0 isr=[1] new",
                        "1 UpdateMetadata controller=1/1 live=[1] t-0 leader=1/0 t-1 leader=1/0");
    }

    @Test
    void onlyReplicasReceiveLeaderAndIsr() {
        Node one = new Node(1).start();
        new Node(2).start();
        new Node(3).start();
        one.brokers.drain();
        one.create(new NewTopic("t", -1, -1, Map.of(0, List.of(2, 1)), Map.of()));
        assertThat(one.brokers.drain())
                .containsExactly(
                        "1 LeaderAndIsr t-0 leader=2/0 isr=[2, 1] new",
                        "2 LeaderAndIsr t-0 leader=2/0 isr=[2, 1] new",
                        "1 UpdateMetadata controller=1/1 live=[1, 2, 3] t-0 leader=2/0",
                        "2 UpdateMetadata controller=1/1 live=[1, 2, 3] t-0 leader=2/0",
                        "3 UpdateMetadata controller=1/1 live=[1, 2, 3] t-0 leader=2/0");
    }

    @Test
    void topicsThatBrokersWroteAreAdoptedWithAnId() {
        Node one = new Node(1).start();
        one.brokers.drain();
        one.write(StoreOp.create(
                "/brokers/topics/auto", new TopicNode(null, Map.of(0, Assignment.of(List.of(1)))).encode()));
        assertThat(tree.text("/brokers/topics/auto")).contains("\"topic_id\":\"");
        assertThat(one.brokers.drain())
                .containsExactly(
                        "1 LeaderAndIsr auto-0 leader=1/0 isr=[1] new",
                        "1 UpdateMetadata controller=1/1 live=[1] auto-0 leader=1/0");
    }

    @Test
    void theNextControllerCompletesAnIncompleteTopic() {
        Node one = new Node(1).start();
        one.store.close();
        Node writer = new Node(5);
        writer.loop.call(() -> writer.store.start(event -> {}));
        scheduler.runReady();
        writer.write(
                StoreOp.create(
                        "/brokers/topics/half",
                        new TopicNode(null, Map.of(0, Assignment.of(List.of(1)), 1, Assignment.of(List.of(1))))
                                .encode()),
                StoreOp.create("/brokers/topics/half/partitions", StoreOp.NO_DATA),
                StoreOp.create("/brokers/topics/half/partitions/1", StoreOp.NO_DATA));
        new Node(1).start();
        assertThat(tree.paths())
                .contains("/brokers/topics/half/partitions/0/state", "/brokers/topics/half/partitions/1/state");
    }

    @Test
    void aMalformedTopicDoesNotEndAController() {
        Node one = new Node(1).start();
        one.create(topic("good", 1, 1));
        one.store.close();
        Node two = new Node(2);
        two.loop.call(() -> two.store.start(event -> {}));
        scheduler.runReady();
        two.write(StoreOp.create("/brokers/topics/bad", new byte[] {'?'}));
        Node restarted = new Node(1).start();
        assertThat(restarted.isController()).isTrue();
        assertThat(restarted.brokers.drain()).anyMatch(line -> line.contains("LeaderAndIsr good-0"));
    }

    @Test
    void aTopicThatWasCreatedAgainIsNotDeletedByItsFormerId() {
        Node one = new Node(1).start();
        one.create(topic("t", 1, 1));
        one.delete("t");
        one.create(topic("t", 1, 1));
        List<Optional<List<Result<String>>>> answers = new ArrayList<>();
        one.controller.deleteTopics(List.of(new TopicReference("t", new Uuid(1, 1))), answers::add);
        scheduler.runReady();
        assertThat(answers.get(0).orElseThrow().get(0).error()).isEqualTo(ErrorCode.UNKNOWN_TOPIC_ID);
        assertThat(tree.paths()).contains("/brokers/topics/t");
    }

    @Test
    void aDeletedTopicLeavesNoNode() {
        Node one = new Node(1).start();
        List<String> before = tree.paths();
        one.create(new NewTopic("t", 2, 1, Map.of(), Map.of("retention.ms", "5")));
        one.brokers.drain();
        assertThat(one.delete("t").get(0).value()).isEqualTo("t");
        assertThat(one.brokers.drain())
                .containsExactly(
                        "1 UpdateMetadata controller=1/1 live=[1] t-0 leader=-2/-2 t-1 leader=-2/-2",
                        "1 StopReplica t-0 t-1",
                        "1 StopReplica t-0 delete t-1 delete");
        assertThat(tree.paths().stream().filter(path -> !path.startsWith("/config/changes/")))
                .containsExactlyElementsOf(before);
        assertThat(one.create(new NewTopic("t", 1, 1, Map.of(), Map.of("retention.ms", "6")))
                        .orElseThrow()
                        .get(0)
                        .error())
                .isEqualTo(ErrorCode.NONE);
    }

    @Test
    void deletingManyTopicsAtOnceDoesNotEndTheControllerEpoch() {
        Node one = new Node(1).start();
        String[] names = IntStream.range(0, 20).mapToObj(i -> "t" + i).toArray(String[]::new);
        for (String name : names) {
            one.create(topic(name, 1, 1));
        }
        long before = tree.zxid();
        List<String> gone = new ArrayList<>();
        one.controller.deleteTopics(
                references(names),
                results -> Stream.of(names).forEach(name -> one.controller.awaitDeletion(name, () -> gone.add(name))));
        scheduler.advance(1_000);
        assertThat(gone).containsExactlyInAnyOrder(names);
        assertThat(tree.text("/controller_epoch")).isEqualTo("1");
        assertThat(tree.paths()).noneMatch(path -> path.startsWith("/admin/delete_topics/"));
        assertThat(tree.zxid() - before)
                .as("transactions: one for each mark that was listed too late, few for all topics")
                .isLessThan(names.length + names.length / 2);
    }

    @Test
    void aTopicCreatedAgainAtOnceIsNotDeleted() {
        Node one = new Node(1).start();
        String[] names = IntStream.range(0, 20).mapToObj(i -> "t" + i).toArray(String[]::new);
        for (String name : names) {
            one.create(topic(name, 1, 1));
        }
        one.controller.deleteTopics(references(names), results -> {});
        Stream.of(names).forEach(name -> one.loop.call(() -> createUntilDone(one, name)));
        scheduler.advance(1_000);
        for (String name : names) {
            assertThat(tree.paths()).contains("/brokers/topics/" + name);
        }
        assertThat(tree.text("/controller_epoch")).isEqualTo("1");
    }

    /** Tries again at once after each error. */
    private void createUntilDone(Node at, String name) {
        at.controller.createTopics(List.of(topic(name, 1, 1)), false, results -> {
            if (results.isEmpty() || results.get().get(0).error() != ErrorCode.NONE) {
                at.loop.execute(() -> createUntilDone(at, name));
            }
        });
    }

    /** As a Kafka broker does when a client uses a topic that does not exist. */
    @Test
    void aTopicThatAnotherBrokerCreatesAtTheSameTimeExists() {
        Node one = new Node(1).start();
        Node other = new Node(9);
        other.loop.call(() -> other.store.start(event -> {}));
        scheduler.runReady();
        StoreOp theirs = StoreOp.create(
                "/brokers/topics/auto", new TopicNode(null, Map.of(0, Assignment.of(List.of(1)))).encode());
        other.loop.call(() -> other.store.commit(List.of(theirs), outcome -> outcome.value()));
        List<Optional<List<Result<TopicImage>>>> answers = new ArrayList<>();
        one.loop.call(() ->
                one.controller.createTopics(List.of(topic("auto", 1, 1), topic("ours", 1, 1)), false, answers::add));
        scheduler.advance(1_000);
        assertThat(answers.get(0).orElseThrow().stream().map(Result::error))
                .containsExactly(ErrorCode.TOPIC_ALREADY_EXISTS, ErrorCode.NONE);
        assertThat(tree.text("/controller_epoch")).isEqualTo("1");
    }

    @Test
    void aRequestForTheNameOfAMalformedTopicDoesNotEndTheControllerEpoch() {
        Node one = new Node(1).start();
        one.write(StoreOp.create("/brokers/topics/bad", new byte[] {'?'}));
        List<Optional<List<Result<TopicImage>>>> answers = new ArrayList<>();
        one.controller.createTopics(List.of(topic("bad", 1, 1)), false, answers::add);
        scheduler.advance(Decisions.MAX_ATTEMPTS * Decisions.RACE_PAUSE_MS);
        assertThat(answers).containsExactly(Optional.empty());
        assertThat(tree.text("/controller_epoch")).isEqualTo("1");
    }

    @Test
    void aMarkWithoutATopicDoesNotBlockTheName() {
        Node one = new Node(1).start();
        one.store.close();
        Node writer = new Node(9);
        writer.loop.call(() -> writer.store.start(event -> {}));
        scheduler.runReady();
        writer.write(StoreOp.create("/admin/delete_topics/ghost", StoreOp.NO_DATA));
        Node next = new Node(1).start();
        assertThat(tree.paths()).doesNotContain("/admin/delete_topics/ghost");
        assertThat(next.create(topic("ghost", 1, 1)).orElseThrow().get(0).error())
                .isEqualTo(ErrorCode.NONE);
    }

    /** Otherwise the next topic of that name would have them. */
    @Test
    void settingsUnknownToTheControllerAreDeletedWithTheirTopic() {
        Node one = new Node(1).start();
        one.create(topic("t", 1, 1));
        one.write(StoreOp.create("/config/topics/t", bytes("{\"version\":1,\"config\":{\"retention.ms\":\"5\"}}")));
        one.delete("t");
        assertThat(tree.paths()).doesNotContain("/brokers/topics/t", "/config/topics/t");
    }

    @Test
    void aDeleteRequestOutlivesTheRenewalOfTheControllerEpoch() {
        Node one = new Node(1).start();
        one.create(topic("t", 1, 1));
        one.brokers.failDeletionsWith(ErrorCode.KAFKA_STORAGE_ERROR);
        List<String> gone = new ArrayList<>();
        one.controller.deleteTopics(references("t"), results -> one.controller.awaitDeletion("t", () -> gone.add("t")));
        scheduler.runReady();
        one.store.loseAnswersOfCommits(1);
        one.create(topic("u", 1, 1));
        one.brokers.failDeletionsWith(ErrorCode.NONE);
        assertThat(gone).isEmpty();
        scheduler.advance(2_000);
        assertThat(tree.text("/controller_epoch")).isEqualTo("2");
        assertThat(gone).containsExactly("t");
    }

    @Test
    void aTopicThatMayBeInABucketLeavesTheProofOfItsDeletion() {
        Node one = new Node(1).start();
        TopicImage tiered = one.create(new NewTopic("t", 1, 1, Map.of(), Map.of("remote.storage.enable", "true")))
                .orElseThrow()
                .get(0)
                .value();
        one.delete("t");
        assertThat(tree.text("/moldau/remote_deletions/"
                        + Objects.requireNonNull(tiered).id()))
                .isEqualTo("{\"version\":1,\"topic\":\"t\"}");
    }

    @Test
    void theNextControllerKeepsTheProofThatAnEarlierOneHasStored() {
        hasBucket = true;
        Node one = new Node(1).start();
        Uuid first = Objects.requireNonNull(
                        one.create(topic("t", 1, 1)).orElseThrow().get(0).value())
                .id();
        one.delete("t");
        Uuid second = Objects.requireNonNull(
                        one.create(topic("t", 1, 1)).orElseThrow().get(0).value())
                .id();
        one.brokers.silence(1);
        one.delete("t");
        assertThat(tree.paths()).doesNotContain(RemoteDeletionNode.path(second));
        one.write(StoreOp.create(RemoteDeletionNode.path(second), RemoteDeletionNode.encode("t")));
        one.store.suspend();
        new Node(1).start();
        assertThat(tree.paths())
                .doesNotContain("/brokers/topics/t")
                .contains(RemoteDeletionNode.path(first), RemoteDeletionNode.path(second));
    }

    @Test
    void theNextControllerContinuesADeletion() {
        Node one = new Node(1).start();
        one.create(topic("t", 1, 1));
        one.brokers.silence(1);
        one.delete("t");
        assertThat(tree.paths()).contains("/admin/delete_topics/t", "/brokers/topics/t");
        one.store.suspend();
        Node restarted = new Node(1).start();
        assertThat(tree.paths()).doesNotContain("/admin/delete_topics/t", "/brokers/topics/t");
        assertThat(restarted.brokers.drain()).contains("1 StopReplica t-0 delete");
    }

    @Test
    void aFailedDeletionIsTriedAgain() {
        Node one = new Node(1).start();
        one.create(topic("t", 1, 1));
        one.brokers.failDeletionsWith(ErrorCode.KAFKA_STORAGE_ERROR);
        one.delete("t");
        assertThat(tree.paths()).contains("/brokers/topics/t");
        one.brokers.failDeletionsWith(ErrorCode.NONE);
        scheduler.advance(1_000);
        assertThat(tree.paths()).doesNotContain("/brokers/topics/t");
    }

    @Test
    void deletionWaitsForAFailedLogDirectory() {
        Node one = new Node(1).start();
        Node two = new Node(2).start();
        one.create(new NewTopic("t", -1, -1, Map.of(0, List.of(2)), Map.of()));
        one.brokers.failLogDir(2, "t-0");
        one.delete("t");
        one.brokers.drain();
        scheduler.advance(60_000);
        assertThat(one.brokers.drain()).isEmpty();
        assertThat(tree.paths()).contains("/brokers/topics/t");
        one.brokers.mendLogDirs();
        two.store.expire();
        scheduler.runReady();
        two.store.reconnect();
        scheduler.runReady();
        assertThat(tree.paths()).doesNotContain("/brokers/topics/t");
    }

    @Test
    void deletionWaitsForADeadReplica() {
        Node one = new Node(1).start();
        Node two = new Node(2).start();
        one.create(new NewTopic("t", -1, -1, Map.of(0, List.of(1, 2)), Map.of()));
        two.store.expire();
        scheduler.runReady();
        one.brokers.drain();
        List<String> gone = new ArrayList<>();
        one.controller.deleteTopics(references("t"), results -> one.controller.awaitDeletion("t", () -> gone.add("t")));
        scheduler.runReady();
        assertThat(gone).as("the request does not wait").containsExactly("t");
        assertThat(one.brokers.drain()).contains("1 StopReplica t-0 delete");
        scheduler.advance(10_000);
        assertThat(one.brokers.drain()).isEmpty();
        assertThat(tree.paths()).contains("/brokers/topics/t");
        two.store.reconnect();
        scheduler.runReady();
        assertThat(tree.paths()).doesNotContain("/brokers/topics/t");
    }

    @Test
    void marksOfUnknownTopicsAreDeleted() {
        Node one = new Node(1).start();
        one.write(StoreOp.create("/admin/delete_topics/ghost", StoreOp.NO_DATA));
        assertThat(tree.paths()).doesNotContain("/admin/delete_topics/ghost");
    }

    @Test
    void addedPartitionsFollowTheExistingOnes() {
        Node one = new Node(1).start();
        one.create(topic("t", 1, 1));
        one.brokers.drain();
        List<Optional<List<Result<String>>>> answers = new ArrayList<>();
        one.controller.createPartitions(List.of(new NewPartitions("t", 3, List.of())), false, answers::add);
        scheduler.runReady();
        assertThat(answers.get(0).orElseThrow().get(0).value()).isEqualTo("t");
        assertThat(tree.text("/brokers/topics/t")).contains("{\"0\":[1],\"1\":[1],\"2\":[1]}");
        assertThat(one.brokers.drain())
                .containsExactly(
                        "1 LeaderAndIsr t-1 leader=1/0 isr=[1] new t-2 leader=1/0 isr=[1] new",
                        "1 UpdateMetadata controller=1/1 live=[1] t-1 leader=1/0 t-2 leader=1/0");
        one.controller.createPartitions(List.of(new NewPartitions("t", 4, List.of())), false, answers::add);
        scheduler.runReady();
        assertThat(tree.paths()).contains("/brokers/topics/t/partitions/3/state");
    }

    @Test
    void aTopicTooLargeForOneTransactionIsCreatedInSeveral() {
        Node one = new Node(1).start();
        one.create(topic("big", 2_000, 1));
        assertThat(tree.paths().stream().filter(path -> path.endsWith("/state")))
                .hasSize(2_000);
    }

    @Test
    void theImageHasTheSettingsOfATopic() {
        Node one = new Node(1).start();
        one.create(new NewTopic("t", 1, 1, Map.of(), Map.of("retention.ms", "5")));
        one.loop.call(() -> assertThat(one.controller.image().orElseThrow().config(ConfigEntity.topic("t")))
                .containsEntry("retention.ms", "5"));
    }

    /** @param hops how long after the election, counted in steps of the loops */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15})
    void aTopicMarkedWhileTheStateIsReadIsDeleted(int hops) {
        Node one = new Node(1).start();
        one.create(topic("t", 1, 1));
        one.store.close();
        Node writer = new Node(9);
        writer.loop.call(() -> writer.store.start(event -> {}));
        scheduler.runReady();
        writer.loop.call(
                () -> writer.store.read(StorePaths.CONTROLLER_EPOCH, () -> markAfter(writer, hops), outcome -> {}));
        Node next = new Node(1).start();
        assertThat(next.brokers.drain()).contains("1 StopReplica t-0 delete");
        assertThat(tree.paths()).doesNotContain("/brokers/topics/t", "/admin/delete_topics/t");
    }

    private void markAfter(Node writer, int hops) {
        if (hops > 0) {
            writer.loop.execute(() -> markAfter(writer, hops - 1));
        } else {
            StoreOp mark = StoreOp.create(StorePaths.deletion("t"), StoreOp.NO_DATA);
            writer.store.commit(List.of(mark), outcome -> outcome.value());
        }
    }
}
