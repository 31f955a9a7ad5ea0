package io.moldau.sim;

import io.moldau.broker.log.checkpoint.PartitionMetadataFile;
import io.moldau.broker.tier.restore.Resumption;
import io.moldau.broker.tier.writer.WriterGuard;
import io.moldau.config.TopicTiering;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.wire.Uuid;
import io.moldau.sim.Disaster.Halt;
import io.moldau.sim.Schedule.Entry;
import io.moldau.sim.check.AcknowledgedRecords.Survivors;
import io.moldau.sim.client.SimWriter;
import io.moldau.sim.disk.SimDisk;
import io.moldau.sim.runtime.Traced;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One run on one seed. A cluster with a topic that is to be kept for ever goes through ordinary faults and a user's
 * changes; then its brokers halt, a {@link Disaster} strikes, and an operator brings the cluster back. No acknowledged
 * record may leave the disks and, where the brokers can know it, the log that has the most of them must lead.
 */
final class DisasterSimulation extends Run {

    /** What the user does between the backups and the disaster, which makes the backups most misleading. */
    enum LastChange {
        /** Nothing: the backups are from any earlier moment. */
        NONE,
        /** Deletes the topic and creates it again, so that the earlier one has the longer logs. */
        RECREATION,
        /** Moves each partition to other brokers. */
        MOVE
    }

    private static final String TOPIC = Simulation.TOPIC;
    private static final int MAX_FAULTS = 3;
    private static final int MAX_CHANGES = 3;
    private static final int GAP_MS = 2_000;
    private static final int LIMIT_MS = 60_000;
    private static final int STEP_MS = 250;

    /** The operator lets the controller find a leader for so long, and brokers register. */
    private static final int PATIENCE_MS = 15_000;

    /** Longer than followers take to learn the high watermark, and all replicas to write it down. */
    private static final int CHECKPOINTED_MS = 6_000;

    /** Longer than retention and the deletion of files take. */
    private static final int AFTERMATH_MS = 2_500;

    /** A topic that loses its settings loses its records within a second or two. */
    private static final Map<String, String> SETTINGS = Map.of(
            "auto.create.topics.enable", "false",
            "log.retention.ms", "1000",
            "log.retention.check.interval.ms", "500",
            "log.segment.delete.delay.ms", "500");

    private final RandomGenerator chance;
    private final Map<String, String> settings = new TreeMap<>(SETTINGS);
    private final Map<String, String> topic = new TreeMap<>();

    /** What the replicas have right after the disaster; empty where the brokers cannot know which one should lead. */
    private final Map<TopicPartition, Survivors> survivors = new TreeMap<>();

    private int replicas;
    private Schedule schedule;
    private Halt halt;
    private List<Disaster> disasters = new ArrayList<>();
    private LastChange lastChange;
    private @Nullable Uuid lastTopicId;

    DisasterSimulation(long seed, boolean onQuorum, int maxFaults) {
        super(new World(seed));
        this.chance = new SplittableRandom(~seed);
        this.replicas = Math.min(Simulation.BROKERS, 1 + chance.nextInt(4));
        topic.put("retention.ms", "-1");
        topic.put("min.insync.replicas", replicas == 1 || chance.nextInt(4) == 0 ? "1" : "2");
        settings.putAll(Variant.factSettings(seed));
        settings.put("log.dirs", chance.nextBoolean() ? "/data" : "/data1,/data2");
        for (int left = chance.nextInt(4) == 0 ? 2 : 1; left > 0; left--) {
            disasters.add(Disaster.draw(chance, onQuorum));
        }
        List<Halt> halts = new ArrayList<>(List.of(Halt.values()));
        if (!disasters.stream().allMatch(Disaster::isOfStore)) {
            halts.set(halts.indexOf(Halt.NONE), Halt.POWER_CUT);
        }
        this.halt = halts.get(chance.nextInt(halts.size()));
        int change = chance.nextInt(5);
        this.lastChange = change == 0 ? LastChange.RECREATION : change == 1 ? LastChange.MOVE : LastChange.NONE;
        this.schedule = drawSchedule().first(maxFaults);
        if (onQuorum) {
            settings.putAll(SimQuorum.settings(Simulation.BROKERS));
            schedule = schedule.onQuorum();
        }
    }

