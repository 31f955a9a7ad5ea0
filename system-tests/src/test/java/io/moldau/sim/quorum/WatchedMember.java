package io.moldau.sim.quorum;

import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.RaftMessage;
import io.microraft.model.message.VoteRequest;
import io.microraft.model.message.VoteResponse;
import io.moldau.broker.control.quorum.QuorumLog;
import io.moldau.controller.store.raft.Consensus;
import io.moldau.controller.store.raft.Member;
import io.moldau.controller.store.raft.RaftStorage;
import io.moldau.controller.store.raft.microraft.EngineBytes;
import io.moldau.controller.store.raft.microraft.MicroRaftConsensus;
import io.moldau.protocol.message.quorum.StorageChange;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Builds the engine and the storage of one process, and reports all that passes their ports to the {@link RaftRules}.
 */
final class WatchedMember {
    private record Engine(Consensus.Setup setup, Consensus consensus) {}

    private final QuorumWorld world;
    private final QuorumNode node;
    private final RaftRules rules;
    private @Nullable Engine engine;

    // What the storage has confirmed.
    private LogPrefix log = LogPrefix.EMPTY;
    private int term;

    private int lastTermLed = -1;

    WatchedMember(QuorumWorld world, QuorumNode node) {
        this.world = world;
        this.node = node;
        this.rules = world.rules();
    }

    RaftStorage newStorage() {
        if (world.isRefounded()) {
            return new QuorumLog(node.disk());
        }
        return new Storage(world.interference().storage(new QuorumLog(node.disk())));
    }

    Consensus newEngine(Consensus.Setup setup) {
        if (world.isRefounded()) {
            return new MicroRaftConsensus(setup);
        }
        Consensus consensus = world.interference()
                .engine(new MicroRaftConsensus(new Consensus.Setup(
                        setup.context(),
                        setup.self(),
                        setup.first(),
                        setup.stored(),
                        setup.storage(),
                        world.interference().machine(new Machine(setup.machine())),
                        new Sender(setup.self(), setup.listener()))));
        engine = new Engine(setup, consensus);
        reportDurable();
        return consensus;
    }

    /** What a member has acknowledged before its disk was restored counts like that on a lost disk. */
    private void reportDurable() {
        if (engine != null && !node.isRestored()) {
            rules.onDurable(engine.setup().self(), log);
        }
    }

    Consensus consensus() {
        return Objects.requireNonNull(engine).consensus();
    }

    Member self() {
        return Objects.requireNonNull(engine).setup().self();
    }

    LogPrefix log() {
        return log;
    }

    int term() {
        return term;
    }

    /** Whether it has won the election of its present term. */
    boolean isElected() {
        return lastTermLed == term;
    }

    /** Called after each event. */
    void review() {
        if (engine == null) {
            return;
        }
        Consensus.Setup setup = engine.setup();
        long commitIndex = Math.min(consensus().commitIndex(), log.index());
        if (commitIndex > rules.committed().index()) {
            rules.onCommitted(
                    log.upTo(commitIndex),
                    term,
                    log.voters().orElse(setup.first().voters()));
        }
    }

    private final class Storage implements RaftStorage {
        private final RaftStorage real;
        private long snapshotIndex;

        Storage(RaftStorage real) {
            this.real = real;
        }

        @Override
        public RaftStorage.Stored open() throws IOException {
            RaftStorage.Stored stored = real.open();
            log = stored.snapshot() == null ? LogPrefix.EMPTY : after(LogPrefix.EMPTY, stored.snapshot());
            stored.entries().forEach(entry -> log = after(log, entry));
            term = stored.vote().term();
            return stored;
        }

        @Override
        public void write(List<? extends StorageChange> changes) throws IOException {
            // The rules learn of the entries first: a write that fails may still reach the disk.
            LogPrefix next = log;
            for (StorageChange change : changes) {
                next = after(next, change);
            }
            real.write(changes);
            log = next;
            changes.forEach(change -> term = change instanceof StorageChange.Vote vote ? vote.term() : term);
            reportDurable();
        }

        @Override
        public Optional<String> replace(List<? extends StorageChange> changes) throws IOException {
            Optional<String> kept = real.replace(changes);
            node.onLogSetAside();
            engine = null;
            log = LogPrefix.EMPTY;
            snapshotIndex = 0;
            term = 0;
            return kept;
        }

        private LogPrefix after(LogPrefix before, StorageChange change) {
            snapshotIndex = change instanceof StorageChange.Snapshot snapshot ? snapshot.index() : snapshotIndex;
            return rules.change(before, snapshotIndex, change);
        }

        @Override
        public void close() throws IOException {
            real.close();
        }
    }

    private final class Sender implements Consensus.Listener {
        private final Member self;
        private final Consensus.Listener real;

        Sender(Member self, Consensus.Listener real) {
            this.self = self;
            this.real = real;
        }

        @Override
        public void send(Member to, byte[] bytes) {
            RaftMessage message = EngineBytes.decode(self, bytes);
            if (message instanceof AppendEntriesRequest) {
                onLeads(message.getTerm());
            } else if (message instanceof VoteRequest) {
                onVote(message.getTerm(), self);
            } else if (message instanceof VoteResponse response && response.isGranted()) {
                onVote(message.getTerm(), to);
            }
            RaftMessage sent = world.interference().onSend(node, world.node(to.id()), message);
            if (sent != null) {
                real.send(to, sent == message ? bytes : EngineBytes.encode(sent));
            }
        }

        private void onVote(int inTerm, Member candidate) {
            rules.onVote(self, inTerm, candidate);
            if (!candidate.equals(self)) {
                node.onVoted();
            }
        }

        private void onLeads(int inTerm) {
            if (inTerm != lastTermLed) {
                lastTermLed = inTerm;
                node.note("leads in term " + inTerm + " after " + log);
                rules.onLeads(self, inTerm, log);
            }
        }

        @Override
        public void onChange() {
            if (consensus().isLeader()) {
                onLeads(consensus().term()); // a sole member sends nothing
            }
            real.onChange();
        }

        @Override
        public void onRemoved() {
            real.onRemoved();
        }
    }

    private final class Machine implements Consensus.StateMachine {
        private final Consensus.StateMachine real;
        private OptionalLong lastIndex = OptionalLong.of(0);

        Machine(Consensus.StateMachine real) {
            this.real = real;
        }

        @Override
        public void apply(long index, byte[] command) {
            rules.onApplied(lastIndex, index, command);
            lastIndex = OptionalLong.of(index);
            real.apply(index, command);
        }

        @Override
        public List<byte[]> snapshot() {
            return real.snapshot();
        }

        @Override
        public void restore(List<byte[]> chunks) {
            lastIndex = OptionalLong.empty();
            real.restore(chunks);
        }
    }
}
