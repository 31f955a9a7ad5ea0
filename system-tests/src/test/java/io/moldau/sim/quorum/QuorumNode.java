package io.moldau.sim.quorum;

import io.moldau.broker.control.quorum.QuorumFiles;
import io.moldau.chaos.store.StoreClient;
import io.moldau.config.HostPort;
import io.moldau.controller.store.raft.Quorum;
import io.moldau.controller.store.raft.QuorumContext;
import io.moldau.controller.store.raft.QuorumImage;
import io.moldau.controller.store.raft.QuorumNetwork;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.runtime.Alarms;
import io.moldau.sim.disk.SimDisk;
import io.moldau.sim.runtime.SimClock;
import io.moldau.sim.runtime.SimLoop;
import io.moldau.sim.runtime.SimProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A machine that runs a broker's part in the quorum, a client of its store, and nothing else of a broker. */
final class QuorumNode {
    private static final int SESSION_TIMEOUT_MS = 6_000;
    private static final int CHUNK_BYTES = 100;
    private static final int MAX_CLIENT_PAUSE_MS = 1_000;

    private final QuorumWorld world;
    private final int id;
    private final SimClock clock;
    private final SimDisk disk;
    private boolean powered = true;
    private boolean restartsAfterVotes;
    private boolean restored;
    private @Nullable Running running;

    QuorumNode(QuorumWorld world, int id) {
        this.world = world;
        this.id = id;
        this.clock = new SimClock(world.timeline());
        this.disk = new SimDisk(toString(), clock);
    }

    static HostPort address(int id) {
        return new HostPort("node", id);
    }

    int id() {
        return id;
    }

    SimClock clock() {
        return clock;
    }

    SimDisk disk() {
        return disk;
    }

    boolean isRunning() {
        return running != null;
    }

    boolean isObserver() {
        return running != null && running.quorum.view().role().equals("observer");
    }

    /** Whether it runs as one of all first voters of a recovered quorum, and hears the others. */
    boolean votesInRecoveredQuorum() {
        return running != null
                && running.quorum.view().voters() == world.firstVoters().size()
                && running.quorum.view().offlineVoters() == 0
                && readImage().foundedMs() > 0;
    }

