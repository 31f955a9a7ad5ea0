package io.moldau.sim;

import io.moldau.sim.Schedule.Entry;
import io.moldau.sim.store.Reachability;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/** Schedules that repeat the situation in which a certain kind of bug shows, which mixed schedules rarely reach. */
final class FocusedSchedule {

    private static final int ROUNDS = 4;
    private static final int ROUND_MS = 9_000;

    private FocusedSchedule() {}

    /**
     * Machines crash and restart before the controller notices, while another broker dies and the restarted one could
     * become leader.
     */
    static Schedule quickRestarts(RandomGenerator chance, int brokers) {
        List<Entry> entries = new ArrayList<>();
        for (int round = 0; round < ROUNDS; round++) {
            long atMs = (long) round * ROUND_MS;
            int crashing = 1 + chance.nextInt(brokers);
            int dying = other(crashing, chance, brokers);
            long backMs = atMs + 1 + chance.nextInt(300);
            entries.add(new Entry(atMs, backMs, new Fault.DiskLoss(crashing, 0)));
            long cutMs = backMs + chance.nextInt(400);
            entries.add(new Entry(cutMs, cutMs + 2_500, new Fault.StoreCut(crashing, Reachability.CUT)));
            long killMs = atMs + chance.nextInt(800);
            entries.add(new Entry(killMs, killMs + 3_000, new Fault.Kill(dying)));
        }
        return new Schedule(entries);
    }

    /**
     * Controllers are replaced while one of their requests is still in flight to a broker. The request is about an ISR
     * that has grown: only UpdateMetadata carries that, and no later LeaderAndIsr request corrects it.
     */
    static Schedule handovers(RandomGenerator chance, int brokers) {
        List<Entry> entries = new ArrayList<>();
        for (int round = 0; round < ROUNDS; round++) {
            long atMs = (long) round * ROUND_MS;
            int controller = 1 + chance.nextInt(brokers);
            int receiver = other(controller, chance, brokers);
            entries.add(new Entry(atMs, atMs + 200, new Fault.Kill(other(controller, chance, brokers))));
            long cutMs = atMs + 200 + chance.nextInt(1_000);
            entries.add(new Entry(cutMs, cutMs + 5_000, new Fault.OneWay("b" + controller, "b" + receiver)));
            long endMs = cutMs + 500 + chance.nextInt(1_500);
            entries.add(new Entry(endMs, endMs, new Fault.Expiry(controller)));
            long killMs = endMs + 300 + chance.nextInt(500);
            entries.add(new Entry(killMs, killMs + 1_000, new Fault.Kill(1 + chance.nextInt(brokers))));
        }
        return new Schedule(entries);
    }

    /** Each broker moves its logs to one of two directories, and is killed when it has switched the first. */
    static Schedule killedMoves(RandomGenerator chance, int brokers) {
        List<Entry> entries = new ArrayList<>();
        for (int broker = 1; broker <= brokers; broker++) {
            long atMs = broker * 2_000L;
            var move = new LogDirMove(broker, chance.nextInt(2), Long.MAX_VALUE, new Fault.Kill(broker));
            entries.add(new Entry(atMs, atMs + 500, move));
        }
        return new Schedule(entries);
    }

    private static int other(int broker, RandomGenerator chance, int brokers) {
        return 1 + (broker + chance.nextInt(brokers - 1)) % brokers;
    }
}
