package io.moldau.sim;

import io.moldau.broker.Broker;
import io.moldau.broker.coordinator.group.GroupShard;
import io.moldau.chaos.history.History;
import io.moldau.chaos.history.Read;
import io.moldau.chaos.history.Value;
import io.moldau.config.Feature;
import io.moldau.consumer.ConsumerRecord;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.sim.bucket.SimObjectStore;
import io.moldau.sim.check.AcknowledgedRecords;
import io.moldau.sim.check.CommittedTransactions;
import io.moldau.sim.check.Invariants;
import io.moldau.sim.check.MetadataRules;
import io.moldau.sim.check.OwnerRules;
import io.moldau.sim.check.ReadRules;
import io.moldau.sim.check.Rule;
import io.moldau.sim.client.Consumption;
import io.moldau.sim.client.SimCommitter;
import io.moldau.sim.client.SimFeatures;
import io.moldau.sim.client.SimMember;
import io.moldau.sim.client.SimOldClient;
import io.moldau.sim.client.SimOperator;
import io.moldau.sim.client.SimReader;
import io.moldau.sim.client.SimTransactions;
import io.moldau.sim.client.SimWeakReader;
import io.moldau.sim.client.SimWriter;
import io.moldau.sim.disk.SimDisk;
import io.moldau.sim.hostile.HostileClient;
import io.moldau.sim.network.SimNetwork;
import io.moldau.sim.runtime.SimClock;
import io.moldau.sim.runtime.SimLoop;
import io.moldau.sim.runtime.SimProcess;
import io.moldau.sim.runtime.Timeline;
import io.moldau.sim.store.SimZooKeeper;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A cluster and its clients in one thread, on a seed.
 *
 * <pre>{@code
 * World world = new World(42);
 * world.addBrokers(3);
 * SimWriter writer = world.writer("orders", 2, SimWriter.Acks.ALL);
 * world.runUntil(() -> writer.acknowledged() > 100, 30_000, "100 records");
 * world.broker(1).kill();
 * world.runFor(1_000);
 * world.broker(1).start();
 * }</pre>
 *
 * <p>Events happen one after the other, and only within {@code runFor} and {@code runUntil}; between two events a test
 * may read any state. The {@link Invariants} and the checks of {@link #afterEachEvent} run after each event.
 */
public final class World {

    /** Partitions of {@code __consumer_offsets}. */
    public static final int OFFSET_PARTITIONS = 2;

    /** In the million seeds from this one on, replicas rest, even in the short pauses of the writers; with {@code -Dsim.rest=true} in all. */
    static final long FIRST_RESTING_SEED = 1_000_000;

    private static final long CREATION_LIMIT_MS = 60_000;

    private final long seed;
    private boolean hasCoreOnly;
    private final Timeline timeline;
    private final SimNetwork network;
    private final SimZooKeeper zooKeeper;
    private final SimQuorum quorum;
    private final StoreView store;
    private final LostWrites lostWrites;
    private final Invariants invariants;
    private final History history = new History();
    private final Map<Integer, SimNode> brokers = new TreeMap<>();

    /** The same brokers, for the checks after each event: to iterate over a map costs as much as a small event. */
    private SimNode[] nodes = {};

    private Object[] served = {};
    private List<Invariants.Running> running = List.of();
    private final ReplicaView replicas = new ReplicaView(this, brokers.values());
    private final List<SimProcess> clients = new ArrayList<>();
    private final List<Runnable> checks = new ArrayList<>();
    private final List<SimNode> duplicates = new ArrayList<>();
    private final AcknowledgedRecords records = new AcknowledgedRecords(this::disks);
    private final StoreMistakes storeMistakes = new StoreMistakes(this);
    private final DiskMistakes diskMistakes = new DiskMistakes(this);
    private final LogSwitches switches = new LogSwitches(this);
    private final IdentityHashMap<Fault, Runnable> undoings = new IdentityHashMap<>();
    private boolean reviewsEvents = true;
    private @Nullable SimOperator operator;
    private @Nullable SimObjectStore bucket;
    private @Nullable SimAuthorizer authorizer;
    private BiFunction<String, Integer, String> bootIds = (machine, boots) -> "boot-" + machine + "-" + boots;

    public World(long seed) {
        this(seed, new SplittableRandom(seed));
    }

    World(long seed, RandomGenerator chance) {
        this(seed, new Timeline(chance));
        timeline.afterEachEvent(this::check);
    }

    private World(long seed, Timeline timeline) {
        this.seed = seed;
        this.timeline = timeline;
        this.network = new SimNetwork(timeline);
        this.zooKeeper = new SimZooKeeper(timeline, new SimClock(timeline));
        this.quorum = new SimQuorum(zooKeeper.tree());
        this.store = new StoreView(zooKeeper.tree());
        this.lostWrites = new LostWrites(store);
        this.invariants = new Invariants(zooKeeper.tree(), lostWrites::isTainted);
    }

    /**
     * A second cluster from snapshots of this one's ZooKeeper and disks, on other machines in a network of their own. It
     * shares the time and the bucket. Its brokers do not run yet, and no rule holds for it.
     */
    public World cloneCluster() {
        return cloneCluster(true);
    }

    /** The same on machines with other names. */
    World cloneElsewhere() {
        return cloneCluster(false);
    }

    private World cloneCluster(boolean sameAddresses) {
        World clone = new World(seed, timeline);
        String name = "clone" + timeline.steps();
        clone.bootIds((machine, boots) -> name + "-" + machine + "-" + boots);
        clone.bucket = bucket;
        clone.zooKeeper.restore(zooKeeper.tree().backUp());
        brokers.forEach((id, node) -> clone.add(node.copyInto(clone, sameAddresses)));
        return clone;
    }

    /** Leaves out the optional parts of the brokers that start from now on. */
    void useCoreOnly() {
        hasCoreOnly = true;
    }

    boolean hasCoreOnly() {
        return hasCoreOnly;
    }

    public long seed() {
        return seed;
    }

    /** Virtual time, the random generator, and the trace of past events. */
    public Timeline timeline() {
        return timeline;
    }

    public SimNetwork network() {
        return network;
    }

    /** The ensemble that all brokers share. */
    public SimZooKeeper zooKeeper() {
        return zooKeeper;
    }

    SimQuorum quorum() {
        return quorum;
    }

    ReplicaView replicas() {
        return replicas;
    }

    StoreView store() {
        return store;
    }

    LogSwitches switches() {
        return switches;
    }

    LostWrites lostWrites() {
        return lostWrites;
    }

    /** Replaces the boot ids of all machines: {@code name} receives a machine's name and how often it has booted. */
    public void bootIds(BiFunction<String, Integer, String> name) {
        bootIds = name;
    }

    String bootId(String machine, int boots) {
        return bootIds.apply(machine, boots);
    }

    /** The invariants, which are checked after each event. */
    public Invariants invariants() {
        return invariants;
    }

    /** The acknowledged records, which must stay on some disk. */
    public AcknowledgedRecords records() {
        return records;
    }

    private List<SimDisk> disks() {
        return Stream.concat(brokers.values().stream(), duplicates.stream())
                .flatMap(node -> node.disks().stream())
                .toList();
    }

    /** What people and tools do to ZooKeeper. */
    public StoreMistakes storeMistakes() {
        return storeMistakes;
    }

    /** What people do to log directories. */
    public DiskMistakes diskMistakes() {
        return diskMistakes;
    }

    /**
     * Starts a second broker with the id of this one, on another machine; {@link SimNode#retire} ends it. The invariants
     * do not look at it.
     *
     * @param cloned whether it has a copy of the original's disks, or empty ones
     * @param sameAddress whether it advertises the original's address, at which only the original is reached
     */
    public SimNode duplicate(int broker, boolean cloned, boolean sameAddress) {
        SimNode original = broker(broker);
        SimNode twin = original.twin(original.host() + "-twin" + (duplicates.size() + 1), sameAddress);
        for (int disk = 0; cloned && disk < twin.disks().size(); disk++) {
            twin.disk(disk).restore(original.disk(disk).copy(""));
        }
        duplicates.add(twin);
        twin.start();
        return twin;
    }

    /** Keeps the requests of these APIs that reach a broker from now on, to deliver them again later. */
    public LateRequests recordRequests(ApiKey... apis) {
        return new LateRequests(this, Set.of(apis));
    }

    /** The writes and reads of the clients. */
    public History history() {
        return history;
    }

    /** Adds brokers 1 to {@code count}, each on a machine of its own, and starts them. */
    public void addBrokers(int count) {
        addBrokers(count, Map.of());
    }

    /** Adds and starts brokers with these settings. */
    public void addBrokers(int count, Map<String, String> settings) {
        int present = brokers.size();
        for (int id = present + 1; id <= present + count; id++) {
            SimNode node = new SimNode(this, id, withRest(settings));
            add(node);
            node.start();
        }
    }

    boolean hasRest() {
        return seed / FIRST_RESTING_SEED == 1 || Boolean.getBoolean("sim.rest");
    }

    private Map<String, String> withRest(Map<String, String> settings) {
        if (!hasRest()) {
            return settings;
        }
        Map<String, String> all = new TreeMap<>(settings);
        all.put(Feature.PARTITIONS.key(), "2");
        all.putIfAbsent("moldau.partition.rest.ms", List.of("20", "80", "400").get(Long.bitCount(seed) % 3));
        return all;
    }

    private void add(SimNode node) {
        brokers.put(node.id(), node);
        nodes = brokers.values().toArray(SimNode[]::new);
    }

    /** Adds and starts brokers that have the {@link #bucket}, and look for tiered work ten times a second. */
    public void addTieredBrokers(int count, Map<String, String> settings) {
        Map<String, String> all = new TreeMap<>(TieredTopic.BROKERS);
        all.putAll(settings);
        addBrokers(count, all);
    }

    /**
     * Creates a tiered topic that keeps its records for ever, and on the disks only until they are uploaded.
     *
     * @param settings replace those
     */
    public void createTieredTopic(String topic, int partitions, Map<String, String> settings) {
        Map<String, String> all = new TreeMap<>(TieredTopic.SETTINGS);
        all.putAll(settings);
        operator().createTopic(topic, partitions, all);
        runUntil(operator()::isDone, CREATION_LIMIT_MS, operator());
    }

    /** The bucket of the brokers that enable tiered storage. It exists from the first call on. */
    public SimObjectStore bucket() {
        if (bucket == null) {
            bucket = new SimObjectStore(timeline);
            records.include(bucket);
        }
        return bucket;
    }

    /** Keeps what ends a fault that has begun, since a fault has no state of its own. */
    void undoAtEnd(Fault fault, Runnable undo) {
        undoings.put(fault, undo);
    }

    void undo(Fault fault) {
        Objects.requireNonNull(undoings.remove(fault)).run();
    }

    /** Gives the brokers a plug-in, from their next start on. */
    void authorizeWith(SimAuthorizer plugin) {
        authorizer = plugin;
    }

    public @Nullable SimAuthorizer authorizer() {
        return authorizer;
    }

    /** All brokers, running or not, by their ids. */
    public List<SimNode> brokers() {
        return List.of(nodes);
    }

    public SimNode broker(int id) {
        SimNode node = brokers.get(id);
        if (node == null) {
            throw new IllegalArgumentException("there is no broker " + id);
        }
        return node;
    }

    /** The addresses that clients connect to first. */
    public String bootstrap() {
        return brokers.values().stream().map(SimNode::address).collect(Collectors.joining(","));
    }

    /** Starts a client that writes to all partitions of a topic, which its first metadata request creates. */
    public SimWriter writer(String topic, int partitions, SimWriter.Acks acks) {
        return new SimWriter(this, newClient(), clients.size(), topic, partitions, acks).start();
    }

    /** Starts a client that reads all partitions of a topic from the beginning and adds each record to the history. */
    public SimReader reader(String topic, int partitions) {
        return reader(topic, partitions, Map.of(), ReadRules.Gaps.NONE, this::note);
    }

    /** Starts a reader with these settings that passes its records to {@code sink}. */
    SimReader reader(
            String topic, int partitions, Map<String, String> settings, ReadRules.Gaps gaps, SimReader.Sink sink) {
        SimProcess process = newClient();
        ReadRules rules = new ReadRules(process.name(), gaps);
        return new SimReader(this, process, clients.size(), topic, partitions, settings, rules, sink).start();
    }

    void note(int pass, ConsumerRecord<byte[], byte[]> record) {
        byte[] value = record.value();
        byte[] content = value == null || value.length == 0 ? record.key() : value;
        history.add(new Read(
                pass, record.partition().partition(), record.offset(), Value.parse(Objects.requireNonNull(content))));
    }

    /** Starts a reader that cannot step over a response without records. */
    public SimWeakReader weakReader(TopicPartition partition) {
        return new SimWeakReader(this, newClient(), partition).start();
    }

    /** Starts a client that writes and reads record formats 0 and 1. */
    public SimOldClient oldClient(TopicPartition partition) {
        return new SimOldClient(this, newClient(), partition);
    }

    /** Starts a client that commits and fetches the offsets of a group for one partition. */
    public SimCommitter committer(String group, TopicPartition consumed) {
        return committer(group, consumed, SimCommitter.BUSY_PAUSE_MS);
    }

    /** Starts such a client with a pause of at most {@code maxPauseMs} after each commit and each fetch. */
    public SimCommitter committer(String group, TopicPartition consumed, int maxPauseMs) {
        return new SimCommitter(this, newClient(), group, consumed, maxPauseMs).start();
    }

    /** Starts a member of a group that consumes a topic. */
    public SimMember member(String group, String topic, Consumption consumption) {
        return new SimMember(this, newClient(), group, topic, consumption).start();
    }

    /** Starts a member that changes between both protocols when it is restless, with this classic assignor. */
    SimMember member(String group, Set<String> topics, Consumption consumption, String assignor, OwnerRules rules) {
        return new SimMember(this, newClient(), group, topics, consumption, assignor, rules).start();
    }

    /** The latest coordinator of a group, if it is active. */
    public Optional<GroupShard> coordinator(String group) {
        return replicas.askCoordinator(group, (log, shard) -> shard);
    }

    /** Starts a client that writes transactions to all partitions of a topic. */
    public SimTransactions transactions(String topic, int partitions) {
        return new SimTransactions(this, newClient(), topic, partitions).start();
    }

    /** Starts an operator who raises and lowers the levels of features. */
    SimFeatures features() {
        // An operator who has lowered this level can no longer tier a topic again.
        List<Feature> changed = Feature.all().stream()
                .filter(feature -> bucket == null || !feature.equals(Feature.REMOTE))
                .map(feature ->
                        feature.equals(Feature.PARTITIONS) && !hasRest() ? new Feature(feature.name(), 1) : feature)
                .toList();
        return features(changed);
    }

    SimFeatures features(List<Feature> changed) {
        return new SimFeatures(this, new SimProcess("features", timeline, new SimClock(timeline)), changed).start();
    }

    /** Starts a read_committed consumer of such transactions. */
    CommittedTransactions committedReader(String topic, int partitions) {
        CommittedTransactions transactions = new CommittedTransactions(partitions);
        reader(
                topic,
                partitions,
                Map.of("isolation.level", "read_committed"),
                ReadRules.Gaps.OF_TRANSACTIONS,
                (pass, record) ->
                        transactions.onRead(record.partition().partition(), SimTransactions.numberOf(record)));
        return transactions;
    }

    /** The operator of the cluster. */
    public SimOperator operator() {
        SimOperator present = operator;
        if (present == null) {
            present = new SimOperator(this, new SimProcess("operator", timeline, new SimClock(timeline)));
            operator = present;
        }
        return present;
    }

    /** Starts a client that sends hostile requests to one port of a broker. */
    public HostileClient hostileClient(int broker, int port) {
        SimProcess process = newClient();
        SimLoop loop = process.loop("hostile");
        return new HostileClient(
                        broker(broker).host(),
                        port,
                        loop,
                        network.transport(process.name(), process, List.of(loop)),
                        process.newChance())
                .start();
    }

    private SimProcess newClient() {
        SimProcess process = new SimProcess("c" + (clients.size() + 1), timeline, new SimClock(timeline));
        clients.add(process);
        return process;
    }

    /** Adds a check that runs after each event from now on; an exception that it throws ends the run. */
    public void afterEachEvent(Runnable check) {
        checks.add(check);
    }

    /** Ends the invariants and all that they cost, for a run that is judged by its {@link #records} alone. */
    void dropInvariants() {
        invariants.suspend();
        reviewsEvents = false;
    }

    /** Runs all events of the next {@code ms} of virtual time. */
    public void runFor(long ms) {
        timeline.runUntil(() -> false, ms);
    }

    /** Runs until the condition holds; fails if it does not within {@code limitMs} of virtual time. */
    public void runUntil(BooleanSupplier condition, long limitMs, Object what) {
        if (!timeline.runUntil(condition, limitMs)) {
            throw new AssertionError("not within " + limitMs + " ms: " + what);
        }
    }

    /**
     * Checks only the state that the last event can have changed: an event of one process changes no state of another.
     */
    private void check() {
        if (!reviewsEvents) {
            checks.forEach(Runnable::run);
            return;
        }
        boolean brokersChanged = false;
        for (SimNode node : nodes) {
            brokersChanged |= timeline.mayHaveChanged(node.process(), null);
            node.endIfFatal();
        }
        storeMistakes.review();
        if (brokersChanged) {
            lostWrites.review();
            observe(() -> invariants.review(running()));
        }
        invariants.reviewAcknowledged();
        checks.forEach(Runnable::run);
    }

    /** Runs until every broker that serves has the stored state of each partition, in all its fields. */
    void awaitStoredMetadata(long limitMs) {
        long endMs = timeline.nowMs() + limitMs;
        for (SimNode node : nodes) {
            for (Broker broker = node.broker(); broker != null; broker = node.broker()) {
                Optional<String> difference =
                        MetadataRules.difference(zooKeeper().tree(), broker.image());
                if (difference.isEmpty()) {
                    break;
                } else if (timeline.nowMs() > endMs) {
                    throw Rule.METADATA_IS_STORED.broken(node, difference.get());
                }
                runFor(100);
            }
        }
    }

    /** Runs, at the end of a run, the checks that take too long to run after each event. */
    public void reviewEnd() {
        observe(invariants::reviewEnd);
        records.requireOnDisk();
    }

    /** Reads the brokers' state from outside: meanwhile no disk fails, and every loop counts as the current one. */
    void observe(Runnable look) {
        setObserved(true);
        timeline.observe(() -> {
            look.run();
            return true;
        });
        setObserved(false);
    }

    private void setObserved(boolean now) {
        for (SimNode node : nodes) {
            node.setObserved(now);
        }
    }

    /** The same list as long as the same processes serve. */
    private List<Invariants.Running> running() {
        boolean same = served.length == nodes.length;
        for (int i = 0; same && i < nodes.length; i++) {
            same = served[i] == nodes[i].broker();
        }
        if (!same) {
            served = Stream.of(nodes).map(SimNode::broker).toArray();
            running = Stream.of(nodes)
                    .filter(node -> node.broker() != null)
                    .map(this::running)
                    .toList();
        }
        return running;
    }

    private Invariants.Running running(SimNode node) {
        Broker broker = Objects.requireNonNull(node.broker());
        return new Invariants.Running(
                node.id(),
                broker,
                broker.partitions(),
                broker::image,
                node::hasFailedDisk,
                loop -> timeline.mayHaveChanged(node.process(), loop));
    }

    /** The log end offset of a partition's leader; {@link Long#MAX_VALUE} without a leader. */
    public long endOffset(String topic, int partition) {
        return replicas.endOffset(new TopicPartition(topic, partition));
    }

    /** Whether a broker coordinates a group, and no other broker does in a later epoch. */
    public boolean isLatestCoordinator(int broker, String group) {
        return replicas.isLatestLeader(broker, ReplicaView.logOf(group));
    }

    /** The size of the ISR of a group's {@code __consumer_offsets} partition; 0 before the partition exists. */
    public int inSyncReplicasOfGroup(String group) {
        return store.inSync(ReplicaView.logOf(group)).size();
    }
}
