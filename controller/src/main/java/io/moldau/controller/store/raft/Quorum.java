package io.moldau.controller.store.raft;

import io.moldau.config.HostPort;
import io.moldau.controller.store.MetadataStore;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.quorum.QuorumMessage;
import io.moldau.protocol.runtime.Lifetime;
import io.moldau.protocol.wire.InvalidFrameException;
import io.moldau.protocol.wire.Uuid;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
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
    private final ForeignQuorums strangers;
    private final Marks marks;
    private final Formation formation;
    private final StoreState state;
    private final LocalMember local;
    private final RaftMetadataStore store;
    private final Observer observer;
    private final VoterChanges admin;
    private final Diagnosis diagnosis;
    private final Refounding refounding;
    private final Isolation isolation;
    private final Optional<LeaderSilence> silence;
    private @Nullable KnownLeader leader;
    /** Set while this broker leads. */
    private @Nullable QuorumLeader leading;

    /** Whether the configured voters are to answer, so that it shows if a caller is one of them under another name. */
    private boolean asksVoters;

    private volatile QuorumView view = QuorumView.NONE;
    private volatile boolean cutOff;
    private Runnable onCutOff = () -> {};

    /**
     * @param engines starts an engine, whenever this broker begins to hold the log
     * @param hangTimeoutMs the silence after which a broker counts as hung; 0 for none
     */
    public Quorum(QuorumContext context, Function<Consensus.Setup, Consensus> engines, int hangTimeoutMs) {
        this.silence = hangTimeoutMs > 0 ? Optional.of(new LeaderSilence(context, hangTimeoutMs)) : Optional.empty();
        this.context = context;
        this.peers = new Peers(context);
        this.strangers = new ForeignQuorums(context);
        this.marks = new Marks(context, peers);
        this.formation = new Formation(context, peers);
        this.state = new StoreState(context.chunkBytes(), context.snapshotEntries(), this::onApplied);
        this.local = new LocalMember(context, engines, state, events);
        this.store = new RaftMetadataStore(context, state, this::sendToLeader);
        this.observer = new Observer(state, this::sendToLeader);
        this.isolation = new Isolation(context);
        this.diagnosis = new Diagnosis(context, peers, strangers, local, isolation);
        this.admin = new VoterChanges(context, this::sendToLeader, diagnosis);
        this.refounding = new Refounding(context, peers, local, admin);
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

    /** Whether clients are to ask other brokers, because the cluster may go on without this one; any thread may ask. */
    public boolean isCutOff() {
        return cutOff;
    }

    /** Runs a task on the store's loop whenever {@link #isCutOff} becomes true. */
    public void listenToCutOff(Runnable task) {
        onCutOff = task;
    }

    /** Why no leader answers this broker, and what helps. */
    public String whyNoLeader() {
        return local.isStarted() && local.membership().isBlank() ? formation.whyNone() : diagnosis.whyNoLeader();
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
        Member from = envelope.from();
        Membership own = local.membership();
        boolean hasQuorum = !envelope.quorumId().equals(Uuid.ZERO);
        if (hasQuorum && !own.isBlank() && !envelope.quorumId().equals(own.quorumId())) {
            return onOtherQuorum(envelope);
        } else if (envelope.message() instanceof QuorumMessage.KnownMarks known) {
            onMarks(known);
        } else if (envelope.message() instanceof QuorumMessage.Announce announce) {
            if (!hasQuorum || !own.isBlank() || mayJoin(envelope, announce)) {
                onAnnounce(from, announce);
            }
        } else if (hasQuorum && !own.isBlank() && !peers.isElsewhere(from)) {
            peers.onAlive(from.address());
            dispatch(from, envelope.message());
        }
        return ErrorCode.NONE;
    }

    private boolean mayJoin(Envelope envelope, QuorumMessage.Announce announce) {
        return Members.of(announce.first()).voters().contains(local.self())
                || strangers.isConfigured(envelope.from(), envelope.quorumId(), true);
    }

    /** Of two quorums of one cluster only the later recovered one remains. */
    private ErrorCode onOtherQuorum(Envelope envelope) {
        Uuid own = local.membership().quorumId();
        Uuid other = envelope.quorumId();
        String clusterId = context.clusterId().get();
        if (envelope.message() instanceof QuorumMessage.Announce announce) {
            if (QuorumLineage.isLater(own, other)) {
                announceTo(envelope.from().address(), false);
            } else if (QuorumLineage.isLater(other, own)
                    && (clusterId == null || QuorumLineage.isOfCluster(other, clusterId))) {
                if (strangers.isConfigured(envelope.from(), other, false)) {
                    giveWay(announce);
                    return ErrorCode.NONE;
                }
                asksVoters = true;
            }
        }
        return ErrorCode.INCONSISTENT_CLUSTER_ID;
    }

    private void giveWay(QuorumMessage.Announce recovered) {
        leading = null;
        leader = null;
        peers.clear();
        local.giveWay(Members.of(recovered.first()), Members.of(recovered.members()));
        store.onReplaced();
    }

    private List<HostPort> otherConfiguredVoters() {
        TreeMap<Integer, HostPort> others = new TreeMap<>(context.voters());
        others.remove(context.brokerId());
        return List.copyOf(others.values());
    }

    private void onMarks(QuorumMessage.KnownMarks known) {
        known.marks().forEach(mark -> marks.raise(mark.directoryId(), new Mark(mark.term(), mark.index())));
        if (local.mark().isBelow(marks.of(local.membership().directoryId()))) {
            leading = null;
            leader = null;
            local.onRestored();
        }
    }

    private boolean isRunning() {
        return local.isStarted() && !lifetime.hasEnded();
    }

    private void dispatch(Member from, QuorumMessage message) {
        if (message instanceof QuorumMessage.Engine carried) {
            toEngine(from, carried);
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

    private void toEngine(Member from, QuorumMessage.Engine carried) {
        if (!carried.directoryId().equals(local.membership().directoryId())) {
            return;
        } else if (marks.admits(from, local.membership().members().voters())) {
            local.engine().ifPresent(engine -> engine.receive(from, carried.bytes()));
        } else if (!marks.hasHeard(from)) {
            announceTo(from.address(), true);
        }
    }

    private void onAnnounce(Member from, QuorumMessage.Announce announce) {
        if (from.address().equals(context.address())) {
            return;
        } else if (peers.isElsewhere(from)) {
            if (announce.wantsReply()) {
                announceTo(from.address(), false); // its preface shows the clone that it is behind
            }
            return;
        }
        peers.onAlive(from.address());
        peers.onAnnounce(from, announce);
        strangers.onPeer(from);
        marks.onAnnounce(from);
        local.learn(Members.of(announce.first()), Members.of(announce.members()));
        if (announce.wantsReply()) {
            announceTo(from.address(), false);
        }
        refresh();
        KnownLeader heard = leader;
        if (heard != null && heard.address().equals(from.address())) {
            silence.ifPresent(timer -> timer.restart(() -> onSilent(heard)));
        }
    }

    private void onSilent(KnownLeader heard) {
        if (isRunning() && heard.equals(leader)) {
            LOG.info("broker {}, which leads the quorum, is silent", heard.id());
            events.tellEngine(heard.address(), Consensus::onDead);
        }
    }

    private void announceTo(HostPort address, boolean wantsReply) {
        if (!isRunning() || address.equals(context.address())) {
            return;
        }
        marks.raise(local.membership().directoryId(), local.mark());
        if (leading != null) {
            leading.raise(marks);
        }
        context.network()
                .send(address, enclose(marks.of(local.membership().members())), enclose(announcement(wantsReply)));
    }

    private byte[] enclose(QuorumMessage message) {
        return new Envelope(local.membership().quorumId(), local.self(), message).encode();
    }

    private QuorumMessage.Announce announcement(boolean wantsReply) {
        Membership own = local.membership();
        int heardTerm = leader == null ? 0 : leader.term();
        return new QuorumMessage.Announce(
                own.first().data(),
                own.members().data(),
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
        // A recovered quorum calls the members of the former one, which may have a leader of their own.
        if (leader == null
                || asksVoters
                || QuorumLineage.isRecovered(local.membership().quorumId())) {
            addresses.addAll(otherConfiguredVoters());
        }
        if (leading != null) {
            peers.all().forEach(peer -> addresses.add(peer.member().address()));
            state.sessions().forEach(session -> addresses.add(session.owner().address()));
        }
        // Those that hold the log announce themselves to each other anyway.
        boolean wantsReply = leader == null || asksVoters || local.engine().isEmpty();
        asksVoters = false;
        addresses.forEach(address -> announceTo(address, wantsReply));
    }

    /** Draws the conclusions from what is known of the peers. */
    private void refresh() {
        peers.onAnnounce(local.self(), announcement(false));
        marks.onAnnounce(local.self());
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
        Attendance attendance = Attendance.of(voters, peers);
        int offline = attendance.offline();
        int stopped = offline - attendance.silent().size();
        String role = voters.contains(local.self()) ? "follower" : "observer";
        view = leader == null
                ? new QuorumView(
                        QuorumView.NONE.role(), -1, view.term(), state.index(), voters.size(), offline, stopped)
                : new QuorumView(
                        leading == null ? role : "leader",
                        leader.id(),
                        leader.term(),
                        state.index(),
                        voters.size(),
                        offline,
                        stopped);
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
        checkCutOff();
        marks.tick(local.membership().members());
        refounding.tick();
        diagnosis.tick();
        announce();
        if (leading != null) {
            leading.tick();
        } else if (local.engine().isEmpty()) {
            observer.tick();
        }
        store.tick();
    }

    private void checkCutOff() {
        boolean before = cutOff;
        isolation.tick(evidence(), store.unansweredMs());
        cutOff = isolation.sendsClientsAway();
        if (cutOff && !before) {
            onCutOff.run();
        }
    }

    private Isolation.Evidence evidence() {
        if (peers.leaderIsOutOfReach()) {
            return Isolation.Evidence.PROOF;
        }
        // A leader that calls and does not answer cannot hear this broker, or the disk of one of the two hangs.
        boolean mayGoOn = leader == null
                ? Attendance.of(local.membership().members().voters(), peers).maySilentOnesLead()
                : leading == null;
        return mayGoOn ? Isolation.Evidence.DOUBT : Isolation.Evidence.NONE;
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
            context.loop().execute(() -> {
                if (isRunning()) {
                    dispatch(local.self(), message);
                }
            });
        } else if (isRunning()) {
            context.network().send(address, enclose(message));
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
        public void onRejected(HostPort address) {
            strangers.onRejected(address);
        }

        @Override
        public void onConnected(HostPort address) {
            strangers.onConnected(address);
            if (isRunning()) {
                peers.onAlive(address);
                announceTo(address, true);
                tellEngine(address, Consensus::onReachable);
                if (leader != null && leader.address().equals(address)) {
                    resend();
                }
            }
        }

        @Override
        public void onRefused(HostPort address) {
            strangers.onRefused(address);
            if (isRunning()) {
                if (leading != null) {
                    leading.raise(marks);
                }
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
