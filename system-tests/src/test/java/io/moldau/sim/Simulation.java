package io.moldau.sim;

import io.moldau.broker.coordinator.group.GroupCoordinatorKind;
import io.moldau.broker.coordinator.txn.TransactionCoordinatorKind;
import io.moldau.chaos.history.Checker;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.sim.Variant.Activity;
import io.moldau.sim.check.BrokenRuleError;
import io.moldau.sim.check.CommittedTransactions;
import io.moldau.sim.check.ReadRules;
import io.moldau.sim.check.Retained;
import io.moldau.sim.check.Rule;
import io.moldau.sim.client.Consumption;
import io.moldau.sim.client.SimCommitter;
import io.moldau.sim.client.SimFeatures;
import io.moldau.sim.client.SimMember;
import io.moldau.sim.client.SimReader;
import io.moldau.sim.client.SimTransactions;
import io.moldau.sim.client.SimWeakReader;
import io.moldau.sim.client.SimWriter;
import io.moldau.sim.client.SimWriter.Acks;
import io.moldau.sim.runtime.DefectException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One run on one seed: a cluster with writers, a reader that seeks and pauses, one more {@link Activity}, and a
 * schedule of faults. Then the faults end, every partition must accept writes again, and the writes and reads of the
 * clients are checked.
 */
final class Simulation extends Run {

    static final String TOPIC = "orders";
    static final int PARTITIONS = 2;

    static final int BROKERS = 3;
    static final String TRANSACTIONS_TOPIC = "sales";
    private static final String GROUP = "shop";
    private static final int MEMBERS = 2;

    private static final long START_LIMIT_MS = 60_000;
    private static final long RECOVERY_LIMIT_MS = 40_000;
    private static final long SETTLE_LIMIT_MS = 60_000;
    private static final long READ_LIMIT_MS = 60_000;

    private static final int CHECK_INTERVAL_MS = 100;
    private static final int IDLE_PAUSE_MS = 1_000;

    private final long seed;
    private final Variant variant;

    private final List<SimWriter> writers = new ArrayList<>();
    private final List<SimCommitter> committers = new ArrayList<>();
    private final List<SimReader> readers = new ArrayList<>();
    private final List<SimMember> members = new ArrayList<>();
    private final Consumption consumption = new Consumption(GROUP);
    private @Nullable ChangingTopic changing;
    private @Nullable QuietTopic quiet;
    private @Nullable SimTransactions transactions;
    private @Nullable SimFeatures features;
    private @Nullable CommittedTransactions committed;
    private final Map<String, String> settings = new HashMap<>();
    private @Nullable TieredRun tiers;
    private boolean tiered;
    private Schedule schedule;
    private Class<?> test = SimulationTest.class;

    Simulation(long seed) {
        this(seed, Integer.MAX_VALUE);
    }

    /** A run with the first {@code maxFaults} faults of the seed's schedule. */
    Simulation(long seed, int maxFaults) {
        this(
                seed,
                Schedule.draw(
                                new SplittableRandom(~seed),
                                BROKERS,
                                List.of("b1", "b2", "b3", "c1", "c2"),
                                variant(seed))
                        .first(maxFaults));
    }

    /** A run with a schedule that the seed does not draw. */
    Simulation(long seed, Schedule schedule) {
        super(new World(seed));
        this.seed = seed;
        this.variant = variant(seed);
        this.schedule = schedule;
    }

    /** A run in which people make mistakes as well, with the first {@code maxFaults} faults. */
    static Simulation withMistakes(long seed, boolean hasBucket, int maxFaults) {
        Simulation simulation = hasBucket ? tiered(seed, Integer.MAX_VALUE) : new Simulation(seed);
        simulation.schedule = simulation
                .schedule
                // The invariants excuse a mistake by the logs that its disk has at that moment.
                .withoutMoves()
                .with(Mistake.draw(new SplittableRandom(seed).split()))
                .first(maxFaults);
        simulation.test = MistakeSimulationTest.class;
        return simulation;
    }

    /** A run whose topics are tiered and whose bucket has faults as well, with the first {@code maxFaults} faults. */
    static Simulation tiered(long seed, int maxFaults) {
        Simulation simulation = new Simulation(seed);
        simulation.schedule = simulation
                .schedule
                .with(TierChange.draw(new SplittableRandom(seed).split(), TieredRun.topicsOf(simulation.variant)))
                .first(maxFaults);
        simulation.tiered = true;
        simulation.test = TierSimulationTest.class;
        return simulation;
    }

    private static Variant variant(long seed) {
        return Variant.draw(seed, new SplittableRandom(-seed));
    }

