package io.moldau.controller.policy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.controller.cluster.BrokerFact;
import io.moldau.controller.cluster.LeaderAndIsr;
import io.moldau.controller.store.ControllerEpochNode;
import io.moldau.controller.store.FactText;
import io.moldau.controller.store.PartitionStateNode;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.StoreTree;
import io.moldau.controller.store.StoredNode;
import io.moldau.protocol.api.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Stored facts mean the same states in every release. */
class FactReplayTest {

    /** As release 0.10.0 writes {@code /controller_epoch}. */
    private static final byte[] SAMPLE = """
            7
            {"version":1,"controller_epoch":7,"dead":[1],"stopping":[2]}
            {"version":1,"controller_epoch":7,"returned":4,"partitions":{"t":"Ag=="}}""".getBytes(UTF_8);

    private final List<BrokerFact> facts = ControllerEpochNode.facts(SAMPLE);
    private final Map<String, StoredNode> nodes = new TreeMap<>();

    private void store(int partition, Integer... isr) {
        byte[] state = PartitionStateNode.encode(LeaderAndIsr.initial(isr[0], List.of(isr), 6));
        nodes.put(StorePaths.partitionState("t", partition), StoreTree.node(state, 0));
    }

    private void commit(List<StoreOp> transaction) {
        for (StoreOp op : transaction) {
            StoreOp.SetData set = (StoreOp.SetData) op;
            StoredNode before = nodes.put(set.path(), StoreTree.node(set.data(), set.expectedVersion() + 1));
            assertThat(before).extracting(StoredNode::version).isEqualTo(set.expectedVersion());
        }
    }

    private String state(int partition) {
        LeaderAndIsr state = PartitionStateNode.decode(
                new TopicPartition("t", partition),
                Objects.requireNonNull(nodes.get(StorePaths.partitionState("t", partition))));
        return state.leader() + " of " + state.isr() + " in epoch " + state.leaderEpoch();
    }

    @Test
    void theSampleIsWrittenAsItIsRead() {
        assertThat(ControllerEpochNode.encode(ControllerEpochNode.decode(SAMPLE), facts))
                .isEqualTo(SAMPLE);
    }

    @Test
    void aLaterVersionIsRefused() {
        assertThatThrownBy(() -> FactText.decode("{\"version\":2}")).hasMessageContaining("does not know");
    }

    @Test
    void aNewLeaderGetsALaterEpochThanTheBrokersHaveDerived() {
        nodes.put(
                StorePaths.topic("t"),
                StoreTree.node("{\"version\":1,\"partitions\":{\"0\":[1,2,4,3]}}".getBytes(UTF_8), 0));
        store(0, 1, 2, 3, 4);
        store(1, 3, 1);
        store(2, 1);
        store(3, 3, 2);

        FactReplay replay = new FactReplay(nodes);
        facts.forEach(fact -> replay.transactionsOf(fact).forEach(this::commit));

        assertThat(IntStream.range(0, 4).mapToObj(this::state))
                .containsExactly(
                        "4 of [2, 3, 4] in epoch 2",
                        "3 of [3, 4] in epoch 1",
                        "-1 of [1] in epoch 1",
                        "3 of [3, 2] in epoch 0");
    }

    @Test
    void anInterruptedReplayGoesOnEvenWithAMalformedTopic() {
        nodes.put(StorePaths.topic("t"), StoreTree.node("?".getBytes(UTF_8), 0));
        IntStream.range(0, 1_200).forEach(partition -> store(partition, 1, 3));

        commit(new FactReplay(nodes).transactionsOf(facts.get(0)).get(0));
        List<List<StoreOp>> rest = new FactReplay(nodes).transactionsOf(facts.get(0));
        rest.forEach(this::commit);

        assertThat(rest).extracting(List::size).containsExactly(1_000, 400);
        assertThat(IntStream.range(0, 1_200).mapToObj(this::state)).containsOnly("3 of [3] in epoch 2");
    }
}
