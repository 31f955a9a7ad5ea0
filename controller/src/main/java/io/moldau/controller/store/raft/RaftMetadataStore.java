package io.moldau.controller.store.raft;

import io.moldau.controller.store.MetadataStore;
import io.moldau.controller.store.OpResult;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.SessionEvent;
import io.moldau.controller.store.StoreError;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StoredNode;
import io.moldau.protocol.message.quorum.Command;
import io.moldau.protocol.message.quorum.QuorumMessage;
import io.moldau.protocol.wire.Uuid;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The store on the quorum: keeps a session, and answers from this broker's copy of the state.
 *
 * <p>A change of the leader only delays requests. The times are those of ZooKeeper's clients: the session is suspended
 * after two thirds of its timeout without an answer, and abandoned one timeout later.
 */
final class RaftMetadataStore implements MetadataStore {
    private static final Logger LOG = LoggerFactory.getLogger(RaftMetadataStore.class);
    /** Far above any name that a broker stores, and within the limit of an encoded string. */
    static final int MAX_PATH_LENGTH = 10_000;

    private final QuorumContext context;
    private final StoreState state;
    private final Consumer<QuorumMessage> toLeader;
    private Consumer<SessionEvent> listener = event -> {};
    /** Set while this broker waits for a session. */
    private Command.@Nullable Open opening;

    private @Nullable SessionRequests requests;
    private volatile long sessionId;
    private long unansweredMs;
    private boolean suspended;
    private boolean advancing;
    private boolean closed;

    RaftMetadataStore(QuorumContext context, StoreState state, Consumer<QuorumMessage> toLeader) {
        this.context = context;
        this.state = state;
        this.toLeader = toLeader;
    }

    @Override
    public void start(Consumer<SessionEvent> events) {
        listener = events;
        open();
    }

    private void open() {
        // A session outlasts a change of the directory id.
        Member owner = new Member(context.brokerId(), Uuid.ZERO, context.address());
        opening = new Command.Open(owner.data(), context.random().nextLong(), context.sessionTimeoutMs());
        resend();
    }

    @Override
    public long sessionId() {
        return sessionId;
    }

    @Override
    public void read(String path, Runnable watch, Consumer<Outcome<Optional<StoredNode>>> done) {
        Runnable answer = () -> {
            state.watches().watchData(path, watch);
            done.accept(Outcome.done(state.tree().read(path)));
        };
        submit(new SessionRequests.Read(answer, error -> done.accept(Outcome.refused(error, "read " + path))));
    }

    @Override
    public void readAll(List<String> paths, Consumer<Outcome<Map<String, StoredNode>>> done) {
        Runnable answer = () -> {
            Map<String, StoredNode> found = new HashMap<>();
            paths.forEach(path -> state.tree().read(path).ifPresent(node -> found.put(path, node)));
            done.accept(Outcome.done(found));
        };
        submit(new SessionRequests.Read(
                answer, error -> done.accept(Outcome.refused(error, "read " + paths.size() + " nodes"))));
    }

    @Override
    public void children(String path, Runnable watch, Consumer<Outcome<List<String>>> done) {
        Runnable answer = () -> {
            Outcome<List<String>> names = state.tree().children(path);
            if (names.isDone()) {
                state.watches().watchChildren(path, watch);
            }
            done.accept(names);
        };
        submit(new SessionRequests.Read(answer, error -> done.accept(Outcome.refused(error, "list " + path))));
    }

    @Override
    public boolean readsLocally() {
        return true;
    }

    @Override
    public void commit(List<StoreOp> ops, Consumer<Outcome<List<OpResult>>> done) {
        long bytes = ops.stream().mapToLong(StoreOp::sizeBytes).sum();
        Consumer<StoreError> fail = error ->
                done.accept(Outcome.refused(error, "commit " + ops.get(0).path()));
        if (bytes > SessionRequests.MAX_BYTES
                || ops.stream().anyMatch(op -> op.path().length() > MAX_PATH_LENGTH)) {
            submit(new SessionRequests.Read(
                    () -> done.accept(
                            Outcome.refused(StoreError.FAILED, "the transaction or one of its paths is too long")),
                    fail));
        } else {
            submit(new SessionRequests.Write(List.copyOf(ops), bytes, done, fail));
        }
    }