    /** Lets the brokers form a quorum, in the place of ZooKeeper. */
    Simulation onQuorum() {
        settings.putAll(SimQuorum.settings(BROKERS));
        schedule = schedule.onQuorum();
        return this;
    }

    /** Adds a setting of every broker. */
    Simulation with(String key, String value) {
        settings.put(key, value);
        return this;
    }

    @Override
    protected void play() {
        begin();
        schedule.begin(world);
        try {
            world.runFor(schedule.lengthMs() + 1);
            endFaults();
            stranded = !awaitRecovery();
        } catch (BrokenRuleError | DefectException e) {
            boolean lacksRecords =
                    failure(e).brokenRule().map(BrokenRuleError::rule).equals(Optional.of(Rule.COMMITTED_STAYS));
            if (!lacksRecords || !world.diskMistakes().isAnyLedFromOldCopy()) {
                throw e;
            }
            stranded = true;
            world.records().requireOnDisk();
        }
        if (!stranded) {
            awaitOperator();
            checkClients();
        }
    }

    @Override
    protected FailedRunException failure(Throwable cause) {
        return new FailedRunException(test, seed, settings + "\n" + variant + "\n" + schedule, world.timeline(), cause);
    }

    private void begin() {
        variant.brokers().forEach(settings::putIfAbsent);
        if (Variant.hasPlugin(seed)) {
            settings.put("authorizer.class.name", SimAuthorizer.class.getName());
            settings.put("super.users", "User:ANONYMOUS"); // for the quorum, which starts before any authorizer
            settings.put("moldau.plugin.decision.ttl.ms", seed / Variant.PLUGIN_EVERY % 4 < 2 ? "0" : "1000");
            world.authorizeWith(SimAuthorizer.unsteady(new SplittableRandom(seed)));
        }
        if (Variant.hasMixedGroup(seed)) {
            MixedGroup.BROKERS.forEach(settings::putIfAbsent);
        }
        if (tiered) {
            TieredRun.BROKERS.forEach(settings::putIfAbsent);
            world.addTieredBrokers(BROKERS, settings);
            tiers = new TieredRun(world, new SplittableRandom(~seed).split(), settings);
        } else {
            world.addBrokers(BROKERS, settings);
        }
        world.invariants().expect(TOPIC, Retained.ALL);
        world.records().keep(TOPIC);
        if (variant.isCleaned()) {
            world.invariants().expect(GroupCoordinatorKind.TOPIC, Retained.LAST_OF_EACH_KEY);
            world.invariants().expect(TransactionCoordinatorKind.TOPIC, Retained.LAST_OF_EACH_KEY);
        }
        if (tiered || !variant.orders().isEmpty()) {
            create(TOPIC);
        }
        writers.add(world.writer(TOPIC, PARTITIONS, Acks.ALL)
                .upTo(variant.largestBytes())
                .dated(variant.ageMs()));
        readers.add(tiered ? reader().restless().rewinding() : reader().restless());
        if (world.hasRest()) {
            quiet = new QuietTopic(world);
        }
        startActivity();
        writers.add(
                world.writer(TOPIC, PARTITIONS, seed % 2 == 0 ? Acks.ALL : seed % 4 == 1 ? Acks.LEADER : Acks.NONE));
        committers.add(world.committer("clerks", new TopicPartition(TOPIC, 0)));
        // The log cleaner has often compacted past the last commit of this client.
        committers.add(world.committer("clerks", new TopicPartition(TOPIC, 1), IDLE_PAUSE_MS));
        await(() -> writers.get(0).acknowledged() > 0, START_LIMIT_MS, "a first record is written");
        if (Variant.hasPlugin(seed)) {
            new SimIntruder(world, TOPIC).start();
        }
    }

    /** Waits for the topic: otherwise a client may create it first, with the brokers' short retention. */
    private void create(String topic) {
        world.operator().createTopic(topic, PARTITIONS, settingsOf(topic, variant.orders()));
        await(() -> world.operator().isDone(), START_LIMIT_MS, topic + " is created");
    }

    private Map<String, String> settingsOf(String topic, Map<String, String> plain) {
        return tiers == null ? plain : tiers.settings(topic, plain);
    }

    private SimReader reader() {
        return world.reader(TOPIC, PARTITIONS, variant.reader(), ReadRules.Gaps.NONE, world::note);
    }

    private void startActivity() {
        switch (variant.activity()) {
            case GROUP -> startGroup();
            case CHANGING_TOPIC ->
                changing = new ChangingTopic(
                        world, variant.changingReplicas(), settingsOf(ChangingTopic.TOPIC, variant.changing()));
            case TRANSACTIONS -> {
                create(TRANSACTIONS_TOPIC);
                transactions = world.transactions(TRANSACTIONS_TOPIC, PARTITIONS);
                committed = world.committedReader(TRANSACTIONS_TOPIC, PARTITIONS);
                features = world.features();
            }
        }
    }

