package io.moldau.controller.active;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.controller.policy.IsrChangeRequest;
import io.moldau.controller.policy.IsrChangeResult;
import io.moldau.controller.policy.NewTopic;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.wire.Uuid;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An old tool rewrites the node of topic t, which has two partitions on brokers 2 and 3. */
class RewrittenTopicTest extends ControllerScene {

    private static final String PATH = "/brokers/topics/t";
    private static final String WITHOUT_ID = "{'version':1,'partitions':{'0':[2,3],'1':[2,3]}}";

    private final Node one = new Node(1).start();
    private final Node two = new Node(2).start();
    private final Node three = new Node(3).start();
    private final Node tool = new Node(9);
    private final Uuid id = Objects.requireNonNull(one.create(
                            new NewTopic("t", -1, -1, Map.of(0, List.of(2, 3), 1, List.of(2, 3)), Map.of()))
                    .orElseThrow()
                    .get(0)
                    .value())
            .id();
    private final String original = String.valueOf(tree.text(PATH));

    RewrittenTopicTest() {
        tool.loop.call(() -> tool.store.start(event -> {}));
        scheduler.runReady();
        one.brokers.drain();
    }

    private void rewrite(String json) {
        tool.write(StoreOp.set(PATH, bytes(json.replace('\'', '"').replace("ID", id.toString())), StoreOp.ANY_VERSION));
    }

    /** Leaves the states of the partitions as they are. */
    private void stopAll() {
        Stream.of(one, two, three).forEach(node -> node.store.close());
        scheduler.runReady();
    }

    private Node controller(int brokerId, Map<Integer, Uuid> topicIds) {
        Node node = new Node(brokerId);
        node.brokers.topicIds.putAll(topicIds);
        return node.start();
    }

    private void assertSteady(Node controller) {
        String epoch = tree.text(StorePaths.CONTROLLER_EPOCH);
        scheduler.advance(60_000);
        assertThat(tree.text(StorePaths.CONTROLLER_EPOCH)).isEqualTo(epoch);
        assertThat(controller.isController()).isTrue();
        assertThat(controller.brokers.received).noneMatch(line -> line.contains("delete"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                WITHOUT_ID,
                "{'version':3,'topic_id':'AAAAAAAAAAEAAAAAAAAAAQ','partitions':{'0':[2,3],'1':[2,3]}}",
                "{'version':1,'partitions':{'0':[2,3]}}",
                "{'version':3,'topic_id':'ID','partitions':{'0':[1],'1':[3,2]}}",
                "{'version':3,'topic_id':'ID','partitions':{'0':[],'1':[2,2]}}",
                "{}",
                "nonsense",
            })
    void aRunningControllerRestoresTheNode(String json) {
        rewrite(json);
        assertThat(tree.text(PATH)).isEqualTo(original);
        rewrite(json);
        assertThat(tree.text(PATH)).isEqualTo(original);
        assertThat(one.brokers.received).isEmpty();
        assertThat(tree.text(StorePaths.CONTROLLER_EPOCH)).isEqualTo("1");
        assertSteady(one);
    }

    @Test
    void partitionsThatAToolAddsGetLeaders() {
        rewrite("{'version':1,'partitions':{'0':[2,3],'1':[2,3],'2':[1,2]}}");
        assertThat(tree.text(PATH)).contains(id.toString(), "\"2\":[1,2]");
        assertThat(one.brokers.received).contains("1 LeaderAndIsr t-2 leader=1/0 isr=[1, 2] new");
        assertSteady(one);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                WITHOUT_ID,
                "{'version':1,'partitions':{'0':[2,3]}}",
                "{'version':1,'partitions':{'0':[2],'1':[2]}}"
            })
    void aNewControllerCompletesTheNode(String json) {
        stopAll();
        rewrite(json);
        Node next = controller(2, Map.of(2, id));
        assertThat(tree.text(PATH)).isEqualTo(original);
        assertThat(tree.text(PATH + "/partitions/1/state")).contains("\"leader\":2", "\"isr\":[2]");
        assertSteady(next);
    }

    @Test
    void theReplicasThatAreInSyncStay() {
        stopAll();
        rewrite("{'version':3,'topic_id':'ID','partitions':{'0':[1],'1':[2,3]}}");
        Node next = controller(1, Map.of());
        assertThat(tree.text(PATH)).contains("\"0\":[1,2,3]");
        assertSteady(next);
    }

    @Test
    void theTopicWaitsForAReplicaThatKnowsItsId() {
        stopAll();
        rewrite(WITHOUT_ID);
        Node next = controller(1, Map.of(1, new Uuid(7, 7), 3, id));
        assertSteady(next);
        assertThat(tree.text(PATH)).doesNotContain("topic_id");
        assertThat(next.alarms.isRaised("topic-without-id")).isTrue();

        new Node(3).start();
        assertThat(tree.text(PATH)).isEqualTo(original);
        assertThat(tree.text(PATH + "/partitions/0/state")).contains("\"leader\":3");
        assertThat(next.alarms.raised()).isEmpty();
    }

