package io.moldau.controller.store.raft.microraft;

import io.microraft.RaftRole;
import io.microraft.impl.RaftNodeImpl;
import io.microraft.model.message.PreVoteRequest;
import io.microraft.model.message.PreVoteResponse;
import io.microraft.model.message.RaftMessage;
import io.microraft.model.message.VoteRequest;
import io.microraft.model.message.VoteResponse;
import io.moldau.protocol.runtime.Clock;
import java.util.random.RandomGenerator;

/**
 * Gives an election time to end. It starts when this member votes, for itself or for another (Raft, Figure 2), and the
 * member does not stand while it runs. MicroRaft lets a voter stand at its next heartbeat, which deposes a candidate
 * that still waits for a slower vote. On the store's loop.
 */
final class ElectionTimer {
    /** Each timeout is drawn between this and twice this; MicroRaft's own jitter is too small for slow disks. */
    private static final long TIMEOUT_MS = 750;

    private static final int MAX_BACKOFF = 4;

    private final RaftNodeImpl node;
    private final TaskRunner tasks;
    private final Clock clock;
    private final RandomGenerator random;

    /** Of this member's last vote. */
    private int term;

    /** How often this member has voted since it last knew a leader. */
    private int votes;

    private boolean running;

    ElectionTimer(RaftNodeImpl node, TaskRunner tasks, Clock clock, RandomGenerator random) {
        this.node = node;
        this.tasks = tasks;
        this.clock = clock;
        this.random = random;
    }

    static long drawTimeoutMs(RandomGenerator random) {
        return TIMEOUT_MS + random.nextLong(TIMEOUT_MS);
    }

    /** Whether a message from or to this member would let it stand too early. */
    boolean suppresses(RaftMessage message) {
        boolean isOwn = message.getSender().equals(node.getLocalEndpoint());
        return running && (isOwn ? message instanceof PreVoteRequest : message instanceof PreVoteResponse);
    }

    void onSent(RaftMessage message) {
        boolean isVote = message instanceof VoteRequest || (message instanceof VoteResponse vote && vote.isGranted());
        if (isVote && message.getTerm() > term) {
            start(message.getTerm());
        }
    }

    void onLeaderKnown() {
        running = false;
        votes = 0;
    }

    /** Each vote needs an fsync. With a fixed timeout, a candidate among slow disks would never be elected. */
    private void start(int votedIn) {
        term = votedIn;
        running = true;
        votes = Math.min(votes + 1, MAX_BACKOFF);
        long timeoutMs = votes * drawTimeoutMs(random);
        long flushedMs = clock.monotonicMs();
        tasks.send(() -> tasks.after(timeoutMs + clock.monotonicMs() - flushedMs, () -> expire(votedIn)));
    }

    /**
     * A candidate needs another pre-vote, too: one that hears nobody would otherwise keep the others voting for ever.
     */
    private void expire(int votedIn) {
        if (!running || votedIn != term) {
            return;
        }
        running = false;
        if (node.state().role() == RaftRole.CANDIDATE) {
            node.toFollower(term);
            node.runPreVote();
        }
    }
}
