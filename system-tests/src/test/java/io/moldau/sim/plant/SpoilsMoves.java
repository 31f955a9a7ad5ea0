package io.moldau.sim.plant;

import io.moldau.broker.log.checkpoint.MoveMarker;
import io.moldau.sim.SimNode;
import io.moldau.sim.World;
import io.moldau.sim.disk.SimDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** Bugs in the moves between log directories: the plant changes the files of the brokers that move a log. */
public final class SpoilsMoves implements Plant {

    private final BiConsumer<SimNode, SimDisk> bug;

    private SpoilsMoves(BiConsumer<SimNode, SimDisk> bug) {
        this.bug = bug;
    }

    /** A move copies the segments, and no snapshot of the producers. */
    public static Plant withoutSnapshots() {
        return new SpoilsMoves((node, disk) -> marked(disk)
                .findAny()
                .ifPresent(any -> node.disks()
                        .forEach(each -> each.paths().stream()
                                .filter(path -> path.contains("-future/") && path.endsWith(".snapshot"))
                                .forEach(each::remove))));
    }

    /** A move ends with the switch, and leaves the old log in place. */
    public static Plant keepingTheOldLog() {
        return new SpoilsMoves((node, disk) -> marked(disk)
                .filter(log -> !disk.exists(log))
                .forEach(log -> node.disks().stream()
                        .filter(other -> other.exists(log))
                        .findFirst()
                        .ifPresent(other -> disk.restore(other.copy(log)))));
    }

    private static Stream<String> marked(SimDisk disk) {
        try {
            return disk.list("").stream()
                    .map(MoveMarker::directoryOf)
                    .filter(log -> log != null && !log.endsWith(".tmp"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void sow(World world) {
        world.afterEachEvent(() ->
                world.brokers().forEach(node -> node.disks().forEach(disk -> bug.accept(node, disk))));
    }
}