    private Schedule drawSchedule() {
        List<Entry> entries = new ArrayList<>();
        long atMs = 0;
        for (int left = chance.nextInt(MAX_CHANGES + 1); left > 0; left--) {
            atMs += chance.nextInt(GAP_MS);
            entries.add(new Entry(atMs, atMs + chance.nextInt(GAP_MS), drawChange()));
        }
        if (chance.nextInt(4) == 0) {
            entries.add(new Entry(0, atMs + chance.nextInt(3 * GAP_MS), new Mistake.Late()));
        }
        return Schedule.drawFaults(chance, Simulation.BROKERS, List.of("b1", "b2", "b3", "c1"), MAX_FAULTS)
                .with(entries);
    }

    private Fault drawChange() {
        TopicPartition partition = new TopicPartition(TOPIC, chance.nextInt(Simulation.PARTITIONS));
        int first = chance.nextInt(Simulation.BROKERS);
        List<Integer> brokers = IntStream.range(first, first + Math.min(replicas, 2))
                .mapToObj(number -> 1 + number % Simulation.BROKERS)
                .toList();
        return switch (chance.nextInt(6)) {
            case 0, 1 -> new Order("deletes and creates the topic", this::recreateTopic);
            case 2 -> new TopicChange.RecordDeletion(partition, chance.nextInt(1_000));
            default ->
                new Order(
                        "moves " + partition + " to " + brokers,
                        () -> world.operator().reassign(partition, brokers));
        };
    }

    /** An order of the user that nobody undoes. */
    private record Order(String what, Runnable order) implements Fault {
        @Override
        public void begin(World world) {
            order.run();
        }

        @Override
        public void end(World world) {}

        @Override
        public String toString() {
            return "the user " + what;
        }
    }

    /** Replaces what the seed has drawn, for a run that looks for one kind of bug. */
    DisasterSimulation focused(Halt how, Disaster... these) {
        halt = how;
        disasters = List.of(these);
        return this;
    }

    /** Tiers the topic. After one halt in four the brokers also start with a wrong bucket. */
    DisasterSimulation tiered() {
        settings.putAll(TieredRun.BROKERS);
        TieredTopic.BROKERS.forEach(settings::putIfAbsent);
        topic.putAll(TieredTopic.SETTINGS);
        if (halt != Halt.NONE && chance.nextInt(4) == 0) {
            disasters.add(new Disaster.WrongBucket());
        }
        return this;
    }

    /** Replaces the last change that the seed has drawn. */
    DisasterSimulation after(LastChange change) {
        lastChange = change;
        return this;
    }

    @Override
    protected void play() {
        SimWriter writer = begin();
        live();
        if (!stranded) {
            boolean idles = halt == Halt.KILL && disasters.stream().anyMatch(Disaster::needsCheckpoints);
            if (idles || chance.nextBoolean()) {
                writer.finish();
            }
            if (idles) {
                await(writer::isDone, "each write has a result");
            }
            world.runFor((idles ? CHECKPOINTED_MS : 0) + chance.nextInt(GAP_MS));
            writer.slowly();
            survive();
        }
        world.reviewEnd();
    }

    @Override
    protected FailedRunException failure(Throwable cause) {
        return new FailedRunException(MistakeSimulationTest.class, world.seed(), toString(), world.timeline(), cause);
    }

    private SimWriter begin() {
        world.addBrokers(Simulation.BROKERS, settings);
        world.records().keep(TOPIC);
        createTopic();
        world.runUntil(world.operator()::isDone, LIMIT_MS, "the topic is created");
        SimWriter writer = writer();
        world.runUntil(() -> writer.acknowledged() > 0, LIMIT_MS, "a first record is written");
        return writer;
    }

    private void createTopic() {
        world.operator().createTopic(TOPIC, Simulation.PARTITIONS, replicas, topic);
    }

    private void recreateTopic() {
        world.operator().deleteTopic(TOPIC);
        createTopic();
    }

