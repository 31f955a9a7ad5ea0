package io.moldau.sim;

import io.moldau.sim.disk.SimDisk.Operation;
import io.moldau.sim.runtime.Timeline;
import io.moldau.sim.runtime.Traced;
import io.moldau.sim.store.Reachability;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * The faults of one run. They are drawn from the seed before the run starts, so that the same seed can run with fewer
 * of them.
 */
record Schedule(List<Entry> entries) {

    /** One fault and its time. */
    record Entry(long beginMs, long endMs, Fault fault) {
        @Override
        public String toString() {
            return beginMs + ".." + endMs + " ms " + fault;
        }
    }

    private static final int MAX_FAULTS = 12;
    private static final int[] GAPS_MS = {50, 500, 3_000};
    private static final int[] LENGTHS_MS = {50, 1_000, 4_000, 12_000};
    private static final int HOUR_MS = 3_600_000;
    private static final int MAX_SLOWNESS = 300;
    private static final int MAX_CHANGES = 100;
    private static final int MAX_BYTES_LEFT = 20_000;
    private static final Operation[] OPERATIONS = Operation.values();
    private static final List<String> PATHS = List.of("", ".log", "index", "checkpoint", "orders-0", ".snapshot");

    /**
     * Draws faults of these hosts, of which the first {@code brokers} have a broker, and an operator's changes of
     * topics and moves between log directories.
     */
    static Schedule draw(RandomGenerator chance, int brokers, List<String> hosts, Variant variant) {
        return drawFaults(chance, brokers, hosts, MAX_FAULTS)
                .with(TopicChange.draw(chance, variant))
                .with(variant.hasTwoLogDirs() && chance.nextBoolean() ? LogDirMove.draw(chance, brokers) : List.of());
    }

    /** This schedule without the moves between log directories. */
    Schedule withoutMoves() {
        return new Schedule(entries.stream()
                .filter(entry -> !(entry.fault() instanceof LogDirMove))
                .toList());
    }

    /** Draws from one to {@code maxFaults} faults of these hosts. */
    static Schedule drawFaults(RandomGenerator chance, int brokers, List<String> hosts, int maxFaults) {
        List<Entry> entries = new ArrayList<>();
        long atMs = 0;
        for (int left = 1 + chance.nextInt(maxFaults); left > 0; left--) {
            atMs += upToOneOf(GAPS_MS, chance);
            int lengthMs = 1 + upToOneOf(LENGTHS_MS, chance);
            entries.add(new Entry(atMs, atMs + lengthMs, drawFault(chance, brokers, hosts)));
        }
        return new Schedule(entries);
    }

    /** This schedule and further faults, in the order of their beginnings. */
    Schedule with(List<Entry> more) {
        List<Entry> all = new ArrayList<>(entries);
        all.addAll(more);
        all.sort(Comparator.comparingLong(Entry::beginMs));
        return new Schedule(all);
    }

    /** A number below one of these limits, each of which is equally likely: short times are as likely as long ones. */
    private static int upToOneOf(int[] limits, RandomGenerator chance) {
        return chance.nextInt(limits[chance.nextInt(limits.length)]);
    }

    private static Fault drawFault(RandomGenerator chance, int brokers, List<String> hosts) {
        int broker = 1 + chance.nextInt(brokers);
        int a = chance.nextInt(hosts.size());
        int b = (a + 1 + chance.nextInt(hosts.size() - 1)) % hosts.size();
        Reachability[] ways = Reachability.values();
        int disk = chance.nextInt(2);
        return switch (chance.nextInt(29)) {
            case 0, 1 -> new Fault.Kill(broker);
            case 2 -> new Fault.Stop(broker);
            case 3, 4 -> new Fault.PowerLoss(broker);
            case 5 -> new Fault.DiskLoss(broker, disk);
            case 6, 7 -> new Fault.Pause(broker);
            case 8 -> new Fault.Partition(hosts.get(a), hosts.get(b));
            case 9 -> new Fault.Isolation(broker);
            case 10 -> new Fault.OneWay(hosts.get(a), hosts.get(b));
            case 11 -> new Fault.SlowLink(hosts.get(a), hosts.get(b), 2 + chance.nextInt(MAX_SLOWNESS));
            case 12 -> new Fault.Reset(hosts.get(a), hosts.get(b));
            case 13, 14 -> new Fault.StoreCut(broker, ways[1 + chance.nextInt(ways.length - 1)]);
            case 15 -> new Fault.StoreReset(broker);
            case 16 -> new Fault.LostAnswer(broker);
            case 17 -> new Fault.Expiry(broker);
            case 18 -> new Fault.StoreOutage();
            case 19, 20, 21 ->
                new Fault.DeathWhileWriting(broker, disk, chance.nextInt(MAX_CHANGES), chance.nextBoolean());
            case 22, 23 ->
                new Fault.DiskError(
                        broker,
                        disk,
                        OPERATIONS[chance.nextInt(OPERATIONS.length)],
                        PATHS.get(chance.nextInt(PATHS.size())),
                        chance.nextBoolean());
            case 24 -> new Fault.DiskFull(broker, disk, chance.nextInt(MAX_BYTES_LEFT), chance.nextBoolean());
            case 25 -> new Fault.DiskMissing(broker, disk, chance.nextBoolean());
            case 26, 27 -> new Fault.LostRead(broker);
            default -> new Fault.ClockJump(broker, chance.nextInt(-HOUR_MS, HOUR_MS));
        };
    }

    /** The first {@code count} faults only: most failures need only some of the schedule's faults. */
    Schedule first(int count) {
        return new Schedule(entries.subList(0, Math.min(count, entries.size())));
    }

    /** See {@link Fault#onQuorum}. */
    Schedule onQuorum() {
        return new Schedule(entries.stream()
                .map(entry ->
                        new Entry(entry.beginMs(), entry.endMs(), entry.fault().onQuorum()))
                .toList());
    }

    /** The end of the last fault, from the start of the schedule. */
    long lengthMs() {
        return entries.stream().mapToLong(Entry::endMs).max().orElse(0);
    }

    /** Schedules the faults from now on. */
    void begin(World world) {
        Timeline timeline = world.timeline();
        for (Entry entry : entries) {
            Fault fault = entry.fault();
            timeline.after(entry.beginMs() * 1_000_000, Traced.of("BEGIN " + fault, () -> fault.begin(world)));
            timeline.after(entry.endMs() * 1_000_000, Traced.of("END " + fault, () -> fault.end(world)));
        }
    }

    @Override
    public String toString() {
        return entries.stream().map(Entry::toString).collect(Collectors.joining("\n"));
    }
}
