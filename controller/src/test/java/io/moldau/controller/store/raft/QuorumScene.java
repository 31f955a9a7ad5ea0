package io.moldau.controller.store.raft;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.moldau.config.HostPort;
import io.moldau.controller.store.MetadataStore;
import io.moldau.controller.store.OpResult;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.SessionEvent;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StoredNode;
import io.moldau.controller.store.raft.microraft.MicroRaftConsensus;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.quorum.StorageChange;
import io.moldau.protocol.runtime.Alarm;
import io.moldau.protocol.runtime.Alarms;
import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.Loop;
import io.moldau.sim.runtime.SimLoop;
import io.moldau.sim.runtime.Timeline;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The quorum's parts of some brokers on one loop, in virtual time. Brokers 1 to 3 are the first voters. */
final class QuorumScene {
    static final int SESSION_TIMEOUT_MS = 6_000;
    static final int SNAPSHOT_ENTRIES = 20;
    private static final String ALIAS = "alias";

    final Timeline scheduler = new Timeline();
    final SimLoop loop = scheduler.loop("store");
    /** Brokers that neither send nor receive. */
    final Set<Integer> isolated = new HashSet<>();
    /** Pairs of brokers that do not reach each other. */
    final Set<List<Integer>> cutLinks = new HashSet<>();

    /** Brokers that send, and receive nothing. */
    final Set<Integer> deaf = new HashSet<>();

    long fsyncMs = 1;

    /** The host of all brokers; the port of each is its id. */
    String host = "broker";

    /** The quorum.voters of the brokers that start from now on. */
    List<Integer> configuredVoters = List.of(1, 2, 3);

    /** Whether that setting has other names for them than they advertise. */
    boolean usesAliases;

    /** Whether that setting leaves their ids open. */
    boolean omitsIds;

    /** By port, where the broker id differs from it. */
    final Map<Integer, Integer> brokerIds = new HashMap<>();

    /** The cluster that the disks of each broker name. */
    final Map<Integer, String> clusterIds = new HashMap<>();

    /** Brokers that neither send nor get prefaces, like those of the first release. */
    final Set<Integer> withoutPrefaces = new HashSet<>();

    Consumer<String> onExit = reason -> {
        throw new AssertionError(reason);
    };

    private final Random random = new Random(1);
    private final Map<Integer, Running> running = new TreeMap<>();
    private final Map<Integer, MemoryStorage> disks = new HashMap<>();

    /** Starts brokers and waits for their sessions. */
    void start(int... ids) {
        launch(ids);
        await(() -> IntStream.of(ids).allMatch(id -> store(id).sessionId() != 0));
    }

    void launch(int... ids) {
        for (int id : ids) {
            Running broker = new Running(id);
            running.put(id, broker);
            loop.call(() -> {
                broker.quorum.start();
                broker.quorum.store().start(broker.events::add);
            });
        }
    }

    void kill(int id) {
        loop.call(quorum(id)::close);
        running.remove(id);
        running.values().forEach(other -> other.send(address(id), new byte[0]));
    }

    void wipe(int id) {
        disks.remove(id);
    }

    MemoryStorage disk(int id) {
        return disks.computeIfAbsent(id, blank -> new MemoryStorage());
    }

    List<Alarm> alarms(int id) {
        return Objects.requireNonNull(running.get(id)).alarms.raised();
    }

    String whyNoLeader(int id) {
        return answer(done -> done.accept(quorum(id).whyNoLeader()));
    }

    Quorum quorum(int id) {
        return Objects.requireNonNull(running.get(id)).quorum;
    }

    MetadataStore store(int id) {
        return quorum(id).store();
    }

    List<SessionEvent> events(int id) {
        return Objects.requireNonNull(running.get(id)).events;
    }

    void await(BooleanSupplier condition) {
        scheduler.advanceUntil(condition, 60_000);
    }

    void passASnapshot(int id) {
        for (int i = 0; i < 2 * SNAPSHOT_ENTRIES; i++) {
            commit(id, StoreOp.create("/other" + i, StoreOp.NO_DATA));
        }
    }

    int leader(int id) {
        return ask(id, QuorumAdmin::describe).leaderId();
    }

    List<Integer> voters(int id) {
        return ask(id, QuorumAdmin::describe).voters().stream()
                .map(voter -> voter.member().id())
                .toList();
    }

    int version(int id, String path) {
        return read(id, path).value().orElseThrow().version();
    }

    Outcome<Optional<StoredNode>> read(int id, String path) {
        return answer(done -> store(id).read(path, done));
    }

    Outcome<List<OpResult>> commit(int id, StoreOp op) {
        return answer(done -> store(id).commit(List.of(op), done));
    }

    QuorumStatus ask(int id, Function<QuorumAdmin, CompletableFuture<QuorumStatus>> call) {
        CompletableFuture<QuorumStatus> status =
                answer(done -> done.accept(call.apply(quorum(id).admin())));
        await(status::isDone);
        return status.join();
    }

