package io.moldau.controller.store.raft;

import io.moldau.config.HostPort;
import io.moldau.controller.store.MetadataStore;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.runtime.Lifetime;
import io.moldau.protocol.wire.InvalidFrameException;
import io.moldau.protocol.wire.Uuid;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One broker's part in the quorum, as a voter or an observer: finds the leader, routes messages, and offers the store.
 * Lives on the store's loop, where all methods but {@link #view} and {@link #isCutOff} are called.
 */
public final class Quorum {
    private static final Logger LOG = LoggerFactory.getLogger(Quorum.class);

    private record KnownLeader(int id, HostPort address, int term) {}

    private final QuorumContext context;
    private final Lifetime lifetime = new Lifetime();
    private final Events events = new Events();
    private final Peers peers;
    private final Formation formation;
    private final StoreState state;
    private final LocalMember local;
    private final RaftMetadataStore store;
    private final Observer observer;
    private final VoterChanges admin;
    private @Nullable KnownLeader leader;
    /** Set while this broker leads. */
    private @Nullable QuorumLeader leading;

    private volatile QuorumView view = QuorumView.NONE;
    private volatile boolean cutOff;

    /** @param engines starts an engine, whenever this broker begins to hold the log */
    public Quorum(QuorumContext context, Function<Consensus.Setup, Consensus> engines) {
        this.context = context;
        this.peers = new Peers(context);
        this.formation = new Formation(context, peers);
        this.state = new StoreState(context, this::onApplied);
        this.local = new LocalMember(context, engines, state, events);
        this.store = new RaftMetadataStore(context, state, this::sendToLeader);
        this.observer = new Observer(state, this::sendToLeader);
        this.admin = new VoterChanges(context, this::sendToLeader);
    }

    /** Reads the storage and looks for the others, whose messages must reach {@link #receive} from now on. */
    public void start() {
        context.network().start(events);
        local.start();
        tick();
    }

    public MetadataStore store() {
        return store;
    }

    public QuorumAdmin admin() {
        return admin;
    }

    /** At most one tick old; any thread may ask. */
    public QuorumView view() {
        return view;
    }

    /** Whether the quorum has a leader that this broker has not heard for a whole session; any thread may ask. */
    public boolean isCutOff() {
        return cutOff;
    }

    /** Stops taking part. The session ends when the leader finds this broker's address closed. */
    public void close() {
        close(() -> {});
    }

    /** The same; {@code done} runs when the storage is closed. */
    public void close(Runnable done) {
        lifetime.end();
        leading = null;
        context.network().close();
        local.close(done);
    }

    /**
     * Handles a message that another broker has passed to its {@link QuorumNetwork}.
     *
     * @return the reason if the message is malformed or belongs to another quorum
     */
    public ErrorCode receive(byte[] bytes) {
        if (!isRunning()) {
            return ErrorCode.NONE;
        }
        Envelope envelope;
        try {
            envelope = Envelope.decode(bytes, state);
        } catch (InvalidFrameException e) {
            return ErrorCode.INVALID_REQUEST;
        }
        boolean bothFormed =
                !local.membership().isBlank() && !envelope.quorumId().equals(Uuid.ZERO);
        if (bothFormed && !envelope.quorumId().equals(local.membership().quorumId())) {
            return ErrorCode.INCONSISTENT_CLUSTER_ID;
        }
        peers.onAlive(envelope.from().address());
        if (envelope.message() instanceof QuorumMessage.Announce announce) {
            onAnnounce(envelope.from(), announce);
        } else if (bothFormed) {
            dispatch(envelope.from(), envelope.message());
        }
        return ErrorCode.NONE;
    }

    private boolean isRunning() {
        return local.isStarted() && !lifetime.hasEnded();
    }

    private void dispatch(Member from, QuorumMessage message) {
        if (message instanceof QuorumMessage.Engine carried) {
            if (carried.directoryId().equals(local.membership().directoryId())) {
                local.engine().ifPresent(engine -> engine.receive(from, carried.bytes()));
            }
        } else if (message instanceof QuorumMessage.ReadIndex answer) {
            store.onReadIndex(answer);
        } else if (message instanceof QuorumMessage.Description description) {
            admin.onDescription(description);
        } else if (leading != null) {
            leading.handle(from, message);
        } else if (local.engine().isEmpty()) {
            observer.handle(message);
        }
    }

    private void onAnnounce(Member from, QuorumMessage.Announce announce) {
        if (from.address().equals(context.address())) {
            return;
        }
        peers.onAnnounce(from, announce);
        local.learn(announce.first(), announce.members());
        if (announce.wantsReply()) {
            send(from.address(), announcement(false));
        }
        refresh();
    }

    private QuorumMessage.Announce announcement(boolean wantsReply) {
        Membership own = local.membership();
        int heardTerm = leader == null ? 0 : leader.term();
        return new QuorumMessage.Announce(
                own.first(),
                own.members(),
                leading == null ? heardTerm : leading.term(),
                leading != null,
                wantsReply,
                formation.configuredVoters());
    }

