package io.moldau.controller.store.raft;

import io.moldau.config.HostPort;
import io.moldau.protocol.message.quorum.Applied;
import io.moldau.protocol.message.quorum.Command;
import io.moldau.protocol.message.quorum.QuorumMessage;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the leader does for all brokers during one term: appends their commands, confirms their reads, keeps the leases
 * of their sessions, and feeds the observers. Leases are not replicated: a new leader grants each session a whole
 * timeout. On the store's loop.
 */
final class QuorumLeader {
    private static final Logger LOG = LoggerFactory.getLogger(QuorumLeader.class);

    private final QuorumContext context;
    private final Consensus consensus;
    private final int term;
    /** The entries from here on have this term. */
    private final long firstCommitIndex;

    private final StoreState state;
    private final Peers peers;
    private final BiConsumer<HostPort, QuorumMessage> send;
    /** By session id. */
    private final Map<Long, Long> silentMs = new HashMap<>();
    /** The commands that the engine works on; commits without their transactions. */
    private final Set<Command> proposed = new HashSet<>();
    /** The index of each observer's state. */
    private final Map<Member, Long> observed = new HashMap<>();
    /** The observers that wait for the next command. */
    private final Set<Member> parked = new LinkedHashSet<>();

    QuorumLeader(
            QuorumContext context,
            Consensus consensus,
            StoreState state,
            Peers peers,
            BiConsumer<HostPort, QuorumMessage> send) {
        this.context = context;
        this.consensus = consensus;
        this.term = consensus.term();
        this.firstCommitIndex = consensus.commitIndex();
        this.state = state;
        this.peers = peers;
        this.send = send;
    }

    int term() {
        return term;
    }

    /** Records what the followers have acknowledged, which is more than they have announced. */
    void raise(Marks marks) {
        for (Member member : consensus.members().all()) {
            long index = consensus.matchIndex(member);
            if (member.id() != context.brokerId() && index >= firstCommitIndex) {
                marks.raise(member.directoryId(), new Mark(term, index));
            }
        }
    }

    void handle(Member from, QuorumMessage message) {
        if (message instanceof QuorumMessage.Propose propose) {
            propose(propose.command());
        } else if (message instanceof QuorumMessage.Heartbeat heartbeat) {
            onHeartbeat(from, heartbeat);
        } else if (message instanceof QuorumMessage.Fetch fetch) {
            observed.put(from, fetch.index());
            parked.add(from);
            feedObservers();
        } else if (message instanceof QuorumMessage.Describe describe) {
            consensus.read(() -> send.accept(
                    from.address(),
                    new QuorumMessage.Description(
                            describe.nonce(), consensus.members().data(), status().data())));
        } else if (message instanceof QuorumMessage.ChangeMembers change
                && change.membersIndex() == consensus.members().index()
                && !mayBeRemoved(change)
                && !consensus.members().voters().equals(List.of(Member.of(change.member())))) {
            consensus.change(Consensus.Change.valueOf(change.change()), Member.of(change.member()));
        }
    }

    /**
     * An observer that does not know the latest members may have missed its own removal, and must not return as it is.
     */
    private boolean mayBeRemoved(QuorumMessage.ChangeMembers change) {
        return Consensus.Change.valueOf(change.change()) == Consensus.Change.ADD_LEARNER
                && peers.find(Member.of(change.member()))
                        .filter(peer -> peer.announced().members().index() == change.membersIndex())
                        .isEmpty();
    }

    /** Drops repetitions: each would cost an fsync, so that a slow disk would cause ever more of them. */
    private void propose(Command command) {
        Command key = command instanceof Command.Commit commit
                ? new Command.Commit(commit.sessionId(), commit.sequence(), List.of())
                : command;
        if (proposed.add(key)) {
            consensus.propose(StoreState.entry(command, context.clock().wallMs()), () -> proposed.remove(key));
        }
    }

    private void onHeartbeat(Member from, QuorumMessage.Heartbeat heartbeat) {
        silentMs.remove(heartbeat.sessionId());
        endSessions(
                "its address has a newer session",
                session -> session.id() < heartbeat.sessionId()
                        && session.owner().address().equals(from.address()));
        consensus.read(() -> send.accept(
                from.address(), new QuorumMessage.ReadIndex(heartbeat.sessionId(), heartbeat.round(), state.index())));
    }

    void tick() {

        silentMs.keySet().removeIf(id -> state.session(id) == null);
        state.sessions().forEach(session -> silentMs.merge(session.id(), (long) context.tickMs(), Long::sum));
        endSessions(
                "its lease has expired",
                session -> silentMs.getOrDefault(session.id(), 0L)
                        > session.opened().timeoutMs());
        observed.keySet().removeIf(member -> peers.find(member).isEmpty());
        parked.retainAll(observed.keySet());
    }

    /** A wrong guess is safe: the owner's later commits fail, and it begins another session. */
    void endSessionsOfDeadBrokers() {
        endSessions(
                "it refuses connections",
                session -> peers.refuses(session.owner().address()));
    }

    private void endSessions(String reason, Predicate<StoreState.Session> isOver) {
        for (StoreState.Session session : state.sessions()) {
            if (isOver.test(session) && !proposed.contains(new Command.Close(session.id()))) {
                LOG.info("ends session {} of broker {}: {}", session.id(), session.owner(), reason);
                propose(new Command.Close(session.id()));
            }
        }
    }

    void feedObservers() {
        for (Member observer : List.copyOf(parked)) {
            long index = observed.getOrDefault(observer, 0L);
            if (index < state.index()) {
                parked.remove(observer);
                List<Applied> entries = state.since(index);
                send.accept(
                        observer.address(),
                        entries.isEmpty()
                                ? new QuorumMessage.Snapshot(state.index(), state.snapshot())
                                : new QuorumMessage.Entries(index, entries));
            }
        }
    }

    private QuorumStatus status() {
        Members members = consensus.members();
        Stream<Member> observers = Stream.concat(
                        members.learners().stream(), peers.all().map(Peers.Peer::member))
                .distinct()
                .filter(member -> !members.voters().contains(member));
        return new QuorumStatus(
                context.brokerId(),
                term,
                consensus.commitIndex(),
                progress(members.voters().stream()),
                progress(observers));
    }

    private List<QuorumStatus.Progress> progress(Stream<Member> members) {
        long nowMs = context.clock().monotonicMs();
        return members.sorted(Comparator.comparingInt(Member::id))
                .map(member -> new QuorumStatus.Progress(
                        peers.current(member),
                        matchIndex(member),
                        peers.find(member).map(peer -> nowMs - peer.heardMs()).orElse(-1L)))
                .toList();
    }

    private long matchIndex(Member member) {
        if (consensus.members().all().contains(member)) {
            return consensus.matchIndex(member);
        }
        // Observers do not get the engine's own entries, and do not lag by them.
        long index = observed.getOrDefault(member, 0L);
        return index == state.index() ? consensus.commitIndex() : index;
    }
}
