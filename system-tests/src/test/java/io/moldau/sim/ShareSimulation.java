package io.moldau.sim;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.broker.coordinator.group.GroupCoordinatorKind;
import io.moldau.broker.coordinator.group.Replays;
import io.moldau.broker.coordinator.sharestate.ShareState;
import io.moldau.consumer.ConsumerRecord;
import io.moldau.consumer.ShareRecord;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.record.RecordHeader;
import io.moldau.sim.check.CommittedTransactions;
import io.moldau.sim.check.ReadRules;
import io.moldau.sim.check.Retained;
import io.moldau.sim.check.Rule;
import io.moldau.sim.check.ShareRules;
import io.moldau.sim.check.ShareTraffic;
import io.moldau.sim.client.SimReader;
import io.moldau.sim.client.SimShareMember;
import io.moldau.sim.client.SimTransactions;
import io.moldau.sim.client.SimWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One run in which a share group works through a topic under faults. Then the faults end, the members accept all that is
 * left, and {@link ShareRules} judges the history.
 */
final class ShareSimulation extends Run {
    /** What kind of topic the queue is; the seeds take turns. */
    enum Source {
        PLAIN,
        COMPACTED,
        TRANSACTIONAL,
        TIERED
    }

    static final int NO_LETTERS_EVERY = 3;

    private static final String TOPIC = "jobs";
    private static final String LETTERS = "dlq.jobs";
    private static final String GROUP = "workers";
    private static final int PARTITIONS = 2;
    private static final List<String> MEMBERS = List.of("m1", "m2", "m3");
    private static final int MAX_FAULTS = 4;
    private static final int KEYS = 12;
    private static final int LOCK_MS = 2_000;
    private static final int LIMIT_MS = 60_000;
    private static final int CHECK_INTERVAL_MS = 100;

    /** Longer than a leader holds a fetch. */
    private static final int FETCH_WAIT_MS = 600;

    private static final Map<String, String> BROKERS = Map.of(
            "moldau.share.version", "1",
            "group.share.min.record.lock.duration.ms", "1000",
            "group.share.min.heartbeat.interval.ms", "500",
            "group.share.heartbeat.interval.ms", "500",
            "group.share.min.session.timeout.ms", "3000",
            "group.share.session.timeout.ms", "3000");

    private final SplittableRandom chance;
    private final Source source;
    private final Schedule schedule;
    private final Map<String, String> brokers = new TreeMap<>(BROKERS);
    private final Map<String, String> group = new TreeMap<>();
    private final boolean readCommitted;
    private final boolean hasLetters;
    private final ShareRules rules;
    private final List<SimShareMember> members = new ArrayList<>();
    private @Nullable SimWriter writer;
    private @Nullable SimTransactions transactions;

    ShareSimulation(long seed) {
        super(new World(seed));
        this.chance = new SplittableRandom(~seed);
        this.source = Source.values()[(int) (seed % Source.values().length)];
        this.readCommitted = chance.nextInt(3) > 0;
        this.hasLetters = seed % NO_LETTERS_EVERY != 0;
        int limit = 2 + chance.nextInt(4);
        group.put("share.auto.offset.reset", "earliest");
        group.put("share.record.lock.duration.ms", Integer.toString(LOCK_MS));
        group.put("share.delivery.count.limit", Integer.toString(limit));
        group.put("share.partition.max.record.locks", chance.nextBoolean() ? "100" : "2000");
        group.put("share.isolation.level", readCommitted ? "read_committed" : "read_uncommitted");
        group.put("moldau.share.redelivery.backoff.ms", chance.nextInt(4) == 0 ? "100" : "0");
        if (hasLetters) {
            group.put("errors.deadletterqueue.topic.name", LETTERS);
            group.put("errors.deadletterqueue.copy.record.enable", Boolean.toString(chance.nextBoolean()));
        }
        Schedule drawn = Schedule.drawFaults(
                        chance.split(), Simulation.BROKERS, List.of("b1", "b2", "b3", "m1", "m2"), MAX_FAULTS)
                .first(Seeds.MAX_FAULTS);
        this.schedule = Seeds.isOnQuorum(seed) ? drawn.onQuorum() : drawn;
        if (Seeds.isOnQuorum(seed)) {
            brokers.putAll(SimQuorum.settings(Simulation.BROKERS));
        }
        this.rules = new ShareRules(new ShareTraffic(world.timeline(), PARTITIONS, new Epochs()), LOCK_MS, limit);
        world.network().watchWith(rules.traffic());
    }

