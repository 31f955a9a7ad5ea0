package io.moldau.sim;

import io.moldau.protocol.api.TopicPartition;
import io.moldau.sim.bucket.BucketFault;
import io.moldau.sim.check.BatchMark;
import io.moldau.sim.check.BucketLog;
import io.moldau.sim.check.LocalLog;
import io.moldau.sim.check.Rule;
import io.moldau.sim.client.SimReader;
import io.moldau.sim.client.SimWriter;
import io.moldau.sim.store.Reachability;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * One run in which replicas that lack uploaded records become leader, while the former leader may still upload. Such an
 * election loses records, so the usual invariants do not hold. What holds: the partition has one history in the end,
 * that of the last such leader, and a consumer reads it from both tiers without a gap.
 */
final class UncleanTierSimulation extends Run {
    private static final TopicPartition ID = new TopicPartition(Simulation.TOPIC, 0);
    private static final int LIMIT_MS = 60_000;
    private static final int MAX_ELECTIONS = 3;
    private static final int MAX_STEP_MS = 2_000;
    private static final int MAX_SLOW_MS = 100;
    private static final int STRUCK_ONE_IN = 8;
    private static final int LOOK_EVERY_MS = 5;
    private static final long WEEK_MS = 7 * 86_400_000L;

    private final RandomGenerator chance;
    private final List<String> steps = new ArrayList<>();

    /** For each broker, the batches that its log has had and has not truncated, by their base offsets. */
    private final Map<Integer, NavigableMap<Long, BatchMark>> histories = new TreeMap<>();

    /** For each broker, the changes of its disk that its history includes. */
    private final Map<Integer, Long> remembered = new TreeMap<>();

    UncleanTierSimulation(long seed) {
        super(new World(seed));
        this.chance = new SplittableRandom(~seed);
    }

    @Override
    protected FailedRunException failure(Throwable cause) {
        return new FailedRunException(
                UncleanTierSimulationTest.class, world.seed(), String.join("\n", steps), world.timeline(), cause);
    }

    @Override
    protected void play() {
        world.addTieredBrokers(Simulation.BROKERS, TieredRun.BROKERS);
        world.invariants().suspend(ID);
        TierRules rules = new TierRules(world, WEEK_MS);
        world.createTieredTopic(
                ID.topic(), 1, Map.of("unclean.leader.election.enable", "true", "min.insync.replicas", "1"));
        SimWriter writer = world.writer(ID.topic(), 1, SimWriter.Acks.LEADER).unchecked();
        world.runUntil(() -> writer.acknowledged() > 0, LIMIT_MS, "a first record");
        remember();
        disturbBucket();
        int elections = 1 + chance.nextInt(MAX_ELECTIONS);
        for (int left = elections; left > 0; left--) {
            electUncleanly();
        }
        world.bucket().heal();
        awaitSync();
        long before = writer.acknowledged();
        world.runUntil(() -> writer.acknowledged() > before + 50, LIMIT_MS, "more records");
        writer.finish();
        world.runUntil(writer::isDone, LIMIT_MS, "every write has a result");
        long start = readAll();
        if (elections == 1 && start > 0) {
            throw Rule.RETAINED_STAYS.broken(ID, "it starts at " + start);
        }
        rules.awaitSettled();
        requireOneHistory(start);
    }

    private void disturbBucket() {
        world.bucket().slow(chance.nextBoolean() ? 0 : chance.nextInt(MAX_SLOW_MS));
        if (chance.nextBoolean()) {
            BucketFault fault = TierChange.FAULTS.get(chance.nextInt(TierChange.FAULTS.size()));
            step(fault + " strikes some requests");
            world.bucket().inject(fault, request -> chance.nextInt(STRUCK_ONE_IN) == 0);
        }
    }

