package io.moldau.controller.store.raft.microraft;

import io.microraft.RaftEndpoint;
import io.microraft.RaftRole;
import io.microraft.impl.RaftNodeImpl;
import io.microraft.impl.state.FollowerState;
import io.microraft.impl.state.RaftState;
import io.microraft.model.message.AppendEntriesFailureResponse;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.PreVoteRequest;
import io.microraft.model.message.PreVoteResponse;
import io.microraft.model.message.RaftMessage;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Does at once what MicroRaft would do after a timeout. Safety depends on none of it. All methods run as, or inside,
 * tasks of the engine.
 */
final class Shortcuts {
    /** The others refuse a pre-vote until they have noticed the leader's death as well. */
    private static final long PRE_VOTE_RETRY_MS = 25;

    private static final int PRE_VOTE_ATTEMPTS = 20;

    private final RaftNodeImpl node;
    private final RaftState state;
    private final TaskRunner tasks;
    private final EngineClock clock;
    /** The commit index that each follower was last sent, by broker id. */
    private final Map<Object, Long> toldCommitIndex = new HashMap<>();

    Shortcuts(RaftNodeImpl node, TaskRunner tasks, EngineClock clock) {
        this.node = node;
        this.state = node.state();
        this.tasks = tasks;
        this.clock = clock;
    }

    /** A wrong hint does not depose a leader: the voters that still hear it refuse the pre-vote. */
    void onDead(RaftEndpoint member) {
        if (state.role() == RaftRole.FOLLOWER && member.equals(state.leader())) {
            clock.skip(MicroRaftConsensus.LEADER_TIMEOUT_MS);
            node.leader(null);
            preVote(state.term(), PRE_VOTE_ATTEMPTS);
        }
    }

    private void preVote(int term, int attempts) {
        if (attempts > 0
                && state.term() == term
                && state.role() == RaftRole.FOLLOWER
                && state.leader() == null
                && !state.remoteVotingMembers().isEmpty()) {
            if (state.preCandidateState() == null) {
                node.runPreVote();
            } else {
                state.remoteVotingMembers().forEach(this::repeatPreVote);
            }
            tasks.after(PRE_VOTE_RETRY_MS, () -> preVote(term, attempts - 1));
        }
    }

    /** Unlike another pre-vote, this starts no further timer. */
    private void repeatPreVote(RaftEndpoint voter) {
        node.send(
                voter,
                Model.FACTORY
                        .createPreVoteRequestBuilder()
                        .setGroupId(Model.GROUP)
                        .setSender(state.localEndpoint())
                        .setTerm(state.term() + 1)
                        .setLastLogTerm(state.log().lastLogOrSnapshotTerm())
                        .setLastLogIndex(state.log().lastLogOrSnapshotIndex())
                        .build());
    }

    void onReachable(RaftEndpoint member) {
        FollowerState follower = follower(member);
        if (follower != null) {
            follower.resetRequestBackoff();
            node.sendAppendEntriesRequest(member);
        } else if (state.preCandidateState() != null && state.leader() == null && state.isVotingMember(member)) {
            repeatPreVote(member);
        }
    }

    void onSent(RaftEndpoint to, RaftMessage message) {
        if (message instanceof AppendEntriesRequest append) {
            toldCommitIndex.put(to.getId(), append.getCommitIndex());
        } else if (message instanceof PreVoteResponse response
                && response.isGranted()
                && state.preCandidateState() != null
                && Model.member(to).id() < Model.member(state.localEndpoint()).id()) {
            // All followers notice a death at the same time, and would split the vote: the higher id withdraws.
            node.toFollower(state.term());
        }
    }

    void onHandled(RaftMessage message) {
        RaftEndpoint from = message.getSender();
        FollowerState follower = follower(from);
        if (follower == null) {
            return;
        }
        if (message instanceof PreVoteRequest) {
            onReachable(from);
        } else if (message instanceof AppendEntriesFailureResponse failure
                && failure.getExpectedNextIndex() == follower.nextIndex() + 1) {
            probeFurtherBack(from, follower);
        } else if (message instanceof AppendEntriesSuccessResponse
                && (follower.nextIndex() <= state.log().lastLogOrSnapshotIndex()
                        || toldCommitIndex.getOrDefault(from.getId(), 0L) < state.commitIndex())) {
            // MicroRaft leaves what has happened during a round of reads to the next heartbeat.
            node.sendAppendEntriesRequest(from);
        }
    }

    /** MicroRaft looks for the end of a follower's log with one round trip for each entry. This doubles the step. */
    private void probeFurtherBack(RaftEndpoint member, FollowerState follower) {
        long missing = state.log().lastLogOrSnapshotIndex() - follower.nextIndex();
        long lowest = Math.max(follower.matchIndex(), state.log().snapshotIndex()) + 1;
        long nextIndex = Math.max(lowest, follower.nextIndex() - missing);
        if (nextIndex < follower.nextIndex()) {
            follower.nextIndex(nextIndex);
            onReachable(member);
        }
    }

    /** Null unless this member leads and knows the other. */
    @Nullable
    FollowerState follower(RaftEndpoint member) {
        return state.leaderState() == null ? null : state.leaderState().getFollowerStateOrNull(member);
    }
}