    private QuorumImage readImage() {
        try {
            return QuorumFiles.read(List.of(disk)).orElseThrow();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Cuts the power, and puts a backup in the place of the disk. */
    void restore(SimDisk.Copy backup) {
        crash();
        disk.restore(backup);
        restored = true;
    }

    /** Whether its log is that of a backup. */
    boolean isRestored() {
        return restored;
    }

    /** The process has set its log aside, which it may do only with a backup. */
    void onLogSetAside() {
        if (!restored) {
            world.after(0, "a false alarm", () -> {
                throw new AssertionError(this + " has set a sound log aside");
            });
        }
        restored = false;
    }

    WatchedMember member() {
        return process().member;
    }

    /** The successful transactions of the present process. */
    int acknowledged() {
        return running == null ? 0 : running.client.acknowledged();
    }

    /** Boots the machine, and starts or resumes its process, as far as necessary. */
    void ensureRunning() {
        powered = true;
        if (running == null) {
            note("starts");
            running = new Running();
            call(Quorum::start);
            if (world.hasClients()) {
                startClient();
            }
        }
        process().process.resume();
    }

    void startClient() {
        call(quorum -> {
            quorum.store().start(event -> {});
            process().client.run(MAX_CLIENT_PAUSE_MS);
        });
    }

    /** Posts a call to the loop of the process, if there is one. */
    void call(Consumer<Quorum> action) {
        Running present = running;
        if (present != null) {
            present.loop.execute(() -> action.accept(present.quorum));
        }
    }

    void pause() {
        if (running != null) {
            running.process.pause();
        }
    }

    /** Ends the process. The page cache remains, and the kernel refuses messages. */
    void kill() {
        if (running != null) {
            note("dies");
            running.process.kill();
            running = null;
            disk.processDied();
        }
    }

    /** Cuts the power: writes that were not forced are lost or torn, and the machine is silent. */
    void crash() {
        kill();
        powered = false;
        disk.machineCrashed(world.timeline().chance());
    }

    /** Reports to the process that another node refuses connections, whether or not it does. */
    void suspect(QuorumNode other) {
        call(quorum -> process().onRefused(other));
    }

    void setRestartsAfterVotes(boolean restarts) {
        restartsAfterVotes = restarts;
    }

    void onVoted() {
        if (restartsAfterVotes && world.timeline().chance().nextBoolean()) {
            world.after(0, this + " restarts after its vote", () -> {
                crash();
                ensureRunning();
            });
        }
    }

    /** Called after each event. */
    void review() {
        if (running != null) {
            running.member.review();
        }
        if (disk.isFatal()) {
            die();
        }
    }

    /** The process ends, with or without its machine. */
    private void die() {
        if (world.timeline().chance().nextBoolean()) {
            crash();
        } else {
            kill();
        }
    }

    void note(String what) {
        world.timeline().note(this + " " + what);
    }

    private Running process() {
        return Objects.requireNonNull(running);
    }

    @Override
    public String toString() {
        return "n" + id;
    }

    /** One process, and its end of the network. */
    private final class Running implements QuorumNetwork {
        private final SimProcess process = new SimProcess(QuorumNode.this.toString(), world.timeline(), clock);
        private final SimLoop loop = process.loop("store");
        private final WatchedMember member = new WatchedMember(world, QuorumNode.this);

        /** The process of each other node that the last message reached. */
        private final Map<QuorumNode, Running> connected = new HashMap<>();

        private final Alarms alarms = new Alarms();
        private final Quorum quorum = new Quorum(
                new QuorumContext(
                        id,
                        address(id),
                        world.firstVoters(),
                        SESSION_TIMEOUT_MS,
                        world.snapshotEntries(),
                        CHUNK_BYTES,
                        loop,
                        process.background(),
                        clock,
                        process.newChance(),
                        member::newStorage,
                        this,
                        () -> null,
                        false,
                        alarms,
                        this::exit),
                member::newEngine,
                0);
        private final StoreClient client = new StoreClient(quorum.store(), loop, process.newChance(), world.history());
        private QuorumNetwork.@Nullable Listener hints;

        @Override
        public void start(QuorumNetwork.Listener listener) {
            hints = listener;
        }

        @Override
        public void send(HostPort address, byte[] message) {
            send(address, List.of(message));
        }

        @Override
        public void send(HostPort address, byte[] preface, byte[] message) {
            send(address, List.of(preface, message));
        }

        private void send(HostPort address, List<byte[]> messages) {
            QuorumNode to = world.node(address.port());
            for (long delayNs : world.network().delays(QuorumNode.this, to)) {
                world.timeline().afterUntraced(delayNs, () -> deliver(to, messages));
            }
        }

        private void deliver(QuorumNode to, List<byte[]> messages) {
            Running receiver = to.running;
            if (receiver != null) {
                receiver.loop.execute(() -> messages.forEach(receiver::receive));
                if (connected.put(to, receiver) != receiver) {
                    loop.execute(() -> Objects.requireNonNull(hints).onConnected(address(to.id)));
                }
            } else if (to.powered) {
                loop.execute(() -> onRefused(to));
            }
        }

        private void receive(byte[] message) {
            ErrorCode error = quorum.receive(message);
            if (error != ErrorCode.NONE && !(error == ErrorCode.INCONSISTENT_CLUSTER_ID && world.isRefounded())) {
                throw new AssertionError("a message is refused: " + error);
            }
        }

        private void onRefused(QuorumNode other) {
            Objects.requireNonNull(hints).onRefused(address(other.id));
        }

        private void exit(String reason) {
            if (disk.hasFailed()) {
                die();
            } else {
                world.after(0, "exit", () -> {
                    throw new AssertionError(process.name() + " exits on a sound disk: " + reason);
                });
            }
        }

        @Override
        public void close() {}
    }
}
