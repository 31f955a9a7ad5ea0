package io.moldau.sim;

import io.moldau.broker.Broker;
import io.moldau.broker.BrokerPorts;
import io.moldau.broker.OptionalParts;
import io.moldau.broker.api.configs.LogLevels;
import io.moldau.broker.inspect.query.SqlEngine;
import io.moldau.broker.parts.StandardParts;
import io.moldau.broker.plugin.Plugins;
import io.moldau.broker.startup.StartupException;
import io.moldau.config.BrokerConfig;
import io.moldau.config.RemoteConfig;
import io.moldau.protocol.runtime.Alarms;
import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.security.system.SystemSecurity;
import io.moldau.sim.client.SimTransactions;
import io.moldau.sim.disk.SimDisk;
import io.moldau.sim.runtime.SimClock;
import io.moldau.sim.runtime.SimLoop;
import io.moldau.sim.runtime.SimProcess;
import io.moldau.sim.runtime.Timeline;
import io.moldau.sim.runtime.Traced;
import io.moldau.sim.store.SimStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A machine with one broker: its disks, one for each log directory, its clock, and its broker process, if it runs. */
public final class SimNode {
    /** In one of so many runs most logs have to close their files after each use. */
    private static final int FEW_DESCRIPTORS_EVERY = 5;

    static final String MIN_ISR = "2";

    static final int PORT = 9092;

    private static final long HEAP_BYTES = 256L * 1024 * 1024;
    private static final long RESTART_NS = 1_000_000_000L;
    private static final long STOP_LIMIT_NS = 60_000_000_000L;
    private static final int MAX_LOOPS = 2;
    private static final int NOTED_MS = 1_000;

    /** Production settings, but with sizes and timeouts that let a short run reach the states of a long one. */
    private static final Map<String, String> SETTINGS = Map.ofEntries(
            Map.entry("zookeeper.connect", "zookeeper:2181"),
            Map.entry("log.dirs", "/data"),
            Map.entry("moldau.internal.topics.grow", "true"),
            Map.entry("num.partitions", "2"),
            Map.entry("default.replication.factor", "3"),
            Map.entry("min.insync.replicas", MIN_ISR),
            Map.entry("offsets.topic.num.partitions", Integer.toString(World.OFFSET_PARTITIONS)),
            Map.entry("offsets.topic.segment.bytes", "4096"),
            Map.entry("transaction.max.timeout.ms", Integer.toString(SimTransactions.TRANSACTION_TIMEOUT_MS)),
            Map.entry("transaction.state.log.num.partitions", "1"),
            Map.entry("transaction.state.log.segment.bytes", "4096"),
            Map.entry("offsets.commit.timeout.ms", "1500"),
            Map.entry("group.min.session.timeout.ms", "1000"),
            Map.entry("group.initial.rebalance.delay.ms", "500"),
            Map.entry("moldau.coordinator.checkpoint.records", "10"),
            Map.entry("moldau.transaction.version", "2"),
            Map.entry("log.segment.bytes", "4096"),
            // The invariants require every committed record, which compaction deletes.
            Map.entry("log.cleaner.enable", "false"),
            // Only the tests of rules pay for them.
            Map.entry("moldau.rules.interval.ms", "0"),
            Map.entry("log.index.interval.bytes", "256"),
            Map.entry("producer.id.expiration.check.interval.ms", "200"),
            Map.entry("log.index.size.max.bytes", "1024"),
            Map.entry("replica.lag.time.max.ms", "3000"),
            Map.entry("replica.socket.timeout.ms", "3000"),
            Map.entry("controller.socket.timeout.ms", "3000"));

    private static final LogLevels NO_LOGGERS = new LogLevels() {
        @Override
        public Map<String, String> levels() {
            return Map.of();
        }

        @Override
        public void set(String logger, @Nullable String level) {}
    };