    @Test
    void aReplicaThatComesWhileTheOthersAreAskedIsAskedAsWell() {
        stopAll();
        rewrite(WITHOUT_ID);
        Node next = new Node(4);
        next.brokers.topicIds.put(3, id);
        next.brokers.logEndsDelayMs = TopicWatcher.ID_WAIT_MS / 2;
        next.start();

        new Node(3).start();
        scheduler.advance(2 * TopicWatcher.ID_WAIT_MS);

        assertThat(tree.text(PATH)).isEqualTo(original);
        assertThat(next.alarms.raised()).isEmpty();
    }

    @Test
    void belowProtocol28TheTopicGetsAnIdOnceKafkaHasAReplicaInSync() {
        stopAll();
        rewrite(WITHOUT_ID);
        kafkaHasNoIds = true;
        Node next = controller(1, Map.of());

        registerKafka(4);
        assertThat(tree.text(PATH)).doesNotContain("topic_id");
        registerKafka(3);

        assertThat(tree.text(PATH)).contains("topic_id");
        assertThat(next.alarms.raised()).isEmpty();
        assertSteady(next);
    }

    private void registerKafka(int brokerId) {
        tool.write(StoreOp.createEphemeral(
                StorePaths.broker(brokerId), bytes("{\"version\":1,\"host\":\"kafka\",\"port\":9092}")));
    }

    @Test
    void belowProtocol28TheTopicStillWaitsForABrokerThatIsDown() {
        stopAll();
        rewrite(WITHOUT_ID);
        kafkaHasNoIds = true;
        // Broker 1 has the seed that made the id, and would invent the same.
        controller(4, Map.of(3, id));

        new Node(3).start();

        assertThat(tree.text(PATH)).isEqualTo(original);
    }

    @Test
    void aLeaderRepeatsItsProposalUntilItsTopicHasAnId() {
        stopAll();
        rewrite(WITHOUT_ID);
        Node next = controller(1, Map.of(3, id));
        assertThat(proposeByName(next, "t")).isEqualTo(ErrorCode.UNKNOWN_SERVER_ERROR);
        assertThat(propose(next, "", id)).isEqualTo(ErrorCode.UNKNOWN_SERVER_ERROR);
        assertThat(proposeByName(next, "other")).isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        new Node(3).start();
        assertThat(proposeByName(next, "t")).isEqualTo(ErrorCode.FENCED_LEADER_EPOCH);
    }

    private ErrorCode proposeByName(Node at, String topic) {
        return propose(at, topic, Uuid.ZERO);
    }

    private ErrorCode propose(Node at, String topic, Uuid topicId) {
        List<IsrChangeResult> answers = new ArrayList<>();
        at.controller.changeIsr(
                1,
                tree.czxid("/brokers/ids/1"),
                List.of(new IsrChangeRequest(topic, topicId, 0, 0, 0, List.of(2), Map.of(), 0)),
                answer -> answers.addAll(
                        Objects.requireNonNull(answer.orElseThrow().value())));
        scheduler.runReady();
        return answers.get(0).error();
    }

    @Test
    void belowProtocol28TheIdOfAReplicaStillCounts() {
        stopAll();
        rewrite(WITHOUT_ID);
        kafkaHasNoIds = true;
        controller(2, Map.of(2, id));
        assertThat(tree.text(PATH)).isEqualTo(original);
    }

    @Test
    void aReplicaThatHasLostWritesMeanwhileLeavesTheIsr() {
        stopAll();
        rewrite(WITHOUT_ID);
        controller(1, Map.of(3, id));
        new Node(3, true).start();
        assertThat(tree.text(PATH + "/partitions/0/state")).contains("\"leader\":-1", "\"isr\":[2]");
    }

    @Test
    void theMetadataOfABrokerWithoutAReplicaKnowsTheId() {
        stopAll();
        rewrite(WITHOUT_ID);
        // Broker 1 has the seed that made the id, and would invent the same.
        Node next = new Node(4);
        next.brokers.lastKnownTopicId = id;
        next.start();
        assertThat(tree.text(PATH)).isEqualTo(original);
    }

    @Test
    void logsWithoutAnIdGetANewOne() {
        stopAll();
        rewrite(WITHOUT_ID);
        controller(2, Map.of());
        assertThat(tree.text(PATH)).contains("topic_id");
    }

    @ParameterizedTest
    @ValueSource(strings = {"nonsense", "{}", "{'version':3,'topic_id':'ID','partitions':{'0':[],'1':[2]}}"})
    void aMalformedNodeIsLeftOutUntilItIsCorrected(String json) {
        stopAll();
        rewrite(json);
        Node next = controller(2, Map.of(2, id));
        assertSteady(next);
        assertThat(next.alarms.isRaised("malformed-topic")).isTrue();

        rewrite(WITHOUT_ID);
        assertThat(tree.text(PATH)).isEqualTo(original);
        assertThat(next.alarms.raised()).isEmpty();
    }

    @Test
    void aNodeThatIsDeletedByHandDeletesNoLog() {
        tool.write(Stream.of(
                        "/partitions/0/state",
                        "/partitions/0",
                        "/partitions/1/state",
                        "/partitions/1",
                        "/partitions",
                        "")
                .map(node -> new StoreOp.Delete(PATH + node, StoreOp.ANY_VERSION))
                .toArray(StoreOp[]::new));
        assertThat(one.alarms.isRaised("topic-node-deleted")).isTrue();
        three.store.expire();
        scheduler.advance(1_000);
        assertSteady(one);
    }
}