    /**
     * Also keeps a connection to every voter open, so that an election needs no handshake and a death shows at once.
     */
    private void announce() {
        Set<HostPort> addresses = new LinkedHashSet<>();
        local.membership()
                .members()
                .all()
                .forEach(member -> addresses.add(peers.current(member).address()));
        if (leader == null) {
            new TreeMap<>(context.voters()).forEach((id, address) -> {
                if (id != context.brokerId()) {
                    addresses.add(address);
                }
            });
        }
        if (leading != null) {
            peers.all().forEach(peer -> addresses.add(peer.member().address()));
            state.sessions()
                    .forEach(session -> addresses.add(session.opened().owner().address()));
        }
        addresses.remove(context.address());
        // Those that hold the log announce themselves to each other anyway.
        QuorumMessage announcement =
                announcement(leader == null || local.engine().isEmpty());
        addresses.forEach(address -> send(address, announcement));
    }

    /** Draws the conclusions from what is known of the peers. */
    private void refresh() {
        peers.onAnnounce(local.self(), announcement(false));
        if (local.membership().isBlank()) {
            formation.firstVoters().ifPresent(first -> local.learn(first, first));
            return;
        }
        KnownLeader before = leader;
        leader = peers.leader()
                .map(peer -> new KnownLeader(
                        peer.member().id(),
                        peer.member().address(),
                        peer.announced().term()))
                .orElse(null);
        if (leader != null && !leader.equals(before)) {
            LOG.info("broker {} leads the quorum in term {}", leader.id(), leader.term());
            resend();
        }
        publishView();
    }

    private void publishView() {
        List<Member> voters = local.membership().members().voters();
        int refusing = (int) voters.stream()
                .filter(voter -> peers.refuses(peers.current(voter).address()))
                .count();
        String role = voters.contains(local.self()) ? "follower" : "observer";
        view = leader == null
                ? new QuorumView(QuorumView.NONE.role(), -1, view.term(), state.index(), voters.size(), refusing)
                : new QuorumView(
                        leading == null ? role : "leader",
                        leader.id(),
                        leader.term(),
                        state.index(),
                        voters.size(),
                        refusing);
    }

    private void resend() {
        store.resend();
        if (local.engine().isEmpty()) {
            observer.fetch();
        }
    }

    private void tick() {
        context.loop().schedule(context.tickMs(), lifetime.bind(this::tick));
        if (!isRunning()) {
            return;
        }
        peers.forgetSilent();
        refresh();
        cutOff = peers.checkCutOff();
        announce();
        if (leading != null) {
            leading.tick();
        } else if (local.engine().isEmpty()) {
            observer.tick();
        }
        store.tick();
    }

    private void onApplied() {
        store.advanceSoon();
        if (leading != null) {
            context.loop().execute(leading::feedObservers);
        }
    }

    private void sendToLeader(QuorumMessage message) {
        if (leader != null) {
            send(leader.address(), message);
        }
    }

    private void send(HostPort address, QuorumMessage message) {
        if (address.equals(context.address())) {
            context.loop().execute(lifetime.bind(() -> dispatch(local.self(), message)));
        } else if (isRunning()) {
            context.network()
                    .send(address, new Envelope(local.membership().quorumId(), local.self(), message).encode());
        }
    }

    /** The events of the engine and of the network. */
    private final class Events implements Consensus.Listener, QuorumNetwork.Listener {
        @Override
        public void send(Member to, byte[] message) {
            Quorum.this.send(peers.current(to).address(), new QuorumMessage.Engine(to.directoryId(), message));
        }

        @Override
        public void onChange() {
            Consensus engine = local.engine().orElse(null);
            if (engine == null || !engine.isLeader()) {
                leading = null;
            } else if (leading == null || leading.term() != engine.term()) {
                leading = new QuorumLeader(context, engine, state, peers, Quorum.this::send);
                leading.endSessionsOfDeadBrokers();
            }
            if (engine == null) {
                observer.fetch();
            } else {
                local.learn(local.membership().first(), engine.members());
            }
            announce();
            refresh();
        }

        @Override
        public void onRemoved() {
            local.onRemoved();
        }

        @Override
        public void onConnected(HostPort address) {
            if (isRunning()) {
                peers.onAlive(address);
                Quorum.this.send(address, announcement(true));
                tellEngine(address, Consensus::onReachable);
                if (leader != null && leader.address().equals(address)) {
                    resend();
                }
            }
        }

        @Override
        public void onRefused(HostPort address) {
            if (isRunning()) {
                tellEngine(address, Consensus::onDead);
                peers.onRefused(address);
                if (leading != null) {
                    leading.endSessionsOfDeadBrokers();
                }
                refresh();
            }
        }

        private void tellEngine(HostPort address, BiConsumer<Consensus, Member> hint) {
            local.engine()
                    .ifPresent(engine -> local.membership().members().all().stream()
                            .filter(member -> peers.current(member).address().equals(address))
                            .forEach(member -> hint.accept(engine, member)));
        }
    }
}