    private void electUncleanly() {
        if (chance.nextBoolean()) {
            awaitSync();
        }
        world.runFor(chance.nextInt(MAX_STEP_MS));
        int leader = Math.max(1, world.store().leader(ID));
        SimNode stale = world.broker(1 + (leader + chance.nextInt(Simulation.BROKERS - 1)) % Simulation.BROKERS);
        step(stale + " is killed");
        stale.kill();
        world.runUntil(() -> !world.store().isRegistered(stale.id()), LIMIT_MS, stale + " is gone");
        world.runFor(chance.nextInt(MAX_STEP_MS));
        boolean cutOff = chance.nextBoolean();
        step(cutOff ? "the others are cut off from all but the bucket" : "the others are killed");
        for (SimNode node : world.brokers()) {
            if (node != stale && cutOff) {
                world.network().partition(node.host(), stale.host());
                world.zooKeeper().cut(node.host(), Reachability.CUT);
            } else if (node != stale) {
                node.kill();
            }
        }
        stale.ensureRunning();
        world.runUntil(() -> world.store().leader(ID) == stale.id(), LIMIT_MS, stale + " leads");
        world.runFor(chance.nextInt(2 * MAX_STEP_MS));
        step("the others return");
        world.network().heal();
        for (SimNode node : world.brokers()) {
            world.zooKeeper().cut(node.host(), Reachability.OPEN);
            node.ensureRunning();
        }
    }

    private void awaitSync() {
        world.runUntil(
                () -> world.store().inSync(ID).size() == Simulation.BROKERS, LIMIT_MS, "all replicas are in sync");
    }

    /** Notes what the disks have, more often than a segment can be uploaded and deleted. */
    private void remember() {
        for (SimNode node : world.brokers()) {
            Long changes = node.disk().changes();
            if (changes.equals(remembered.put(node.id(), changes))) {
                continue;
            }
            var history = histories.computeIfAbsent(node.id(), id -> new TreeMap<>());
            for (LocalLog log : logsOf(node)) {
                List<BatchMark> marks = log.marksFrom(log.bases().first());
                // A log that has begun anew at the bucket's end has nothing to do with its earlier batches.
                boolean continues = !marks.isEmpty()
                        && marks.get(0).equals(history.get(marks.get(0).baseOffset()));
                history.tailMap(continues ? log.bases().first() : 0, true).clear();
                marks.forEach(mark -> history.put(mark.baseOffset(), mark));
            }
        }
        world.timeline().afterUntraced(LOOK_EVERY_MS * 1_000_000L, this::remember);
    }

    private List<LocalLog> logsOf(SimNode node) {
        return LocalLog.on(
                node.disks(), ID, Objects.requireNonNull(world.store().topicId(ID.topic())));
    }

    /** Returns the first offset that a new consumer reads. */
    private long readAll() {
        long[] first = {-1};
        SimReader reader = world.reader(
                ID.topic(),
                1,
                Map.of(),
                (partition, expected, offset) -> expected == 0,
                (pass, record) -> first[0] = first[0] < 0 ? record.offset() : first[0]);
        world.runUntil(() -> reader.nextOffset(0) >= world.endOffset(ID.topic(), 0), LIMIT_MS, "all is read");
        return first[0];
    }

    /** What a replica has left to the bucket is what the bucket has. */
    private void requireOneHistory(long start) {
        for (BatchMark uploaded : BucketLog.all(world.bucket()).get(0).marks(world.bucket())) {
            histories.forEach((broker, history) -> {
                var own = history.floorEntry(uploaded.baseOffset());
                if (uploaded.baseOffset() >= start
                        && own != null
                        && own.getValue().nextOffset() > uploaded.baseOffset()
                        && !own.getValue().equals(uploaded)) {
                    throw Rule.BUCKET_HAS_THE_REST.broken(
                            ID, "broker " + broker + " had " + own.getValue() + ", and the bucket has " + uploaded);
                }
            });
        }
    }

    private void step(String what) {
        steps.add(world.timeline().nowMs() + " ms " + what);
        world.timeline().note(what);
    }
}