    private final World world;
    private final int id;
    private final String host;
    private final Map<String, String> settings;
    private final SimClock clock;
    private final List<SimDisk> disks;
    private final List<String> refusals = new ArrayList<>();
    private UnaryOperator<Background> readThreads = UnaryOperator.identity();
    private List<SimDisk> listed;
    private Alarms alarms = new Alarms();
    private int boots = 1;
    private boolean held;
    private boolean retired;
    private boolean powered = true;
    private boolean diesWithMachine;
    private @Nullable SimProcess process;
    private @Nullable SimStore store;
    private @Nullable Broker broker;

    SimNode(World world, int id, Map<String, String> settings) {
        this(world, id, "b" + id, settings);
    }

    private SimNode(World world, int id, String host, Map<String, String> settings) {
        this.host = host;
        this.world = world;
        this.id = id;
        this.clock = new SimClock(world.timeline());
        this.settings = new HashMap<>(SETTINGS);
        this.settings.putAll(settings);
        if (settings.containsKey("quorum.voters")) {
            this.settings.remove("zookeeper.connect");
        }
        this.disks = Stream.of(this.settings.getOrDefault("log.dirs", "").split(","))
                .map(directory -> new SimDisk(host + ":" + directory, clock))
                .toList();
        this.listed = disks;
        this.settings.put("broker.id", Integer.toString(id));
        this.settings.putIfAbsent("listeners", "PLAINTEXT://" + address());
    }

    /** Another machine with this one's settings and empty disks; it advertises this one's address or its own. */
    SimNode twin(String name, boolean sameAddress) {
        Map<String, String> same = new HashMap<>(settings);
        if (!sameAddress) {
            same.remove("listeners");
        }
        return new SimNode(world, id, name, same);
    }

    /** A machine of another world with this one's settings, and copies of its disks. */
    SimNode copyInto(World other, boolean sameAddresses) {
        Map<String, String> own = new HashMap<>(settings);
        if (!sameAddresses) {
            own.remove("listeners");
            own.put("zookeeper.connect", "staging:2181");
        }
        SimNode copy = new SimNode(other, id, (sameAddresses ? "b" : "c") + id, own);
        for (int disk = 0; disk < disks.size(); disk++) {
            copy.disk(disk).restore(disk(disk).copy(""));
        }
        return copy;
    }

    /** Changes a setting for all later starts. */
    public void configure(String key, String value) {
        settings.put(key, value);
    }

    /** Leaves a key out at all later starts. */
    void unconfigure(String key) {
        settings.remove(key);
    }

    /** Names only these disks in {@code log.dirs} at all later starts. */
    void listOnly(List<SimDisk> some) {
        listed = some;
        configure(
                "log.dirs",
                some.stream()
                        .map(disk -> disk.name().substring(host.length() + 1))
                        .collect(Collectors.joining(",")));
    }

    /** The alarms of the latest process. */
    public Alarms alarms() {
        return alarms;
    }

    /** Why processes of this machine have refused to start or ended themselves, oldest first. */
    public List<String> refusals() {
        return List.copyOf(refusals);
    }

    /** Kills the broker, and starts none again by itself until {@link #ensureRunning}. */
    public void hold() {
        held = true;
        kill();
    }

    /** The same for a machine that is gone for good. */
    public void retire() {
        retired = true;
        hold();
    }

    boolean isRetired() {
        return retired;
    }

    public int id() {
        return id;
    }

    /** The machine's name in the network. */
    public String host() {
        return host;
    }

    String address() {
        return host() + ":" + PORT;
    }

    public SimClock clock() {
        return clock;
    }

    /** The disk of the first log directory. */
    public SimDisk disk() {
        return disks.get(0);
    }

    /** The disk of log directory {@code number}, modulo their number. */
    public SimDisk disk(int number) {
        return disks.get(number % disks.size());
    }

    public List<SimDisk> disks() {
        return disks;
    }

    void setObserved(boolean now) {
        for (int i = 0; i < disks.size(); i++) {
            disks.get(i).setObserved(now);
        }
    }

    /** Whether the present process may have taken a log directory offline. */
    boolean hasFailedDisk() {
        return disks.stream().anyMatch(SimDisk::hasFailed);
    }