    private void startGroup() {
        if (Variant.hasMixedGroup(seed)) {
            world.operator().createTopic(MixedGroup.SPARE_TOPIC, MixedGroup.SPARE_PARTITIONS, Map.of());
            await(() -> world.operator().isDone(), START_LIMIT_MS, MixedGroup.SPARE_TOPIC + " is created");
            members.addAll(new MixedGroup(world, GROUP).start(TOPIC, consumption));
            if (seed / 12 % 4 == 0) {
                features = world.features();
            }
        } else {
            IntStream.range(0, MEMBERS)
                    .forEach(i ->
                            members.add(world.member(GROUP, TOPIC, consumption).restless()));
        }
    }

    private void endFaults() {
        world.timeline().note("NO MORE FAULTS");
        if (features != null) {
            features.finish();
        }
        world.network().heal();
        SimNode broken = null;
        for (SimNode node : world.brokers()) {
            node.disks().forEach(disk -> {
                disk.cancelDeath();
                disk.heal();
            });
            node.resume();
            if (node.hasFailedDisk() && broken == null) {
                broken = node;
            } else if (node.hasFailedDisk()) {
                node.restart();
            }
            node.ensureRunning();
        }
        if (broken != null) {
            awaitWritesWithout(broken);
            broken.restart();
        }
    }

    /**
     * Waits until every partition accepts writes while one broker may have an offline log directory, except for
     * partitions that have no other complete replica, or too few other replicas while the operator cannot add one: its
     * requests wait behind the deletion of a topic, which waits for that log directory.
     */
    private void awaitWritesWithout(SimNode broken) {
        SimWriter writer = writers.get(0);
        for (int partition = 0; partition < PARTITIONS; partition++) {
            TopicPartition id = new TopicPartition(TOPIC, partition);
            long before = writer.acknowledged(partition);
            await(
                    () -> writer.acknowledged(id.partition()) > before + 1
                            || !world.lostWrites().hasComplete(id, broken.id())
                            || (world.store().isDeletingFrom(broken.id())
                                    && world.store().needsForMinIsr(id, broken.id())),
                    RECOVERY_LIMIT_MS,
                    id + " accepts writes without " + broken);
        }
    }

    /**
     * Waits until every partition accepts writes again.
     *
     * @return false if a partition stays offline, as every replica in its ISR has lost writes
     */
    private boolean awaitRecovery() {
        SimWriter writer = writers.get(0);
        boolean all = true;
        for (int partition = 0; partition < PARTITIONS; partition++) {
            TopicPartition recovering = new TopicPartition(TOPIC, partition);
            long before = writer.acknowledged(partition);
            // Most stranded partitions get a leader too: the controller compares the logs once all replicas are back.
            BooleanSupplier recovered =
                    () -> writer.acknowledged(recovering.partition()) > before + 1 && !isStranded(recovering);
            if (!world.timeline().runUntil(recovered, RECOVERY_LIMIT_MS) && !isStranded(recovering)) {
                throw new AssertionError(
                        "not within " + RECOVERY_LIMIT_MS + " ms: " + recovering + " accepts writes again");
            }
            all &= !isStranded(recovering);
        }
        return all;
    }

    /**
     * Waits until the operator's requests are carried out, every replica is in sync and every broker uses the stored
     * settings.
     */
    private void awaitOperator() {
        // Replicas that no longer follow changed settings may still have the right ones, as most changes were undone.
        world.operator().configure(TOPIC, "file.delete.delay.ms", "1000");
        await(() -> world.operator().isDone() || isAnyStranded(), SETTLE_LIMIT_MS, world.operator());
        awaitSettled(() -> world.store().unsettled().stream().allMatch(this::isStranded), "all replicas are in sync");
        awaitSettled(world.replicas()::useStoredSettings, "all replicas use the stored settings");
        world.awaitStoredMetadata(SETTLE_LIMIT_MS);
    }

    /** Checks the condition at intervals, as each check takes long. */
    private void awaitSettled(BooleanSupplier condition, String what) {
        for (int ms = 0; !condition.getAsBoolean(); ms += CHECK_INTERVAL_MS) {
            if (ms > SETTLE_LIMIT_MS) {
                throw new AssertionError("not within " + ms + " ms: " + what + "; unsettled are "
                        + world.store().unsettled());
            }
            world.runFor(CHECK_INTERVAL_MS);
        }
    }

