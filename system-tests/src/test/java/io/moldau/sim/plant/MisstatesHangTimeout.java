package io.moldau.sim.plant;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.controller.store.MemoryTree;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.sim.SimNode;
import io.moldau.sim.World;
import java.util.List;

/**
 * The watchers act on another timeout than the brokers have: the plant rewrites each registration in ZooKeeper before
 * anyone reads it. With brokers that have no timeout, they are replaced, but neither answer challenges nor doubt.
 */
public record MisstatesHangTimeout(int timeoutMs) implements Plant {
    private static final String FIELD = "\"moldau_hang_timeout_ms\":";

    @Override
    public void sow(World world) {
        world.afterEachEvent(
                () -> world.brokers().forEach(node -> rewrite(world.zooKeeper().tree(), node)));
    }

    private void rewrite(MemoryTree tree, SimNode node) {
        String path = StorePaths.broker(node.id());
        String text = tree.text(path);
        String planted = "{" + FIELD + timeoutMs + ",";
        if (text != null && !text.startsWith(planted)) {
            String rest = text.substring(1).replaceFirst("," + FIELD + "\\d+", "");
            byte[] data = (planted + rest).getBytes(UTF_8);
            tree.commit(List.of(StoreOp.set(path, data, StoreOp.ANY_VERSION)), tree.newSession());
        }
    }
}