    /** The broker process, paused or not. */
    @Nullable
    SimProcess process() {
        return process;
    }

    /** Whether the machine has a broker process, paused or not. */
    public boolean isRunning() {
        return process != null;
    }

    public boolean isPaused() {
        return process != null && process.isPaused();
    }

    /** The broker, once it serves clients and until its process ends. */
    public @Nullable Broker broker() {
        return broker;
    }

    /** Replaces the threads that load old records, from the next start on. */
    public void changeReadThreads(UnaryOperator<Background> change) {
        readThreads = change;
    }

    /** Starts the broker on a machine that has power. The start takes virtual time; if it fails, the process ends. */
    public void start() {
        if (process != null || !powered) {
            throw new IllegalStateException(host() + " is running, or has no power");
        }
        note("starts");
        Timeline timeline = world.timeline();
        SimProcess started = new SimProcess(host(), timeline, clock);
        process = started;
        SimLoop controllerLoop = started.loop("home");
        List<SimLoop> loops = IntStream.rangeClosed(0, timeline.chance().nextInt(MAX_LOOPS))
                .mapToObj(number -> started.loop("loop" + number))
                .toList();
        BrokerConfig config = BrokerConfig.of(settings);
        SimStore connected = !config.usesZooKeeper()
                ? null
                : world.zooKeeper()
                        .connect(host(), controllerLoop, config.zooKeeper().sessionTimeoutMs());
        store = connected;
        String bootId = world.bootId(host(), boots);
        if (world.seed() % FEW_DESCRIPTORS_EVERY == 0) {
            disks().forEach(disk -> disk.limitOpenLogs(1, 2));
        }
        SimAuthorizer authorizer = world.authorizer();
        BrokerPorts ports = new BrokerPorts(
                clock,
                started.newChance(),
                new BrokerPorts.Threads(
                        controllerLoop,
                        loops,
                        loops,
                        started.background(),
                        started.background(),
                        started.background(),
                        readThreads.apply(started.background()),
                        started.background()),
                new BrokerPorts.Machine(
                        List.copyOf(listed),
                        this::host,
                        bootId,
                        -1,
                        HEAP_BYTES,
                        reason -> exit(started, reason),
                        List.of(bootId)),
                world.quorum()::newEngine,
                world.network().transport(host(), started, loops),
                SystemSecurity.INSTANCE, // simulated listeners are plain text, and never use it
                connected,
                NO_LOGGERS,
                new Alarms(),
                authorizer == null ? Plugins.NONE : authorizer.in(started),
                world.hasCoreOnly()
                        ? OptionalParts.NONE
                        : new StandardParts(
                                SqlEngine.DISABLED,
                                Boolean.parseBoolean(settings.get(RemoteConfig.ENABLE))
                                        ? world.bucket().in(started)
                                        : null));
        alarms = ports.alarms();
        var unused = Broker.start(config, ports, broker -> {}).whenComplete((ready, error) -> {
            if (error == null) {
                note("serves");
                broker = ready;
            } else {
                onStartFailed(error instanceof CompletionException wrapped ? wrapped.getCause() : error);
            }
        });
    }

    private void onStartFailed(@Nullable Throwable error) {
        note("cannot start: " + error);
        refusals.add(String.valueOf(error == null ? null : error.getMessage()));
        boolean expected = error instanceof StartupException || error instanceof IOException;
        world.timeline().after(0, Traced.of(host() + " exits", () -> {
            if (!expected) {
                throw new AssertionError(host() + " cannot start", error);
            }
            kill();
            startLater();
        }));
    }

    private void exit(SimProcess exiting, String reason) {
        note("exits: " + reason);
        refusals.add(reason);
        world.timeline().after(0, Traced.of(host() + " exits", () -> {
            if (process == exiting) {
                loseUnforced(0);
                kill();
                startLater();
            }
        }));
    }

    /** Restarts the broker after a second, as a service manager does. */
    private void startLater() {
        world.timeline().after(RESTART_NS, Traced.of(host() + " restarts", () -> {
            if (powered && !held && process == null) {
                start();
            }
        }));
    }