    private void moveToNextBrokers(TopicPartition partition) {
        world.operator()
                .reassign(
                        partition,
                        world.store().replicas(partition).stream()
                                .map(id -> id % Simulation.BROKERS + 1)
                                .toList());
    }

    private SimWriter writer() {
        return world.writer(TOPIC, Simulation.PARTITIONS, SimWriter.Acks.ALL).unchecked();
    }

    /** The time before the disaster. */
    private void live() {
        for (Disaster disaster : disasters) {
            long atMs = chance.nextLong(schedule.lengthMs() + 1);
            world.timeline().after(atMs * 1_000_000, Traced.of("PREPARE " + disaster, () -> disaster.prepare(world)));
        }
        schedule.begin(world);
        world.runFor(schedule.lengthMs() + 1);
        for (SimNode node : world.brokers()) {
            if (node.hasFailedDisk()) {
                node.restart();
            }
        }
        await(() -> world.operator().isDone() || isAnyStranded(), world.operator());
        if (lastChange != LastChange.NONE && !isAnyStranded()) {
            disasters.forEach(disaster -> disaster.prepare(world));
            if (lastChange == LastChange.RECREATION) {
                recreateTopic();
            } else {
                partitions().forEach(this::moveToNextBrokers);
            }
            BooleanSupplier isSettled =
                    () -> world.operator().isDone() && world.store().unsettled().isEmpty();
            if (replicas == 1 && !holdsWithin(PATIENCE_MS, isSettled)) {
                // A partition may have been created for a broker that was away, and has returned with an empty disk.
                world.brokers().forEach(this::giveUpLostLogs);
            }
            await(isSettled, world.operator());
            SimWriter writer = writer();
            await(() -> writer.acknowledged() > 0, "a record is written after the last change");
            writer.finish();
        }
        stranded = isAnyStranded();
    }

    private boolean isAnyStranded() {
        return partitions().anyMatch(world.lostWrites()::isStranded);
    }

    private void survive() {
        world.timeline().note("DISASTER");
        halt();
        lastTopicId = world.store().topicId(TOPIC);
        long creation = world.store().creationOf(TOPIC);
        disasters.forEach(disaster -> disaster.strike(world));
        boolean isKnowable = disasters.size() == 1 && disasters.get(0).leavesEvidence(halt);
        if (!disasters.stream().allMatch(disaster -> disaster.leavesEvidence(halt))) {
            partitions().forEach(world.invariants()::suspend);
        }
        if (isKnowable
                && creation == world.store().creationOf(TOPIC)
                && !world.store().isDeleting(TOPIC)) {
            partitions().forEach(partition -> survivors.put(partition, survivorsOf(partition)));
        }
        restart();
        world.runFor(chance.nextInt(PATIENCE_MS));
        world.records().requireOnDisk();
        disasters.forEach(disaster -> disaster.correct(world));
        recover();
        world.runFor(AFTERMATH_MS);
        for (TopicPartition partition : survivors.keySet()) {
            await(
                    () -> liveReplicas(partition).isEmpty() || world.store().leader(partition) >= 0,
                    partition + " has a leader");
        }
        requireRecords();
    }

    private void requireRecords() {
        world.records().requireOnDisk();
        survivors.forEach((partition, records) -> {
            int leader = world.store().leader(partition);
            if (liveReplicas(partition).contains(leader)) {
                records.requireServed(partition, world.broker(leader).disks());
            }
        });
    }

    private Survivors survivorsOf(TopicPartition partition) {
        return world.records()
                .survivorsOn(liveReplicas(partition).stream()
                        .flatMap(id -> world.broker(id).disks().stream())
                        .toList());
    }

    private void halt() {
        for (SimNode node : inAnyOrder()) {
            switch (halt) {
                case NONE -> {}
                case SHUTDOWN -> {
                    node.stop();
                    world.runUntil(() -> !node.isRunning(), 2 * LIMIT_MS, node + " stops");
                    node.hold();
                }
                case KILL -> node.hold();
                case POWER_CUT -> {
                    partitions().forEach(world.invariants()::suspend);
                    if (chance.nextBoolean()) {
                        node.disks().forEach(SimDisk::flush);
                    }
                    node.crash();
                }
            }
        }
    }

