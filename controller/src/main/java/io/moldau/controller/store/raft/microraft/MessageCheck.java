package io.moldau.controller.store.raft.microraft;

import static io.moldau.controller.store.raft.Codec.require;

import io.microraft.impl.state.RaftState;
import io.microraft.model.groupop.UpdateRaftGroupMembersOp;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.InstallSnapshotRequest;
import io.microraft.model.message.RaftMessage;
import io.moldau.controller.store.raft.Consensus;

/**
 * Refuses messages that no member sends. MicroRaft would store them, and fail on them now and after each restart. A
 * message that is possible but untrue passes: Raft tolerates no Byzantine faults.
 */
final class MessageCheck {

    /** Months of nothing but elections. One message must not use up the terms. */
    private static final int MAX_TERMS_AHEAD = 1 << 24;

    /** MicroRaft allocates for all chunks when it gets the first. */
    private static final int MAX_CHUNKS = 1 << 16;

    private final RaftState state;
    private final Consensus.StateMachine machine;

    MessageCheck(RaftState state, Consensus.StateMachine machine) {
        this.state = state;
        this.machine = machine;
    }

    /** Throws an {@code InvalidFrameException} that names the fault. */
    void check(RaftMessage message) {
        require(!message.getSender().equals(state.localEndpoint()), "this member as the sender");
        require((long) message.getTerm() - state.term() <= MAX_TERMS_AHEAD, "a term too far ahead");
        if (message instanceof AppendEntriesRequest append) {
            checkEntries(append);
        } else if (message instanceof InstallSnapshotRequest snapshot) {
            checkSnapshot(snapshot);
        } else if (message instanceof AppendEntriesSuccessResponse success && success.getTerm() == state.term()) {
            require(
                    state.leaderState() == null
                            || success.getLastLogIndex() <= state.log().lastLogOrSnapshotIndex(),
                    "an acknowledgement beyond the log");
        }
    }

    private void checkEntries(AppendEntriesRequest append) {
        long index = append.getPreviousLogIndex();
        for (LogEntry entry : append.getLogEntries()) {
            index++;
            require(entry.getIndex() == index && entry.getTerm() <= append.getTerm(), "an entry out of order");
            if (entry.getOperation() instanceof UpdateRaftGroupMembersOp change) {
                require(!change.getVotingMembers().isEmpty(), "no voters");
            } else if (entry.getOperation() instanceof byte[] command && command.length > 0) {
                machine.checkCommand(command);
            }
        }
    }

    private void checkSnapshot(InstallSnapshotRequest snapshot) {
        int count = snapshot.getTotalSnapshotChunkCount();
        require(count > 0 && count <= MAX_CHUNKS, "too few or too many chunks");
        require(snapshot.getSnapshotTerm() <= snapshot.getTerm(), "a snapshot of a later term");
        require(!snapshot.getGroupMembersView().getVotingMembers().isEmpty(), "no voters");
        SnapshotChunk chunk = snapshot.getSnapshotChunk();
        if (chunk != null) {
            int number = chunk.getSnapshotChunkIndex();
            require(number >= 0 && number < count, "a chunk outside of its snapshot");
            machine.checkChunk(number, (byte[]) chunk.getOperation());
        }
    }
}
