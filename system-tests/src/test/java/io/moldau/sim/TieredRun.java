package io.moldau.sim;

import io.moldau.config.TopicConfig;
import io.moldau.config.TopicTiering;
import io.moldau.sim.bucket.BucketFault;
import io.moldau.sim.check.Rule;
import io.moldau.sim.client.SimSeeker;
import io.moldau.sim.client.SimWriter;
import io.moldau.sim.runtime.SimClock;
import io.moldau.sim.runtime.SimProcess;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/** What a {@link Simulation} does besides when its topics are tiered. */
final class TieredRun {
    /** Fewer passes than a story has: a run is long, and each pass of each replica is an event. */
    static final Map<String, String> BROKERS = Map.of("remote.log.manager.task.interval.ms", "300");

    private static final int LIMIT_MS = 30_000;
    private static final int WRITES_WITHOUT_BUCKET = 20;
    private static final long WEEK_MS = 7 * 86_400_000L;

    /** Each is within every limit of both tiers that an operator sets during a run. */
    private static final List<Map<String, String>> LOCAL_LIMITS =
            List.of(Map.of("local.retention.bytes", "0"), Map.of("local.retention.ms", "200"));

    private static final List<Map<String, String>> CHANGING_LIMITS = List.of(
            Map.of(),
            Map.of("retention.ms", "-1", "retention.bytes", "15000"),
            Map.of("retention.ms", "-1", "retention.bytes", "40000"),
            Map.of("retention.ms", "3000"));

    private final World world;
    private final RandomGenerator chance;
    private final TierRules rules;
    private final SimSeeker seeker;

    /** Begins to check; the brokers have been added with these settings. */
    TieredRun(World world, RandomGenerator chance, Map<String, String> brokers) {
        this.world = world;
        this.chance = chance;
        this.rules = new TierRules(world, Long.parseLong(brokers.getOrDefault("log.retention.ms", "" + WEEK_MS)));
        SimProcess process = new SimProcess("seeker", world.timeline(), new SimClock(world.timeline()));
        this.seeker = new SimSeeker(world, process, Simulation.TOPIC, Simulation.PARTITIONS).start();
        if (chance.nextBoolean()) {
            world.bucket().pages(1 + chance.nextInt(20), chance.nextBoolean());
        }
    }

    /** The topics of a run, which an operator changes. */
    static List<String> topicsOf(Variant variant) {
        return switch (variant.activity()) {
            case GROUP -> List.of(Simulation.TOPIC);
            case CHANGING_TOPIC -> List.of(Simulation.TOPIC, ChangingTopic.TOPIC, ChangingTopic.TOPIC);
            case TRANSACTIONS -> List.of(Simulation.TOPIC, Simulation.TRANSACTIONS_TOPIC);
        };
    }

    /** The settings of a topic, with those that make it tiered. */
    Map<String, String> settings(String topic, Map<String, String> plain) {
        Map<String, String> all = new TreeMap<>(plain);
        all.put(TopicTiering.ENABLE, "true");
        all.putAll(LOCAL_LIMITS.get(chance.nextInt(LOCAL_LIMITS.size())));
        if (topic.equals(ChangingTopic.TOPIC)) {
            all.putAll(CHANGING_LIMITS.get(chance.nextInt(CHANGING_LIMITS.size())));
        } else {
            all.put("retention.ms", "-1");
        }
        if (topic.equals(Simulation.TRANSACTIONS_TOPIC)) {
            // Its batches are small, and a transaction should often cross the end of a segment.
            all.put("segment.bytes", "500");
        }
        return all;
    }

    /** Requires of a cluster whose replicas are in sync that a writer goes on while the bucket answers nothing. */
    static void requireWritesWithoutBucket(World world, SimWriter writer) {
        Runnable heal = world.bucket().inject(BucketFault.HELD, request -> true);
        long goal = writer.acknowledged() + 2 * WRITES_WITHOUT_BUCKET;
        if (!world.timeline().runUntil(() -> writer.acknowledged() >= goal, LIMIT_MS)) {
            throw Rule.BUCKET_DELAYS_NO_WRITE.broken("a writer", writer.acknowledged() + " records of " + goal);
        }
        heal.run();
    }

    /** The last checks, after the writers have ended. */
    void awaitEnd() {
        if (world.store().settings(Simulation.TOPIC).containsKey(TopicConfig.UNCONFIRMED)) {
            // Where neither a broker nor the bucket has kept the limit, the command would announce a deletion.
            world.operator().configure(Simulation.TOPIC, "retention.ms", "-1");
            world.runUntil(world.operator()::isDone, LIMIT_MS, world.operator());
            new SimCommands(world).confirm(); // uploads wait for that
            // The command says so when it brings back a pause that the bucket has saved.
            world.operator().configure(Simulation.TOPIC, TopicTiering.COPY_DISABLE, null);
        }
        seeker.settle();
        int goal = seeker.found() + 3;
        world.runUntil(() -> seeker.found() >= goal, LIMIT_MS, "look-ups by time succeed");
        rules.awaitSettled();
    }
}