    private void restart() {
        world.runFor(chance.nextInt(halt == Halt.NONE ? PATIENCE_MS : GAP_MS));
        for (SimNode node : inAnyOrder()) {
            if (!node.isRetired()) {
                node.restart();
                world.runFor(chance.nextBoolean() ? 0 : chance.nextInt(4 * GAP_MS));
            }
        }
    }

    /** The operator waits for the brokers, creates a topic that is gone, and elects where no leader appears. */
    private void recover() {
        for (SimNode node : world.brokers()) {
            await(
                    () -> node.isRetired()
                            || (node.broker() != null && world.store().isRegistered(node.id())),
                    new Refusal(node));
        }
        if (world.store().isDeleting(TOPIC) && world.brokers().stream().anyMatch(SimNode::isRetired)) {
            return;
        }
        await(() -> !world.store().isDeleting(TOPIC), "the deletion that the backup has is complete");
        if (!world.store().hasTopic(TOPIC)) {
            replicas = Math.min(replicas, (int)
                    world.brokers().stream().filter(node -> !node.isRetired()).count());
            createTopic();
            await(world.operator()::isDone, world.operator());
        }
        // Until the controller has found a lost id, the store names a leader that does not lead.
        holdsWithin(PATIENCE_MS, () -> world.store().topicId(TOPIC) != null);
        world.runFor(GAP_MS);
        if (halt == Halt.POWER_CUT) {
            requireRecords(); // the controller has compared the logs, and needs no help to choose
        }
        world.brokers().forEach(this::discardLogsOfOtherTopics);
        ownContestedBucket();
        recoverIfLogsAreAhead();
        partitions().filter(partition -> !liveReplicas(partition).isEmpty()).forEach(this::recover);
        SimWriter writer = writer().slowly();
        int minIsr = Integer.parseInt(topic.get("min.insync.replicas"));
        if (partitions().allMatch(partition -> liveReplicas(partition).size() >= minIsr)) {
            await(
                    () -> partitions().allMatch(id -> writer.acknowledged(id.partition()) > 0),
                    "each partition accepts writes");
        }
    }

    /** Only the operator can tell a cluster with old metadata from a clone. */
    private void ownContestedBucket() {
        if (hasAlarm(WriterGuard.ALARM)) {
            new SimCommands(world).ask(admin -> admin.remote().own(true));
        }
    }

    /** Old metadata may have a topic that the user has deleted since, with its objects. */
    private void leadWithoutDeletedObjects() {
        if (hasAlarm(Resumption.ALARM)
                && !Objects.equals(lastTopicId, world.store().topicId(TOPIC))) {
            world.operator().configure(TOPIC, TopicTiering.LEADER_WAITS, "false");
        }
    }

    private boolean hasAlarm(String name) {
        return world.brokers().stream()
                .anyMatch(node -> node.isRunning() && node.alarms().isRaised(name));
    }

