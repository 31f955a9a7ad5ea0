package io.moldau.controller.store.raft.microraft;

import io.microraft.model.groupop.UpdateRaftGroupMembersOp;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.RaftMessage;
import io.moldau.controller.store.raft.Member;
import io.moldau.protocol.message.quorum.StorageChange;
import java.util.List;
import java.util.Optional;

/** Lets simulations read and change what the engine sends and stores. */
public final class EngineBytes {
    private EngineBytes() {}

    public static RaftMessage decode(Member from, byte[] message) {
        return MessageCodec.decode(from, message);
    }

    public static byte[] encode(RaftMessage message) {
        return MessageCodec.encode(message);
    }

    /** The voters that an entry names; empty unless it is a membership change. */
    public static Optional<List<Member>> voters(StorageChange.Entry entry) {
        return Model.operation(entry) instanceof UpdateRaftGroupMembersOp change
                ? Optional.of(Model.members(entry.index(), change.getMembers(), change.getVotingMembers())
                        .voters())
                : Optional.empty();
    }

    /** A builder with all fields of a request. */
    public static AppendEntriesRequest.AppendEntriesRequestBuilder copy(AppendEntriesRequest request) {
        return Model.FACTORY
                .createAppendEntriesRequestBuilder()
                .setGroupId(request.getGroupId())
                .setSender(request.getSender())
                .setTerm(request.getTerm())
                .setPreviousLogIndex(request.getPreviousLogIndex())
                .setPreviousLogTerm(request.getPreviousLogTerm())
                .setCommitIndex(request.getCommitIndex())
                .setLogEntries(request.getLogEntries())
                .setQuerySequenceNumber(request.getQuerySequenceNumber())
                .setFlowControlSequenceNumber(request.getFlowControlSequenceNumber());
    }
}