    private void checkClients() {
        if (tiered) {
            TieredRun.requireWritesWithoutBucket(world, writers.get(0));
        }
        if (changing != null) {
            changing.awaitReader();
        }
        if (quiet != null) {
            quiet.awaitWrites();
        }
        awaitTransactions();
        writers.forEach(SimWriter::finish);
        readers.forEach(SimReader::calm);
        members.forEach(SimMember::calm);
        await(() -> writers.stream().allMatch(SimWriter::isDone), SETTLE_LIMIT_MS, "every write has a result");
        awaitCommits();
        committers.forEach(SimCommitter::finish);
        if (variant.isCleaned()) {
            awaitWeakReaders();
        }
        SimReader last = reader();
        await(() -> hasReadAll(last), READ_LIMIT_MS, "a new reader reads all records");
        awaitReadersAndMembers(last);
        var anomalies =
                new Checker(world.history(), last.pass()).withPausedBrokers().check();
        if (!anomalies.isEmpty()) {
            throw Rule.HISTORY.broken(TOPIC, anomalies.size() + " anomalies, such as " + anomalies.get(0));
        }
        if (world.switches().isWatching()) {
            LogDirMove.awaitEnd(world);
        }
        if (tiers != null && !isAnyStranded()) {
            tiers.awaitEnd();
        }
        world.reviewEnd();
    }

    /** Waits until clients that advance by records alone have read the compacted logs. */
    private void awaitWeakReaders() {
        for (int partition = 0; partition < World.OFFSET_PARTITIONS; partition++) {
            TopicPartition id = new TopicPartition(GroupCoordinatorKind.TOPIC, partition);
            SimWeakReader reader = world.weakReader(id);
            await(() -> reader.isDone() || isStranded(id), READ_LIMIT_MS, reader);
        }
    }

    /** Waits until the readers and members of the whole run are as far as the new reader. */
    private void awaitReadersAndMembers(SimReader last) {
        for (int partition = 0; partition < PARTITIONS; partition++) {
            TopicPartition id = new TopicPartition(TOPIC, partition);
            long end = last.nextOffset(partition);
            readers.forEach(reader -> reader.readOnly(id.partition()));
            await(
                    () -> readers.stream().allMatch(reader -> reader.nextOffset(id.partition()) >= end),
                    READ_LIMIT_MS,
                    "every reader is at the end of " + id);
            await(
                    () -> members.isEmpty() || consumption.firstMissing(id) >= end || areGroupsStranded(),
                    READ_LIMIT_MS,
                    "group " + GROUP + " is at the end of " + id);
        }
    }

    private void awaitTransactions() {
        SimTransactions written = transactions;
        CommittedTransactions first = committed;
        if (written != null && first != null) {
            // Only a reader that begins now learns of aborted transactions from the bucket.
            CommittedTransactions read = tiered ? world.committedReader(TRANSACTIONS_TOPIC, PARTITIONS) : first;
            int next = written.count() + 1;
            BooleanSupplier isStranded =
                    () -> isStranded(TRANSACTIONS_TOPIC) || isStranded(TransactionCoordinatorKind.TOPIC);
            await(() -> written.count() > next || isStranded.getAsBoolean(), READ_LIMIT_MS, "transactions end");
            await(
                    () -> (first.hasAllBefore(next) && read.hasAllBefore(next)) || isStranded.getAsBoolean(),
                    READ_LIMIT_MS,
                    "the transactions before number " + next + " are read");
            written.finish();
        }
    }

    private void awaitCommits() {
        for (SimCommitter committer : committers) {
            long acknowledged = committer.acknowledged();
            long fetched = committer.fetched();
            await(
                    () -> (committer.acknowledged() > acknowledged && committer.fetched() > fetched + 1)
                            || areGroupsStranded(),
                    RECOVERY_LIMIT_MS,
                    committer + " commits again");
        }
    }

    private void await(BooleanSupplier condition, long limitMs, Object what) {
        world.runUntil(condition, limitMs, what);
    }

    private boolean areGroupsStranded() {
        return isStranded(GroupCoordinatorKind.TOPIC);
    }

    /** Whether every replica in the ISR of a partition has lost writes. */
    private boolean isStranded(TopicPartition partition) {
        return world.lostWrites().isStranded(partition);
    }

    private boolean isAnyStranded() {
        return world.store().inSync().keySet().stream().anyMatch(this::isStranded);
    }

    private boolean isStranded(String topic) {
        return IntStream.range(0, PARTITIONS)
                .mapToObj(partition -> new TopicPartition(topic, partition))
                .anyMatch(this::isStranded);
    }

    private boolean hasReadAll(SimReader reader) {
        return IntStream.range(0, PARTITIONS)
                .allMatch(partition -> reader.nextOffset(partition) >= world.endOffset(TOPIC, partition));
    }
}
