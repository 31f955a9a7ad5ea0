package io.moldau.sim;

import io.moldau.sim.Schedule.Entry;
import io.moldau.sim.check.MoveRules;
import io.moldau.sim.check.Rule;
import io.moldau.sim.client.SimMover;
import io.moldau.sim.disk.SimDisk.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * An operator moves all replicas of a broker to one of its two log directories, and later all to the other: that
 * cancels the moves that are left.
 *
 * @param atSwitch begins when the broker first switches a log, which a fault at a random time rarely meets; or null
 */
record LogDirMove(
        int broker, int disk, long bytesPerSecond, @Nullable Fault atSwitch) implements Fault {

    private static final int MAX_MOVES = 3;
    private static final int GAP_MS = 2_000;
    private static final int LENGTH_MS = 3_000;
    private static final int MAX_CHANGES = 20;
    private static final int END_LIMIT_MS = 60_000;
    private static final int CHECK_INTERVAL_MS = 100;
    private static final long[] RATES = {30_000, 300_000, Long.MAX_VALUE};

    /** Draws a few moves, one after the other, for brokers with two log directories. */
    static List<Entry> draw(RandomGenerator chance, int brokers) {
        List<Entry> entries = new ArrayList<>();
        long atMs = 0;
        for (int left = 1 + chance.nextInt(MAX_MOVES); left > 0; left--) {
            atMs += 1 + chance.nextInt(GAP_MS);
            long endMs = atMs + 1 + chance.nextInt(LENGTH_MS);
            int broker = 1 + chance.nextInt(brokers);
            var move = new LogDirMove(
                    broker, chance.nextInt(2), RATES[chance.nextInt(RATES.length)], drawFault(chance, broker));
            entries.add(new Entry(atMs, endMs, move));
            atMs = endMs;
        }
        return entries;
    }

    private static @Nullable Fault drawFault(RandomGenerator chance, int broker) {
        int disk = chance.nextInt(2);
        return switch (chance.nextInt(6)) {
            case 0 -> new Fault.Kill(broker);
            case 1 -> new Fault.DeathWhileWriting(broker, disk, chance.nextInt(MAX_CHANGES), chance.nextBoolean());
            case 2 ->
                new Fault.DiskError(broker, disk, chance.nextBoolean() ? Operation.FORCE : Operation.NAMES, "", true);
            case 3 -> new Fault.DiskMissing(broker, disk, false);
            default -> null;
        };
    }

    @Override
    public void begin(World world) {
        world.switches().watch();
        Fault fault = atSwitch;
        if (fault != null) {
            world.switches().atNext(broker, () -> fault.begin(world));
        }
        request(world, disk);
    }

    @Override
    public void end(World world) {
        if (atSwitch != null && !world.switches().forget(broker)) {
            atSwitch.end(world);
        }
        request(world, disk + 1);
    }

    private void request(World world, int target) {
        new SimMover(world, broker)
                .move(
                        new TreeSet<>(world.store().inSync().keySet()),
                        world.broker(broker).disk(target).name(),
                        bytesPerSecond);
    }

    /** Waits, after the faults, until every move has ended and left nothing behind. */
    static void awaitEnd(World world) {
        for (SimNode node : world.brokers()) {
            for (int ms = 0; !MoveRules.leftovers(node.disks()).isEmpty(); ms += CHECK_INTERVAL_MS) {
                if (ms > END_LIMIT_MS) {
                    throw Rule.MOVE_ENDS.broken(
                            node.host(), MoveRules.leftovers(node.disks()).toString());
                }
                world.runFor(CHECK_INTERVAL_MS);
            }
        }
    }
}
