package io.moldau.broker.maintenance.recover;

import io.moldau.config.Feature;
import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.controller.store.ConfigNode;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.WitnessNode;
import io.moldau.protocol.message.BrokerInventory;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Brings back the levels of features that the brokers remember. Without them some kinds of clients are refused. */
final class RecoveredLevels {
    private RecoveredLevels() {}

    /** The levels on the disks that are newer than the tree. Of two the lower counts: it keeps the way back to Kafka open. */
    static Map<String, Integer> newerThan(Draft draft, List<BrokerInventory> inventories) {
        Map<String, Integer> levels = new TreeMap<>();
        for (BrokerInventory inventory : inventories) {
            long stored = Draft.read(
                            draft.nodes,
                            WitnessNode.path(inventory.brokerId()),
                            node -> WitnessNode.decode(node.data()))
                    .orElse(-1L);
            if (inventory.witness() > stored
                    || !draft.nodes.containsKey(StorePaths.config(ConfigEntity.defaultBroker()))) {
                inventory.levels().forEach(each -> levels.merge(each.feature(), each.level(), Math::min));
            }
        }
        return levels;
    }

    /** Stores levels for all brokers, and notes those that the cluster then has. */
    static void store(Draft draft, Map<String, Integer> levels) {
        ConfigEntity all = ConfigEntity.defaultBroker();
        Map<String, String> before = Draft.read(
                        draft.nodes, StorePaths.config(all), node -> ConfigNode.decode(all.path(), node.data()))
                .orElse(Map.of());
        Map<String, String> settings = new TreeMap<>(before);
        levels.forEach((feature, level) -> settings.put(Feature.keyOf(feature), level.toString()));
        if (!settings.equals(before)) {
            draft.put(StorePaths.config(all), ConfigNode.encode(settings));
        }
        String known = Feature.levelsIn(settings).entrySet().stream()
                .map(each -> each.getKey() + " " + each.getValue())
                .collect(Collectors.joining(", "));
        draft.notes.add((known.isEmpty()
                        ? "No feature level is stored, and disks of releases before 0.8.0 keep none."
                        : "The stored feature levels are " + known + ".")
                + " Check moldau feature list: share groups and the consumer protocol are refused at level 0.");
    }
}
