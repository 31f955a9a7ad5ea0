package io.moldau.sim.plant;

import io.moldau.broker.log.checkpoint.DirectoriesFile;
import io.moldau.sim.World;

/**
 * A broker does not miss a directory that {@code log.dirs} no longer lists, and creates empty logs in the others: the
 * plant removes the file in which each directory names the others.
 */
public final class ForgetsDirectories implements Plant {

    @Override
    public void sow(World world) {
        world.afterEachEvent(() -> world.brokers().stream()
                .flatMap(node -> node.disks().stream())
                .filter(disk -> disk.exists(DirectoriesFile.NAME))
                .forEach(disk -> disk.remove(DirectoriesFile.NAME)));
    }
}