    private void submit(SessionRequests.Request request) {
        context.loop().assertOnLoop();
        if (requests == null || suspended) {
            StoreError error = closed ? StoreError.FAILED : StoreError.CONNECTION_LOSS;
            context.loop().execute(() -> request.fail().accept(error));
        } else {
            requests.add(request);
            advanceSoon();
        }
    }

    void onReadIndex(QuorumMessage.ReadIndex answer) {
        if (requests != null) {
            requests.onReadIndex(answer);
            advanceSoon();
        }
    }

    /** In a task of its own, so that calls are batched, and the state does not change while callbacks run. */
    void advanceSoon() {
        if (!advancing) {
            advancing = true;
            context.loop().execute(() -> {
                advancing = false;
                advance();
            });
        }
    }

    private void advance() {
        if (opening != null) {
            state.openedBy(opening).ifPresent(this::establish);
        }
        SessionRequests current = requests;
        if (current == null || state.index() < sessionId) {
            return;
        }
        StoreState.Session applied = state.session(sessionId);
        if (applied == null) {
            lose(current, "the leader has ended it");
            return;
        }
        if (suspended) {
            current.advance(applied);
            // Only after the commit in flight: its caller reads in order to learn the outcome.
            if (current.silentTicks() > 0 || current.isCommitting()) {
                return;
            }
            suspended = false;
            LOG.info("the quorum answers again");
            listener.accept(new SessionEvent.Resumed(sessionId));
        }
        state.watches().runDue();
        current.advance(applied);
    }

    private void establish(StoreState.Session session) {
        opening = null;
        suspended = false;
        sessionId = session.id();
        requests = new SessionRequests(sessionId, state, toLeader);
        LOG.info("session {} with the quorum begins", sessionId);
        listener.accept(new SessionEvent.Established(sessionId));
    }

    /** The state starts again with the log of another quorum, in which the session's id means something else. */
    void onReplaced() {
        if (requests != null) {
            lose(requests, "a recovered quorum has taken the place of that one");
        }
    }

    private void lose(SessionRequests ended, String reason) {
        LOG.warn("session {} with the quorum is lost: {}", sessionId, reason);
        requests = null;
        state.watches().clear();
        open();
        ended.fail(StoreError.SESSION_EXPIRED);
        listener.accept(new SessionEvent.Lost());
    }

    /** Since a leader has last confirmed a session of this broker. */
    long unansweredMs() {
        return unansweredMs;
    }

    void tick() {
        SessionRequests current = requests;
        boolean waits = current == null ? opening != null : current.silentTicks() > 0;
        unansweredMs = waits ? unansweredMs + context.tickMs() : 0;
        if (current == null) {
            resend();
            return;
        }
        current.tick();
        long silentMs = (long) current.silentTicks() * context.tickMs();
        long suspendMs = context.sessionTimeoutMs() * 2L / 3;
        if (silentMs > suspendMs + context.sessionTimeoutMs()) {
            lose(current, "no leader answers");
        } else if (silentMs > suspendMs && !suspended) {
            LOG.warn("no leader of the quorum has answered for {} ms", silentMs);
            suspended = true;
            current.fail(StoreError.CONNECTION_LOSS);
            listener.accept(new SessionEvent.Suspended());
        }
    }

    /** Repeats what is unanswered: the leader, or the connection to it, is new. */
    void resend() {
        if (opening != null) {
            toLeader.accept(new QuorumMessage.Propose(opening));
        } else if (requests != null) {
            requests.resend();
        }
    }

    @Override
    public void close() {
        if (requests != null) {
            requests.discard();
            toLeader.accept(new QuorumMessage.Propose(new Command.Close(sessionId)));
        }
        closed = true;
        opening = null;
        requests = null;
        state.watches().clear();
    }
}