    /** A broker that saw nothing wrong leads with an older log, and its followers ask for {@code moldau recover}. */
    private void recoverIfLogsAreAhead() {
        BooleanSupplier isAhead = () -> world.brokers().stream()
                .anyMatch(node -> node.isRunning() && node.alarms().isRaised("log-ahead-of-store"));
        if (world.quorum().exists() || holdsWithin(PATIENCE_MS, () -> !isAhead.getAsBoolean())) {
            return;
        }
        world.brokers().forEach(SimNode::hold);
        world.runFor(LIMIT_MS); // the sessions end
        try {
            SimRecovery.run(world);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        world.brokers().stream().filter(node -> !node.isRetired()).forEach(SimNode::start);
    }

    /** Where a broker asks for a decision, the operator sets the other topic's log aside. */
    private void discardLogsOfOtherTopics(SimNode node) {
        if (node.isRunning() && node.alarms().isRaised("log-of-other-topic")) {
            node.kill();
            String id = String.valueOf(world.store().topicId(TOPIC));
            for (SimDisk disk : node.disks()) {
                partitions()
                        .map(TopicPartition::toString)
                        .filter(log -> isOfOtherTopic(disk, log, id))
                        .forEach(log -> {
                            disk.restore(disk.copy(log).at(log + "." + "0".repeat(32) + "-stray"));
                            disk.remove(log);
                        });
            }
            node.start();
            await(() -> node.broker() != null, new Refusal(node));
        }
    }

    private static boolean isOfOtherTopic(SimDisk disk, String log, String id) {
        String file = log + "/" + PartitionMetadataFile.NAME;
        return disk.exists(file) && !new String(disk.bytes(file), StandardCharsets.UTF_8).contains(id);
    }

    private record Refusal(SimNode node) {
        @Override
        public String toString() {
            return node + " serves and is registered; it has said "
                    + node.refusals().stream().distinct().toList();
        }
    }

    private void recover(TopicPartition partition) {
        BooleanSupplier isLed =
                () -> liveReplicas(partition).contains(world.store().leader(partition));
        BooleanSupplier isInSync =
                () -> isLed.getAsBoolean() && world.store().inSync(partition).containsAll(liveReplicas(partition));
        if (!holdsWithin(PATIENCE_MS, isLed)) {
            world.invariants().suspend(partition);
            if (liveReplicas(partition).size() == 1) {
                giveUpLostLogs(world.broker(liveReplicas(partition).get(0)));
            }
            world.operator().electUncleanly(partition);
        }
        if (topic.containsKey(TopicTiering.ENABLE)
                && !holdsWithin(
                        PATIENCE_MS,
                        () -> isInSync.getAsBoolean() && world.replicas().endOffset(partition) != Long.MAX_VALUE)) {
            ownContestedBucket();
            leadWithoutDeletedObjects();
            if (!Objects.equals(lastTopicId, world.store().topicId(TOPIC)) && !holdsWithin(LIMIT_MS, isInSync)) {
                // No follower can copy a log whose first records went with the deleted topic.
                world.operator().deleteRecords(partition, world.replicas().localStartOffset(partition));
            }
        }
        await(isInSync, partition + " has a leader, and its replicas are in sync");
    }

    /** A broker waits for the volume of a directory that was empty, until the operator deletes the file that says so. */
    private void giveUpLostLogs(SimNode node) {
        if (node.alarms().isRaised("log-missing")) {
            node.kill();
            node.disks().forEach(disk -> disk.remove(".moldau_unfilled"));
            node.start();
        }
    }

    private List<Integer> liveReplicas(TopicPartition partition) {
        return world.store().replicas(partition).stream()
                .filter(id -> !world.broker(id).isRetired())
                .toList();
    }

    private List<SimNode> inAnyOrder() {
        List<SimNode> nodes = new ArrayList<>(world.brokers());
        Collections.rotate(nodes, chance.nextInt(nodes.size()));
        Collections.swap(nodes, 0, chance.nextInt(2));
        return nodes;
    }

    private static Stream<TopicPartition> partitions() {
        return IntStream.range(0, Simulation.PARTITIONS).mapToObj(number -> new TopicPartition(TOPIC, number));
    }

    /** A lost record explains more than the wait that it prolongs. */
    private void await(BooleanSupplier condition, Object what) {
        if (!holdsWithin(LIMIT_MS, condition)) {
            requireRecords();
            throw new AssertionError("not within " + LIMIT_MS + " ms: " + what + "; the ISRs are "
                    + world.store().inSync());
        }
    }

    /** Checks the condition at intervals, as it reads the store. */
    private boolean holdsWithin(int limitMs, BooleanSupplier condition) {
        for (int ms = 0; ms < limitMs && !condition.getAsBoolean(); ms += STEP_MS) {
            world.runFor(STEP_MS);
        }
        return condition.getAsBoolean();
    }

    @Override
    public String toString() {
        return "%s\n%d replicas, %s\n%s\nhalt %s, then %s, after %s"
                .formatted(settings, replicas, topic, schedule, halt, disasters, lastChange);
    }
}