    /** Kills the process. The kernel and its page cache remain. */
    public void kill() {
        SimProcess running = process;
        if (running == null) {
            return;
        }
        note("is killed");
        running.kill();
        forgetProcess();
        world.network().processDied(running);
        disks.forEach(SimDisk::processDied);
    }

    /** Cuts the power: the process ends, writes that were not forced may be lost, and peers receive no reset. */
    public void crash() {
        note("loses power");
        world.lostWrites().onLoss(id);
        powered = false;
        boots++;
        if (process != null) {
            process.kill();
        }
        forgetProcess();
        world.network().machineCrashed(host());
        world.records()
                .whileRemoving(() -> disks.forEach(
                        disk -> disk.machineCrashed(world.timeline().chance())));
    }

    /**
     * Kills the process, or cuts the power, if {@link #dieWriting} asked for it and a disk write reached that moment.
     */
    void endIfFatal() {
        for (int i = 0; i < disks.size(); i++) {
            if (disks.get(i).isFatal()) {
                if (diesWithMachine) {
                    crash();
                } else {
                    kill();
                }
                return;
            }
        }
    }

    /**
     * Kills the process, or the machine, in the middle of one of its next writes to a disk, if {@code allowed} then.
     */
    void dieWriting(int disk, int changes, boolean withMachine, BooleanSupplier allowed) {
        diesWithMachine = withMachine;
        disk(disk).dieAfter(changes, allowed);
    }

    /** Boots the machine if it has no power, and starts the broker if it does not run. */
    public void ensureRunning() {
        held = false;
        if (!powered) {
            powered = true;
            note("boots");
            world.network().machineBooted(host());
        }
        if (process == null) {
            start();
        }
    }

    /** Kills the broker process, if it runs, and starts another. */
    void restart() {
        loseUnforced(NOTED_MS);
        kill();
        ensureRunning();
    }

    /**
     * The kernel drops what it could not write for a sync, although the machine runs on. A process that is killed less
     * than {@code notedMs} after the failure cannot have noted the loss: then nothing is lost.
     */
    private void loseUnforced(int notedMs) {
        if (disks.stream().anyMatch(disk -> disk.hasFailedForce(notedMs))
                && world.lostWrites().mayLose(id)) {
            note("loses what a failed sync has not written");
            world.lostWrites().onLoss(id);
            world.records()
                    .whileRemoving(() -> disks.forEach(
                            disk -> disk.loseUnforced(world.timeline().chance())));
        }
    }

    /** Shuts the broker down, as SIGTERM does; the process is killed if that takes more than a minute. */
    public void stop() {
        SimProcess running = process;
        Broker serving = broker;
        if (serving == null || running == null) {
            kill();
            return;
        }
        note("shuts down");
        var unused = serving.stop()
                .thenRun(() -> world.timeline().after(0, Traced.of(host() + " stops", () -> end(running))));
        world.timeline().after(STOP_LIMIT_NS, Traced.of(host() + " did not stop in time", () -> end(running)));
    }

    private void end(SimProcess ending) {
        if (process == ending) {
            kill();
        }
    }

    public void pause() {
        if (process != null && !process.isPaused()) {
            note("is paused");
            process.pause();
            pauseStore(true);
        }
    }

    public void resume() {
        if (process != null && process.isPaused()) {
            note("resumes");
            process.resume();
            pauseStore(false);
        }
    }

    /** Replaces the disk of one log directory by an empty one, while no process runs. */
    void loseDisk(int number) {
        note("gets an empty disk for " + disk(number).name());
        world.records().whileRemoving(disk(number)::replace);
    }

    private void pauseStore(boolean paused) {
        if (store != null) {
            store.setPaused(paused);
        }
    }

    private void forgetProcess() {
        if (store != null) {
            store.kill();
        }
        process = null;
        store = null;
        broker = null;
    }

    private void note(String what) {
        world.timeline().note(host() + " " + what);
    }

    @Override
    public String toString() {
        return host();
    }
}
