package io.moldau.broker.metadata;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.coordinator.txn.MinIsrIncrease;
import io.moldau.controller.cluster.Assignment;
import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.controller.store.ConfigNode;
import io.moldau.controller.store.DeletedTopicsNode;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.StoredNode;
import io.moldau.controller.store.TopicNode;
import io.moldau.protocol.message.UpdateMetadataRequest;
import io.moldau.protocol.message.UpdateMetadataRequest.UpdateMetadataPartitionState;
import io.moldau.protocol.message.UpdateMetadataRequest.UpdateMetadataTopicState;
import io.moldau.protocol.wire.Uuid;
import io.moldau.sim.runtime.SimLoop;
import io.moldau.sim.runtime.Timeline;
import io.moldau.sim.store.SimStore;
import io.moldau.sim.store.SimZooKeeper;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a broker learns from the store because no controller tells it. */
class MissedChangesTest {

    private static final String TRANSACTIONS = "__transaction_state";
    private static final int DELETED = -2;

    private final Timeline scheduler = new Timeline();
    private final SimLoop loop = scheduler.loop("controller");
    private final SimStore store = new SimZooKeeper(scheduler).connect(loop);
    private final MetadataCache metadata = new MetadataCache(loop);

    private int controller = 1;
    private int controllerEpoch = 1;

    @BeforeEach
    void createLayout() {
        loop.call(() -> store.start(event -> {}));
        scheduler.runReady();
        StorePaths.PERSISTENT.forEach(path -> commit(StoreOp.create(path, StoreOp.NO_DATA)));
    }

    private void commit(StoreOp op) {
        loop.call(() -> store.commit(
                List.of(op), outcome -> assertThat(outcome.isDone()).isTrue()));
        scheduler.runReady();
    }

    private byte[] read(String path) {
        List<StoredNode> found = new ArrayList<>();
        loop.call(() -> store.read(path, read -> found.add(read.value().orElseThrow())));
        scheduler.runReady();
        return found.get(0).data();
    }

    private static UpdateMetadataTopicState topic(String name, int leader, List<Integer> replicas, List<Integer> isr) {
        return new UpdateMetadataTopicState(
                name,
                new Uuid(1, name.hashCode()),
                List.of(UpdateMetadataPartitionState.builder()
                        .leader(leader)
                        .replicas(replicas)
                        .isr(isr)
                        .build()),
                0);
    }

    private static UpdateMetadataTopicState topic(String name, int leader) {
        return topic(name, leader, List.of(1), List.of(1));
    }

    private void update(UpdateMetadataTopicState... topics) {
        loop.call(() -> metadata.apply(UpdateMetadataRequest.builder()
                .controllerId(controller)
                .controllerEpoch(controllerEpoch)
                .topicStates(List.of(topics))
                .build()));
        scheduler.runReady();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTopicIsForgottenAfterANewRegistrationOrController(boolean registersAgain) {
        MissedDeletions.removeFrom(metadata, store, loop);
        List<String> orderedDeletions = new ArrayList<>();
        metadata.listenToDeletions(orderedDeletions::addAll);
        commit(StoreOp.create(StorePaths.topic("kept"), StoreOp.NO_DATA));
        update(topic("kept", 1), topic("gone", 1));
        update();
        assertThat(metadata.image().topics()).containsOnlyKeys("kept", "gone");

        if (registersAgain) {
            loop.call(() -> metadata.onRegistered(9));
        } else {
            controllerEpoch++;
        }
        update(); // a controller may send the live brokers first

        assertThat(metadata.image().topics()).containsOnlyKeys("kept");
        assertThat(metadata.image().topicNames().values()).containsExactly("kept");
        assertThat(orderedDeletions).as("a missing node deletes no offsets").isEmpty();
    }

    @Test
    void aBrokerThatStartsLearnsWhenTheControllerDeletedATopic() {
        new DeletedTopics(1, store, loop, scheduler.clock(), deleted -> {}).follow(metadata);
        update(topic("a", 1), topic("b", 1));
        scheduler.advance(5);
        long deletedAtMs = scheduler.clock().wallMs();
        update(topic("a", DELETED));
        controller = 2;
        update(topic("b", DELETED)); // this broker may hear of it late, when b has a successor

        Map<String, Long> learned = new HashMap<>();
        new DeletedTopics(3, store, loop, scheduler.clock(), learned::putAll).follow(new MetadataCache(loop));
        scheduler.runReady();

        assertThat(learned).isEqualTo(Map.of("a", deletedAtMs));
    }

    @Test
    void theNodeOfDeletionsKeepsItsFormatAndTheNewestEntries() {
        byte[] stored = "{\"version\":1,\"topics\":{\"b\":1800000000002,\"a\":1800000000001}}".getBytes(UTF_8);
        Map<String, Long> deleted = DeletedTopicsNode.decode(stored);
        assertThat(deleted).isEqualTo(Map.of("a", 1800000000001L, "b", 1800000000002L));
        assertThat(DeletedTopicsNode.encode(deleted)).isEqualTo(stored);

        for (long i = 0; i < 10_000; i++) {
            deleted.put("old" + i, i);
        }
        assertThat(DeletedTopicsNode.decode(DeletedTopicsNode.encode(deleted)))
                .containsKeys("a", "old9999")
                .doesNotContainKey("old0");
    }

    private void createTransactions() {
        metadata.listen(new MinIsrIncrease(store, 2)::onImage);
        commit(StoreOp.create(StorePaths.topic(TRANSACTIONS), StoreOp.NO_DATA));
        commit(StoreOp.create(
                StorePaths.config(ConfigEntity.topic(TRANSACTIONS)),
                ConfigNode.encode(Map.of("min.insync.replicas", "1"))));
    }

    private void assign(List<Integer> replicas, List<Integer> removing, List<Integer> isr) {
        byte[] node = new TopicNode(null, Map.of(0, new Assignment(replicas, List.of(), removing))).encode();
        commit(StoreOp.set(StorePaths.topic(TRANSACTIONS), node, StoreOp.ANY_VERSION));
        update(topic(TRANSACTIONS, 1, replicas, isr));
    }

    private void assertMinIsr(String value) {
        assertThat(ConfigNode.decode(TRANSACTIONS, read(StorePaths.config(ConfigEntity.topic(TRANSACTIONS)))))
                .containsEntry("min.insync.replicas", value);
    }

    @Test
    void theTransactionLogNeedsMoreInSyncReplicasOnceItHasThem() {
        createTransactions();
        assign(List.of(1), List.of(), List.of(1));
        assign(List.of(2, 1), List.of(1), List.of(1, 2));
        assertMinIsr("1");
        assign(List.of(1, 2, 3), List.of(), List.of(1));
        assertMinIsr("1");
        assign(List.of(1, 2, 3), List.of(), List.of(1, 2, 3));
        assertMinIsr("2");

        commit(StoreOp.set(
                StorePaths.config(ConfigEntity.topic(TRANSACTIONS)),
                ConfigNode.encode(Map.of("min.insync.replicas", "1")),
                StoreOp.ANY_VERSION));
        metadata.listen(new MinIsrIncrease(store, 2)::onImage);
        assign(List.of(1, 2, 3), List.of(), List.of(1, 2, 3));
        assertMinIsr("1");
    }

    @Test
    void aTransactionLogThatGrewEarlierGetsItsValueToo() {
        createTransactions();
        assign(List.of(1, 2, 3), List.of(), List.of(1, 2, 3));
        assertMinIsr("2");
    }
}