    private final class Epochs implements ShareTraffic.Epochs {
        @Override
        public int ledBy(String host, int partition) {
            return world.replicas().epochLedBy(host, new TopicPartition(TOPIC, partition));
        }

        @Override
        public int latest(int partition) {
            return world.store().leaderEpoch(new TopicPartition(TOPIC, partition));
        }
    }

    @Override
    protected void play() {
        begin();
        schedule.begin(world);
        world.runFor(schedule.lengthMs() + 1);
        endFaults();
        rules.requireSafety();
        finish();
    }

    @Override
    protected FailedRunException failure(Throwable cause) {
        return new FailedRunException(
                ShareSimulationTest.class,
                world.seed(),
                source + " " + group + "\n" + brokers + "\n" + schedule,
                world.timeline(),
                cause);
    }

    private void begin() {
        createTopics();
        world.operator().configureGroup(GROUP, group);
        world.runUntil(world.operator()::isDone, LIMIT_MS, world.operator());
        if (source == Source.TRANSACTIONAL) {
            transactions = world.transactions(TOPIC, PARTITIONS);
        } else {
            SimWriter started =
                    world.writer(TOPIC, PARTITIONS, SimWriter.Acks.ALL).unchecked();
            writer = source == Source.COMPACTED ? started.keyed(KEYS) : started;
        }
        // A backlog, of which the oldest records may be compacted or in the bucket.
        world.runFor(300 + chance.nextInt(source == Source.PLAIN ? 300 : 1_500));
        for (String host : MEMBERS) {
            members.add(new SimShareMember(world, host, GROUP, TOPIC, LOCK_MS, chance.split(), this::onRecord).start());
        }
        if (source == Source.TIERED && chance.nextBoolean()) {
            world.bucket().slow(chance.nextInt(100));
            world.bucket()
                    .inject(
                            TierChange.FAULTS.get(chance.nextInt(TierChange.FAULTS.size())),
                            any -> chance.nextInt(8) == 0);
        }
        world.runFor(300 + chance.nextInt(700));
        if (writer != null && chance.nextInt(4) > 0) {
            writer.slowly();
        }
    }

    private void createTopics() {
        if (source == Source.COMPACTED) {
            brokers.putAll(Variant.BUSY_CLEANER);
            world.invariants().expect(TOPIC, Retained.LAST_OF_EACH_KEY);
            world.invariants().expect(GroupCoordinatorKind.TOPIC, Retained.LAST_OF_EACH_KEY);
        }
        if (source == Source.TIERED) {
            brokers.putAll(TieredRun.BROKERS);
            world.addTieredBrokers(Simulation.BROKERS, brokers);
            world.createTieredTopic(TOPIC, PARTITIONS, Map.of());
        } else {
            world.addBrokers(Simulation.BROKERS, brokers);
            world.operator()
                    .createTopic(
                            TOPIC,
                            PARTITIONS,
                            source == Source.COMPACTED ? Map.of("cleanup.policy", "compact") : Map.of());
        }
        if (hasLetters) {
            world.operator().createTopic(LETTERS, 1, Map.of("errors.deadletterqueue.group.enable", "true"));
        }
    }

    private void onRecord(ShareRecord<byte[], byte[]> record) {
        if (source == Source.TRANSACTIONAL && !isVisible(SimTransactions.numberOf(record.record()))) {
            throw Rule.NO_ABORTED_DELIVERY.broken(GROUP, record.toString());
        }
    }

    private boolean isVisible(int transaction) {
        return !readCommitted || CommittedTransactions.isCommitted(transaction);
    }

    private void endFaults() {
        world.timeline().note("NO MORE FAULTS");
        world.network().heal();
        if (source == Source.TIERED) {
            world.bucket().heal();
        }
        for (SimNode node : world.brokers()) {
            node.disks().forEach(disk -> {
                disk.cancelDeath();
                disk.heal();
            });
            node.resume();
            if (node.hasFailedDisk()) {
                node.restart();
            }
            node.ensureRunning();
        }
    }

