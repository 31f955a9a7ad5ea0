package io.moldau.sim;

import io.moldau.admin.Admin;
import io.moldau.admin.NewTopic;
import io.moldau.chaos.history.Value;
import io.moldau.config.TopicConfig;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.sim.client.SimDirectClient;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/** A cluster with one partition: the roles of its brokers, their starts and stops, and its producer. */
final class SmallCluster {

    static final TopicPartition ID = new TopicPartition(Simulation.TOPIC, 0);

    /** The first records are so old that the brokers' default retention deletes them. */
    static final int OLD_RECORDS = 2;

    private static final long OLD_MS = 30 * 86_400_000L;

    /** The first record seals the segment of the last round, and the second that of the first. */
    private static final int ROUND = 2;

    private static final int LOOK_EVERY_MS = 20;
    private static final int START_LIMIT_MS = 4_000;
    private static final int SYNC_LIMIT_MS = 1_500;

    /** Longer than two passes of uploads, one of retention, and the pause of a replica fetcher. */
    private static final int REST_MS = 240;

    /** After its start a broker changes nothing in the bucket for less than this time. */
    private static final int GRACE_MS = 600;

    private static final int REST_LIMIT_MS = 3_000;

    private final World world;
    private final ClusterShape shape;
    private final int writer;

    /** The offset of each record that the producer has sent; -1 without an acknowledgement. */
    private final Map<Value, Long> sent = new HashMap<>();

    private int lastLeader = 1;
    private long zxid;

    /** When the cluster is at rest, unless the store or the bucket changes before. */
    private long restMs;

    /** @param writer tells this cluster's records from those of a clone */
    SmallCluster(World world, ClusterShape shape, int writer) {
        this.world = world;
        this.shape = shape;
        this.writer = writer;
        if (shape.isTiered()) {
            world.bucket().onChange(key -> expectWork(REST_MS));
        }
    }

    /** Starts the brokers, and creates the topic with its old records. */
    void found() {
        world.dropInvariants();
        world.records().keep(ID.topic());
        world.addBrokers(shape.replicas, shape.brokerSettings());
        awaitBrokers();
        List<Integer> replicas =
                IntStream.rangeClosed(1, shape.replicas).boxed().toList();
        try (Admin admin = new SimCommands(world).admin()) {
            admin.createTopic(new NewTopic(ID.topic(), -1, (short) -1, List.of(replicas), shape.topicSettings(), false))
                    .join();
        }
        settle();
        write(OLD_RECORDS, OLD_MS);
    }

    World world() {
        return world;
    }

    ClusterShape shape() {
        return shape;
    }

    /** The broker that leads. */
    Optional<SimNode> leader() {
        return world.brokers().stream()
                .filter(node -> world.replicas().isLatestLeader(node.id(), ID))
                .findFirst();
    }

    /** The broker that leads, or has led last. */
    SimNode lastLeader() {
        return world.broker(lastLeader);
    }

    /** The assigned replicas, running or not. */
    List<SimNode> replicas() {
        return world.store().replicas(ID).stream().map(world::broker).toList();
    }

    /** The replicas other than the {@link #lastLeader}. */
    List<SimNode> followers() {
        return replicas().stream().filter(node -> node.id() != lastLeader).toList();
    }

    List<SimNode> running() {
        return world.brokers().stream().filter(SimNode::isRunning).toList();
    }

    boolean isUnconfirmed() {
        return Boolean.parseBoolean(world.store().settings(ID.topic()).get(TopicConfig.UNCONFIRMED));
    }

    boolean hasAlarm(String name) {
        return running().stream().anyMatch(node -> node.alarms().isRaised(name));
    }

    /** The offset at which a record was acknowledged; -1 if it was sent in vain, and empty if it is not ours. */
    Optional<Long> offsetOf(Value value) {
        return Optional.ofNullable(sent.get(value));
    }

