package io.moldau.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.maintenance.recover.Inventories;
import io.moldau.broker.maintenance.recover.Plan;
import io.moldau.broker.maintenance.recover.TreeCorrection;
import io.moldau.broker.maintenance.recover.TreeWrites;
import io.moldau.config.BrokerConfig;
import io.moldau.controller.store.DigestNode;
import io.moldau.controller.store.MemoryTree;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StoredNode;
import io.moldau.protocol.message.BrokerInventory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** {@code moldau recover --execute} on a cluster with ZooKeeper whose brokers are stopped. */
final class SimRecovery {

    private SimRecovery() {}

    static Plan run(World world) throws IOException {
        MemoryTree store = world.zooKeeper().tree();
        NavigableMap<String, StoredNode> present = new TreeMap<>();
        store.paths().forEach(path -> present.put(path, store.read(path, null).orElseThrow()));
        present.remove(DigestNode.PATH); // the command does not read it
        long nowMs = world.broker(1).clock().wallMs();
        List<BrokerInventory> inventories = new ArrayList<>();
        for (SimNode node : world.brokers()) {
            inventories.add(Inventories.take(List.copyOf(node.disks()), node.id(), false, nowMs));
        }
        Plan plan = new TreeCorrection(BrokerConfig.of(Map.of()), inventories, Map.of(), nowMs).recover(present);
        for (List<StoreOp> transaction : TreeWrites.between(present, plan.nodes())) {
            assertThat(store.commit(transaction, store.newSession()).error()).isEmpty();
        }
        return plan;
    }
}
