package io.moldau.controller.store.raft;

import io.moldau.controller.store.OpResult;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.StoreError;
import io.moldau.controller.store.StoreOp;
import io.moldau.protocol.message.quorum.QuorumMessage;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The requests of one session, which take effect in the order of their calls. On the store's loop.
 *
 * <p>Consecutive transactions travel as one command. One command is in flight at a time, and is repeated until the
 * local state shows it. Reads are answered from the local state, once it has reached an index that the leader confirmed
 * after their call (Ongaro's dissertation, section 6.4). One confirmation serves all reads that wait, and the session's
 * own commit is a confirmation too.
 */
final class SessionRequests {
    /** ZooKeeper's limit for a transaction, so that a tree can move there; also bounds a command. */
    static final int MAX_BYTES = 1024 * 1024;
    /** No further transaction joins a command with this many operations. */
    static final int MAX_OPS = 4_000;

    /** A call of the store. */
    sealed interface Request {
        Consumer<StoreError> fail();
    }

    record Read(Runnable answer, Consumer<StoreError> fail) implements Request {}

    record Write(List<StoreOp> ops, long bytes, Consumer<Outcome<List<OpResult>>> done, Consumer<StoreError> fail)
            implements Request {}

    /** A message to the leader, whose answer confirms the requests with numbers below {@code covers}. */
    private static final class InFlight {
        private final QuorumMessage message;
        private final long covers;
        private int ticks;

        InFlight(QuorumMessage message, long covers) {
            this.message = message;
            this.covers = covers;
        }
    }

    private final long id;
    private final StoreState state;
    private final Consumer<QuorumMessage> toLeader;
    private final Queue<Request> queue = new ArrayDeque<>();
    /** The transactions of {@link #commit}, unless their callers were told that the outcome is unknown. */
    private final Queue<Write> committing = new ArrayDeque<>();

    private @Nullable InFlight commit;
    private @Nullable InFlight heartbeat;
    /** The answer to {@link #heartbeat}, which the local state has yet to reach. */
    private long readIndex = Long.MAX_VALUE;

    private long sequence;
    private long round;
    /** The number of the next request. */
    private long calls;
    /** Reads with a lower number may be answered from a state at {@link #confirmedIndex} or later. */
    private long confirmed;

    private long confirmedIndex;
    private int silentTicks;

    SessionRequests(long id, StoreState state, Consumer<QuorumMessage> toLeader) {
        this.id = id;
        this.state = state;
        this.toLeader = toLeader;
    }

    /** The ticks since the last confirmation. */
    int silentTicks() {
        return silentTicks;
    }

    /** Whether a commit may still take effect. */
    boolean isCommitting() {
        return commit != null;
    }

    void add(Request request) {
        queue.add(request);
        calls++;
    }

    void onReadIndex(QuorumMessage.ReadIndex answer) {
        if (heartbeat != null
                && heartbeat.message.equals(new QuorumMessage.Heartbeat(answer.sessionId(), answer.round()))) {
            readIndex = Math.min(readIndex, answer.index());
        }
    }

    /** Completes the requests that the local state can answer, and sends what the next ones need. */
    void advance(StoreState.Session applied) {
        if (heartbeat != null && state.index() >= readIndex) {
            confirm(heartbeat);
            heartbeat = null;
        }
        if (commit != null && applied.sequence() == sequence) {
            confirm(commit);
            commit = null;
            for (int i = 0; !committing.isEmpty(); i++) {
                committing.remove().done().accept(applied.outcomes().get(i));
            }
        }
        if (commit != null || state.index() < confirmedIndex) {
            return;
        }
        while (calls - queue.size() < confirmed && queue.peek() instanceof Read read) {
            queue.remove();
            read.answer().run();
        }
        if (queue.peek() instanceof Write) {
            sendCommit();
        } else if (!queue.isEmpty() && heartbeat == null) {
            sendHeartbeat();
        }
    }

    private void confirm(InFlight answered) {
        confirmed = Math.max(confirmed, answered.covers);
        confirmedIndex = Math.max(confirmedIndex, state.index());
        silentTicks = 0;
    }

    private void sendCommit() {
        long bytes = 0;
        int ops = 0;
        while (queue.peek() instanceof Write write && bytes + write.bytes() <= MAX_BYTES && ops < MAX_OPS) {
            queue.remove();
            committing.add(write);
            bytes += write.bytes();
            ops += write.ops().size();
        }
        commit = send(new QuorumMessage.Propose(Commands.commit(
                id, ++sequence, committing.stream().map(Write::ops).toList())));
    }

    private void sendHeartbeat() {
        readIndex = Long.MAX_VALUE;
        heartbeat = send(new QuorumMessage.Heartbeat(id, ++round));
    }

    private InFlight send(QuorumMessage message) {
        toLeader.accept(message);
        return new InFlight(message, calls);
    }

    /** Renews the lease. Repeats a commit on every second tick only, because it may be large. */
    void tick() {
        silentTicks++;
        if (heartbeat == null) {
            sendHeartbeat();
        } else {
            toLeader.accept(heartbeat.message);
        }
        if (commit != null && ++commit.ticks % 2 == 0) {
            toLeader.accept(commit.message);
        }
    }

    void resend() {
        if (commit != null) {
            toLeader.accept(commit.message);
        }
        if (heartbeat != null) {
            toLeader.accept(heartbeat.message);
        }
    }

    /** Fails all requests: those in flight with an unknown outcome, the others with {@code error}. */
    void fail(StoreError error) {
        while (!committing.isEmpty()) {
            committing.remove().fail().accept(StoreError.CONNECTION_LOSS);
        }
        while (!queue.isEmpty()) {
            queue.remove().fail().accept(error);
        }
    }

    /** Forgets all requests without an answer. */
    void discard() {
        committing.clear();
        queue.clear();
    }
}
