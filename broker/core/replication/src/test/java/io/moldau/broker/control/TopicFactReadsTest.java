package io.moldau.broker.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.partition.TopicFacts;
import io.moldau.controller.cluster.Assignment;
import io.moldau.controller.cluster.LeaderAndIsr;
import io.moldau.controller.cluster.LeaderRecoveryState;
import io.moldau.controller.store.MemoryTree;
import io.moldau.controller.store.PartitionStateNode;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.TopicNode;
import io.moldau.protocol.wire.Uuid;
import io.moldau.sim.runtime.SimLoop;
import io.moldau.sim.runtime.Timeline;
import io.moldau.sim.store.SimStore;
import io.moldau.sim.store.SimZooKeeper;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class TopicFactReadsTest {

    @Test
    void aReplicaThatAMoveRemovesIsNeededWhileItIsInSync() {
        Timeline scheduler = new Timeline();
        SimLoop loop = scheduler.loop("store");
        SimZooKeeper zooKeeper = new SimZooKeeper(scheduler);
        MemoryTree tree = zooKeeper.tree();
        SimStore store = zooKeeper.connect(loop);
        Assignment move = new Assignment(List.of(3, 1, 2), List.of(3), List.of(1, 2));
        LeaderAndIsr state = new LeaderAndIsr(1, 1, List.of(1), LeaderRecoveryState.RECOVERED, 0, 1);
        List<StoreOp> nodes = new ArrayList<>();
        StorePaths.PERSISTENT.forEach(path -> nodes.add(StoreOp.create(path, StoreOp.NO_DATA)));
        nodes.add(StoreOp.create(StorePaths.CLUSTER_ID, StoreOp.NO_DATA));
        nodes.add(StoreOp.create(StorePaths.topic("t"), new TopicNode(new Uuid(1, 1), Map.of(0, move)).encode()));
        nodes.add(StoreOp.create(StorePaths.partitions("t"), StoreOp.NO_DATA));
        nodes.add(StoreOp.create(StorePaths.partition("t", 0), StoreOp.NO_DATA));
        nodes.add(StoreOp.create(StorePaths.partitionState("t", 0), PartitionStateNode.encode(state)));
        tree.commit(nodes, tree.newSession());
        List<TopicFacts> read = new ArrayList<>();

        loop.execute(() -> store.start(
                event -> new TopicFactReads(store, loop).read(List.of("t"), facts -> read.addAll(facts.values()))));
        scheduler.runReady();

        assertThat(Objects.requireNonNull(read.get(0).node()).assignments().values())
                .extracting(Assignment::target)
                .containsExactly(List.of(3, 1));
    }
}
