package io.moldau.sim;

import io.moldau.protocol.api.TopicPartition;
import io.moldau.sim.client.SimOldClient;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * One run of clients that know only record formats 0 and 1, under faults that lose no file. With two seeds in three
 * their topic begins in one of those formats, and is upgraded before the faults: without leader epochs, a follower
 * truncates to its high watermark, and two failures in a row can lose acknowledged records.
 */
final class OldFormatSimulation extends Run {
    private static final TopicPartition PARTITION = new TopicPartition("ledger", 0);
    private static final String FORMAT = "message.format.version";
    private static final List<String> RELEASES = List.of("2.8", "0.9.0", "0.10.2");
    private static final long LIMIT_MS = 60_000;
    private static final int BROKERS = 3;
    private static final Set<Class<?>> FAULTS = Set.of(
            Fault.Kill.class,
            Fault.Stop.class,
            Fault.Pause.class,
            Fault.Partition.class,
            Fault.Isolation.class,
            Fault.OneWay.class,
            Fault.SlowLink.class,
            Fault.Reset.class,
            Fault.Expiry.class,
            Fault.ClockJump.class);

    private final Schedule schedule;

    OldFormatSimulation(long seed) {
        super(new World(seed));
        this.schedule = new Schedule(
                Schedule.drawFaults(new SplittableRandom(~seed), BROKERS, List.of("b1", "b2", "b3", "c1"), 12)
                        .entries()
                        .stream()
                        .filter(entry -> FAULTS.contains(entry.fault().getClass()))
                        .limit(Seeds.MAX_FAULTS)
                        .toList());
    }

    @Override
    protected void play() {
        world.addBrokers(BROKERS, Map.of("inter.broker.protocol.version", "2.8"));
        world.operator().createTopic(PARTITION.topic(), 1, Map.of(FORMAT, RELEASES.get((int)
                (world.seed() % RELEASES.size()))));
        world.runUntil(world.operator()::isDone, LIMIT_MS, world.operator());
        SimOldClient client = world.oldClient(PARTITION);
        awaitProgress(client);
        world.operator().configure(PARTITION.topic(), FORMAT, "2.8");
        world.runUntil(
                () -> world.operator().isDone() && world.replicas().useStoredSettings(), LIMIT_MS, "the upgrade");
        awaitProgress(client);

        schedule.begin(world);
        world.runFor(schedule.lengthMs() + 1);
        endFaults(client);
        SimOldClient late = world.oldClient(PARTITION);
        awaitProgress(late);
        world.reviewEnd();
    }

    @Override
    protected FailedRunException failure(Throwable cause) {
        return new FailedRunException(
                OldFormatSimulationTest.class, world.seed(), schedule.toString(), world.timeline(), cause);
    }

    private void endFaults(SimOldClient client) {
        world.network().heal();
        for (SimNode node : world.brokers()) {
            node.resume();
            node.ensureRunning();
        }
        awaitProgress(client);
        world.runUntil(() -> world.store().inSync(PARTITION).size() == BROKERS, LIMIT_MS, "all replicas are in sync");
    }

    private void awaitProgress(SimOldClient client) {
        long before = client.acknowledgedEnd();
        world.runUntil(() -> client.acknowledgedEnd() > before + 50, LIMIT_MS, "records are acknowledged");
        long end = client.acknowledgedEnd();
        world.runUntil(() -> client.position() >= end, LIMIT_MS, "offset " + end + " is read");
    }
}