    <T> T answer(Consumer<Consumer<T>> request) {
        List<T> answers = new ArrayList<>();
        loop.call(() -> request.accept(answers::add));
        await(() -> !answers.isEmpty());
        return answers.get(0);
    }

    private HostPort address(int id) {
        return new HostPort(host, id);
    }

    private final class Running implements QuorumNetwork, Background {
        private final int id;
        private final Quorum quorum;
        private final List<SessionEvent> events = new ArrayList<>();
        private final Alarms alarms = new Alarms();
        private final HostPort address;
        private final Map<HostPort, Running> connected = new HashMap<>();
        private QuorumNetwork.@Nullable Listener hints;

        Running(int id) {
            this.id = id;
            this.address = address(id);
            MemoryStorage disk = disk(id);
            this.quorum = new Quorum(
                    new QuorumContext(
                            brokerIds.getOrDefault(id, id),
                            address,
                            configuredVoters.stream()
                                    .collect(Collectors.toMap(
                                            voter -> omitsIds ? -voter : brokerIds.getOrDefault(voter, voter),
                                            voter -> new HostPort(usesAliases ? ALIAS : host, voter))),
                            SESSION_TIMEOUT_MS,
                            SNAPSHOT_ENTRIES,
                            100,
                            loop,
                            this,
                            scheduler.clock(),
                            random,
                            () -> disk,
                            this,
                            () -> clusterIds.get(id),
                            false,
                            alarms,
                            reason -> loop.execute(() -> onExit.accept(reason))),
                    MicroRaftConsensus::new,
                    0);
        }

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
            send(
                    address,
                    withoutPrefaces.contains(address.port()) || withoutPrefaces.contains(id)
                            ? List.of(message)
                            : List.of(preface, message));
        }

        private void send(HostPort address, List<byte[]> messages) {
            QuorumNetwork.Listener listener = Objects.requireNonNull(hints);
            int to = address.port();
            loop.schedule(1, () -> {
                Running receiver = running.get(to);
                if (receiver == null || !List.of(host, ALIAS).contains(address.host())) {
                    listener.onRefused(address);
                } else if (!isolated.contains(id)
                        && !isolated.contains(to)
                        && !deaf.contains(to)
                        && !cutLinks.contains(List.of(id, to))
                        && !cutLinks.contains(List.of(to, id))) {
                    if (connected.put(address, receiver) != receiver) {
                        listener.onConnected(address);
                    }
                    for (byte[] message : messages) {
                        if (receiver.quorum.receive(message) == ErrorCode.INCONSISTENT_CLUSTER_ID) {
                            listener.onRejected(address);
                        }
                    }
                }
            });
        }

        @Override
        public void close() {}

        @Override
        public <T> void run(Callable<T> work, Loop replyTo, BiConsumer<@Nullable T, @Nullable Throwable> done) {
            loop.schedule(fsyncMs, () -> done.accept(assertDoesNotThrow(work::call), null));
        }
    }

    static final class MemoryStorage implements RaftStorage {
        /** What {@link #replace} has kept. */
        final List<RaftStorage.Stored> kept = new ArrayList<>();

        private final List<StorageChange.Entry> entries = new ArrayList<>();
        private byte[] identity = {};
        private StorageChange.Vote vote = new StorageChange.Vote(0, RaftStorage.NOBODY);
        private StorageChange.@Nullable Snapshot snapshot;

        @Override
        public RaftStorage.Stored open() {
            return new RaftStorage.Stored(identity, vote, snapshot, List.copyOf(entries));
        }

        void restore(RaftStorage.Stored copy) {
            identity = copy.identity();
            vote = copy.vote();
            snapshot = copy.snapshot();
            entries.clear();
            entries.addAll(copy.entries());
        }

        @Override
        public Optional<String> replace(List<? extends StorageChange> changes) {
            kept.add(open());
            restore(new MemoryStorage().open());
            write(changes);
            return Optional.of("a copy");
        }

        @Override
        public void write(List<? extends StorageChange> changes) {
            for (StorageChange change : changes) {
                if (change instanceof StorageChange.Identity next) {
                    identity = next.data();
                } else if (change instanceof StorageChange.Vote next) {
                    vote = next;
                } else if (change instanceof StorageChange.Entry next) {
                    entries.add(next);
                } else if (change instanceof StorageChange.Truncation cut) {
                    entries.removeIf(entry -> entry.index() >= cut.fromIndex());
                } else if (change instanceof StorageChange.Snapshot next) {
                    boolean matches = entries.stream()
                            .anyMatch(entry -> entry.index() == next.index() && entry.term() == next.term());
                    entries.removeIf(entry -> !matches || entry.index() <= next.index());
                    snapshot = next;
                }
            }
        }

        @Override
        public void close() {}
    }
}