    /** Starts these brokers, unless they run, and waits for them. */
    void start(List<SimNode> nodes) {
        if (!nodes.stream().allMatch(SimNode::isRunning)) {
            nodes.forEach(SimNode::ensureRunning);
            awaitBrokers();
        }
    }

    /** Shuts these brokers down, one after the other. */
    void stop(List<SimNode> nodes) {
        for (SimNode node : nodes) {
            node.stop();
            holdsWithin(START_LIMIT_MS, () -> !node.isRunning());
            node.hold();
        }
    }

    /** Kills those of these brokers that run, makes a change, and starts them again. */
    void whileKilled(List<SimNode> nodes, Runnable change) {
        List<SimNode> killed = nodes.stream().filter(SimNode::isRunning).toList();
        killed.forEach(SimNode::hold);
        change.run();
        start(killed);
    }

    /** A broker may refuse to start, so the wait ends without an error. */
    void awaitBrokers() {
        holdsWithin(
                START_LIMIT_MS,
                () -> running().stream()
                        .allMatch(node -> node.broker() != null
                                && node.broker().image().isComplete()
                                && world.store().isRegistered(node.id())));
        expectGrace();
    }

    /** The brokers may show no sign of work until they have the permit to change the bucket. */
    void expectGrace() {
        expectWork(shape.isTiered() ? GRACE_MS : REST_MS);
    }

    private void expectWork(int withinMs) {
        restMs = Math.max(restMs, world.timeline().nowMs() + withinMs);
    }

    private boolean isAtRest() {
        if (zxid != world.zooKeeper().tree().zxid()) {
            zxid = world.zooKeeper().tree().zxid();
            expectWork(REST_MS);
        }
        return world.timeline().nowMs() >= restMs;
    }

    /** Gives the brokers the time to upload and delete all that they want to. */
    void awaitRest() {
        holdsWithin(REST_LIMIT_MS, this::isAtRest);
    }

    /** Gives the cluster time to elect a leader, and the replicas that run to be its ISR. It may do neither. */
    void settle() {
        if (replicas().stream().anyMatch(SimNode::isRunning)) {
            expectWork(REST_MS);
            holdsWithin(SYNC_LIMIT_MS, () -> isSettled() || (isAtRest() && !isDeadBrokerRegistered()));
        }
        leader().ifPresent(node -> lastLeader = node.id());
    }

    private boolean isDeadBrokerRegistered() {
        return world.brokers().stream()
                .anyMatch(node -> !node.isRunning() && world.store().isRegistered(node.id()));
    }

    private boolean isSettled() {
        return leader().filter(node -> node.id() == world.store().leader(ID)).isPresent()
                && replicas().stream()
                        .allMatch(node ->
                                node.isRunning() == world.store().inSync(ID).contains(node.id()));
    }

    /** Writes a few records if the partition has a leader, and leaves time for their upload. */
    void write() {
        write(ROUND, 0);
    }

    private void write(int records, long ageMs) {
        leader().ifPresent(node -> {
            try (SimDirectClient client = new SimDirectClient(world, node.address(), ID)) {
                long offset = 0;
                for (int left = records; left > 0 && offset >= 0; left--) {
                    Value value = new Value(writer, sent.size());
                    long invokedNs = world.timeline().nowNs();
                    offset = client.write(value, ageMs).orElse(-1L);
                    sent.put(value, offset);
                    world.timeline().note(node + (offset < 0 ? " refuses " : " has at offset " + offset + " ") + value);
                    if (offset >= 0) {
                        world.records().onAcknowledged(ID, value, offset, invokedNs);
                    }
                }
            }
            expectWork(REST_MS);
            awaitRest();
        });
    }

    /** Checks the condition at intervals, as it reads the store. */
    boolean holdsWithin(int limitMs, BooleanSupplier condition) {
        for (int ms = 0; ms < limitMs; ms += LOOK_EVERY_MS) {
            if (condition.getAsBoolean()) {
                return true;
            }
            world.runFor(LOOK_EVERY_MS);
        }
        return false;
    }
}
