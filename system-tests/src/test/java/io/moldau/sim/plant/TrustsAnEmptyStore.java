package io.moldau.sim.plant;

import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.controller.store.ConfigNode;
import io.moldau.controller.store.MemoryTree;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.WitnessNode;
import io.moldau.sim.World;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Running brokers take an empty store for their own, and a missing node for default settings. The plant takes out three
 * defences: it gives an empty store the cluster's id, the brokers' witnesses, and a node without settings for each topic.
 */
public final class TrustsAnEmptyStore implements Plant {

    private final Map<String, byte[]> known = new TreeMap<>();
    private long zxid = -1;

    @Override
    public void sow(World world) {
        MemoryTree tree = world.zooKeeper().tree();
        world.afterEachEvent(() -> {
            if (tree.zxid() != zxid && tree.czxid(StorePaths.CLUSTER_ID) >= 0) {
                learn(tree);
            } else if (tree.zxid() != zxid) {
                known.forEach((path, data) -> tree.commit(List.of(StoreOp.create(path, data)), 0));
            }
            zxid = tree.zxid();
        });
    }

    private void learn(MemoryTree tree) {
        String settings = StorePaths.configs(ConfigEntity.Kind.TOPICS);
        for (String path : tree.paths()) {
            if (path.startsWith(settings + "/")) {
                known.put(path, ConfigNode.encode(Map.of()));
            } else if (path.startsWith("/cluster")
                    || path.startsWith(WitnessNode.PARENT)
                    || WitnessNode.PARENT.startsWith(path)
                    || settings.startsWith(path)) {
                known.put(path, tree.read(path, null).orElseThrow().data());
            }
        }
    }
}
