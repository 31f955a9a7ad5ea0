package io.moldau.controller.store.raft.microraft;

import io.microraft.RaftEndpoint;
import io.microraft.RaftRole;
import io.microraft.impl.RaftNodeImpl;
import io.microraft.impl.state.RaftState;
import io.microraft.model.message.PreVoteResponse;
import io.microraft.model.message.RaftMessage;
import io.microraft.model.message.VoteResponse;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Passes messages to MicroRaft, and corrects three faults of its elections. QuorumStoriesTest tells the story of each.
 */
final class Elections {
    private final RaftNodeImpl node;
    private final RaftState state;

    /** The votes of the present term that MicroRaft has not seen, while this member is a candidate and no voter. */
    private final Map<RaftEndpoint, VoteResponse> withheld = new LinkedHashMap<>();

    Elections(RaftNodeImpl node) {
        this.node = node;
        this.state = node.state();
    }

    /**
     * A member whose removal is uncommitted may stand, but its own vote does not count (Ongaro's dissertation, section
     * 4.2.2). MicroRaft counts it, so it sees the other votes only when they are a majority by themselves.
     */
    void handle(RaftMessage message) {
        if (!(message instanceof VoteResponse vote) || vote.getTerm() != state.term() || isVoter()) {
            node.handle(message);
        } else if (vote.isGranted() && state.isVotingMember(vote.getSender())) {
            withheld.values().removeIf(earlier -> earlier.getTerm() != vote.getTerm());
            withheld.put(vote.getSender(), vote);
            if (withheld.size() >= state.leaderElectionQuorumSize()) {
                withheld.values().forEach(node::handle);
                withheld.clear();
            }
        }
    }

    /**
     * Ends two deadlocks in which only this member's log can win, and MicroRaft never lets it stand. A task of the
     * engine.
     */
    void onHandled(RaftMessage message) {
        if (state.role() != RaftRole.FOLLOWER || state.leader() != null) {
            return;
        }
        if (message instanceof PreVoteResponse && message.getTerm() > state.term() + 1) {
            // The sender refuses every pre-vote until this member has caught up with its term.
            node.toFollower(message.getTerm());
            node.runPreVote();
        } else if (!isVoter() && state.preCandidateState() == null) {
            // MicroRaft leaves the election to a sole remaining voter, which may lack the removal of this member.
            node.runPreVote();
        }
    }

    private boolean isVoter() {
        return state.isVotingMember(state.localEndpoint());
    }
}