    private void finish() {
        members.forEach(SimShareMember::calm);
        if (writer != null) {
            writer.finish();
        }
        if (transactions != null) {
            transactions.finishAfterThisOne();
        }
        boolean done = await(this::isQueueEmpty);
        rules.requireSafety();
        stranded = isAnyStranded();
        if (stranded) {
            return;
        }
        if (!done) {
            throw Rule.QUEUE_EMPTIES.broken(
                    GROUP,
                    states() + " of logs that end at " + world.endOffset(TOPIC, 0) + " and "
                            + world.endOffset(TOPIC, 1));
        }
        rules.traffic().onQueueEmpty();
        world.runFor(FETCH_WAIT_MS);
        List<SortedSet<Long>> records = readRecords();
        List<SortedSet<Long>> letters = readLetters();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            for (long offset : records.get(partition)) {
                if (!hasLetters) {
                    rules.requireFinished(partition, offset);
                } else if (!letters.get(partition).contains(offset)) {
                    rules.requireAccepted(partition, offset);
                }
            }
        }
        world.reviewEnd();
    }

    /** Looks at intervals, as each look takes long. */
    private boolean await(BooleanSupplier condition) {
        for (int ms = 0; ms < LIMIT_MS; ms += CHECK_INTERVAL_MS) {
            if (condition.getAsBoolean()) {
                return true;
            }
            world.runFor(CHECK_INTERVAL_MS);
        }
        return false;
    }

    private boolean isAnyStranded() {
        return world.store().inSync().keySet().stream().anyMatch(world.lostWrites()::isStranded);
    }

    /** Markers, aborted records and gaps must not hold the stored start offset back. */
    private boolean isQueueEmpty() {
        if ((writer != null && !writer.isDone()) || (transactions != null && !transactions.isDone())) {
            return false;
        }
        Map<Integer, ShareState> states = states();
        return IntStream.range(0, PARTITIONS).allMatch(partition -> {
            ShareState state = states.get(partition);
            return state != null && state.startOffset() >= world.endOffset(TOPIC, partition);
        });
    }

    private Map<Integer, ShareState> states() {
        Map<Integer, ShareState> states = new TreeMap<>();
        world.coordinator(GROUP)
                .ifPresent(shard -> Replays.stateOf(shard)
                        .shareStates()
                        .of(GROUP)
                        .forEach((key, stored) -> states.put(key.partition(), stored.state())));
        return states;
    }

    /** By partition, the offsets of the records that the group has to finish: those that compaction has left. */
    private List<SortedSet<Long>> readRecords() {
        List<SortedSet<Long>> offsets = List.of(new TreeSet<>(), new TreeSet<>());
        Map<String, Long> lastOfKey = new HashMap<>();
        SimReader reader = world.reader(
                TOPIC,
                PARTITIONS,
                Map.of("isolation.level", readCommitted ? "read_committed" : "read_uncommitted"),
                ReadRules.Gaps.OF_TRANSACTIONS,
                (pass, record) -> {
                    int partition = record.partition().partition();
                    offsets.get(partition).add(record.offset());
                    Long replaced = source == Source.COMPACTED
                            ? lastOfKey.put(partition + " " + Arrays.toString(record.key()), record.offset())
                            : null;
                    // Replicas compact at their own pace: an earlier leader may have lacked a record that this one has.
                    if (replaced != null && replaced < record.offset()) {
                        offsets.get(partition).remove(replaced);
                    }
                });
        long visible = transactions == null
                ? -1
                : IntStream.range(0, transactions.count())
                        .filter(this::isVisible)
                        .count();
        world.runUntil(
                () -> IntStream.range(0, PARTITIONS)
                        .allMatch(partition -> visible < 0
                                ? reader.nextOffset(partition) >= world.endOffset(TOPIC, partition)
                                : offsets.get(partition).size() >= visible),
                LIMIT_MS,
                "a consumer reads all records");
        return offsets;
    }

    /** By partition, the offsets that have a dead letter. */
    private List<SortedSet<Long>> readLetters() {
        List<SortedSet<Long>> offsets = List.of(new TreeSet<>(), new TreeSet<>());
        if (hasLetters) {
            SimReader reader = world.reader(LETTERS, 1, Map.of(), ReadRules.Gaps.NONE, (pass, letter) -> {
                int partition = header(letter, "partition");
                long offset = header(letter, "offset");
                rules.requireGivenUp(partition, offset, header(letter, "delivery.count"));
                offsets.get(partition).add(offset);
            });
            world.runUntil(
                    () -> reader.nextOffset(0) >= world.endOffset(LETTERS, 0), LIMIT_MS, "all dead letters are read");
        }
        return offsets;
    }

    private static int header(ConsumerRecord<byte[], byte[]> letter, String name) {
        RecordHeader found = letter.headers().stream()
                .filter(header -> header.key().equals("__dlq.errors." + name))
                .findFirst()
                .orElseThrow();
        return Integer.parseInt(
                UTF_8.decode(Objects.requireNonNull(found.value()).duplicate()).toString());
    }
}
