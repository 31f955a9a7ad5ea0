package io.moldau.controller.store.raft.microraft;

import io.microraft.RaftEndpoint;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.message.AppendEntriesFailureResponse;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.InstallSnapshotRequest;
import io.microraft.model.message.InstallSnapshotResponse;
import io.microraft.model.message.PreVoteRequest;
import io.microraft.model.message.PreVoteResponse;
import io.microraft.model.message.RaftMessage;
import io.microraft.model.message.VoteRequest;
import io.microraft.model.message.VoteResponse;
import io.moldau.controller.store.raft.Codec;
import io.moldau.controller.store.raft.Member;
import io.moldau.controller.store.raft.Members;
import io.moldau.protocol.message.quorum.EngineBody;
import io.moldau.protocol.message.quorum.EngineChunk;
import io.moldau.protocol.message.quorum.EngineEntry;
import io.moldau.protocol.message.quorum.EngineMessage;
import java.util.List;

/** Converts between MicroRaft's messages and the bytes of an {@link EngineMessage}. */
final class MessageCodec {
    private MessageCodec() {}

    static byte[] encode(RaftMessage message) {
        return Codec.encode(new EngineMessage(message.getTerm(), body(message)));
    }

    static RaftMessage decode(Member from, byte[] bytes) {
        EngineMessage data = Codec.decode(bytes, EngineMessage::read);
        return message(Model.endpoint(from), data.term(), data.body());
    }

    private static EngineBody body(RaftMessage message) {
        if (message instanceof PreVoteRequest m) {
            return new EngineBody.PreVote(m.getLastLogTerm(), m.getLastLogIndex());
        } else if (message instanceof PreVoteResponse m) {
            return new EngineBody.PreVoteReply(m.isGranted());
        } else if (message instanceof VoteRequest m) {
            return new EngineBody.Vote(m.getLastLogTerm(), m.getLastLogIndex(), m.isSticky());
        } else if (message instanceof VoteResponse m) {
            return new EngineBody.VoteReply(m.isGranted());
        } else if (message instanceof AppendEntriesRequest m) {
            return new EngineBody.Append(
                    m.getPreviousLogTerm(),
                    m.getPreviousLogIndex(),
                    m.getCommitIndex(),
                    m.getQuerySequenceNumber(),
                    m.getFlowControlSequenceNumber(),
                    Codec.map(
                            m.getLogEntries(),
                            each -> new EngineEntry(each.getIndex(), each.getTerm(), Model.data(each.getOperation()))));
        } else if (message instanceof AppendEntriesSuccessResponse m) {
            return new EngineBody.AppendSuccess(
                    m.getLastLogIndex(), m.getQuerySequenceNumber(), m.getFlowControlSequenceNumber());
        } else if (message instanceof AppendEntriesFailureResponse m) {
            return new EngineBody.AppendFailure(
                    m.getExpectedNextIndex(), m.getQuerySequenceNumber(), m.getFlowControlSequenceNumber());
        } else if (message instanceof InstallSnapshotRequest m) {
            SnapshotChunk chunk = m.getSnapshotChunk();
            return new EngineBody.Install(
                    m.getSnapshotIndex(),
                    m.getSnapshotTerm(),
                    Model.members(m.getGroupMembersView()).data(),
                    m.getTotalSnapshotChunkCount(),
                    chunk == null
                            ? new EngineChunk.Absent()
                            : new EngineChunk.Present(chunk.getSnapshotChunkIndex(), (byte[]) chunk.getOperation()),
                    m.isSenderLeader(),
                    m.getQuerySequenceNumber(),
                    m.getFlowControlSequenceNumber());
        } else if (message instanceof InstallSnapshotResponse m) {
            return new EngineBody.InstallReply(
                    m.getSnapshotIndex(),
                    m.getRequestedSnapshotChunkIndex(),
                    m.getQuerySequenceNumber(),
                    m.getFlowControlSequenceNumber());
        }
        throw new IllegalArgumentException("no encoding for " + message);
    }

    private static RaftMessage message(RaftEndpoint sender, int term, EngineBody body) {
        if (body instanceof EngineBody.PreVote m) {
            return Model.FACTORY
                    .createPreVoteRequestBuilder()
                    .setGroupId(Model.GROUP)
                    .setSender(sender)
                    .setTerm(term)
                    .setLastLogTerm(m.lastLogTerm())
                    .setLastLogIndex(m.lastLogIndex())
                    .build();
        } else if (body instanceof EngineBody.PreVoteReply m) {
            return Model.FACTORY
                    .createPreVoteResponseBuilder()
                    .setGroupId(Model.GROUP)
                    .setSender(sender)
                    .setTerm(term)
                    .setGranted(m.granted())
                    .build();
        } else if (body instanceof EngineBody.Vote m) {
            return Model.FACTORY
                    .createVoteRequestBuilder()
                    .setGroupId(Model.GROUP)
                    .setSender(sender)
                    .setTerm(term)
                    .setLastLogTerm(m.lastLogTerm())
                    .setLastLogIndex(m.lastLogIndex())
                    .setSticky(m.sticky())
                    .build();
        } else if (body instanceof EngineBody.VoteReply m) {
            return Model.FACTORY
                    .createVoteResponseBuilder()
                    .setGroupId(Model.GROUP)
                    .setSender(sender)
                    .setTerm(term)
                    .setGranted(m.granted())
                    .build();
        } else if (body instanceof EngineBody.Append m) {
            return Model.FACTORY
                    .createAppendEntriesRequestBuilder()
                    .setGroupId(Model.GROUP)
                    .setSender(sender)
                    .setTerm(term)
                    .setPreviousLogTerm(m.previousLogTerm())
                    .setPreviousLogIndex(m.previousLogIndex())
                    .setCommitIndex(m.commitIndex())
                    .setQuerySequenceNumber(m.query())
                    .setFlowControlSequenceNumber(m.flow())
                    .setLogEntries(Codec.map(
                            m.entries(),
                            each -> Model.entry(each.index(), each.term(), Model.operation(each.operation()))))
                    .build();
        } else if (body instanceof EngineBody.AppendSuccess m) {
            return Model.FACTORY
                    .createAppendEntriesSuccessResponseBuilder()
                    .setGroupId(Model.GROUP)
                    .setSender(sender)
                    .setTerm(term)
                    .setLastLogIndex(m.lastLogIndex())
                    .setQuerySequenceNumber(m.query())
                    .setFlowControlSequenceNumber(m.flow())
                    .build();
        } else if (body instanceof EngineBody.AppendFailure m) {
            return Model.FACTORY
                    .createAppendEntriesFailureResponseBuilder()
                    .setGroupId(Model.GROUP)
                    .setSender(sender)
                    .setTerm(term)
                    .setExpectedNextIndex(m.expectedNextIndex())
                    .setQuerySequenceNumber(m.query())
                    .setFlowControlSequenceNumber(m.flow())
                    .build();
        } else if (body instanceof EngineBody.InstallReply m) {
            return Model.FACTORY
                    .createInstallSnapshotResponseBuilder()
                    .setGroupId(Model.GROUP)
                    .setSender(sender)
                    .setTerm(term)
                    .setSnapshotIndex(m.snapshotIndex())
                    .setRequestedSnapshotChunkIndex(m.requestedChunk())
                    .setQuerySequenceNumber(m.query())
                    .setFlowControlSequenceNumber(m.flow())
                    .build();
        }
        return install(sender, term, (EngineBody.Install) body);
    }

    private static RaftMessage install(RaftEndpoint sender, int term, EngineBody.Install m) {
        RaftGroupMembersView members = Model.view(Members.of(m.members()));
        SnapshotChunk chunk = m.chunk() instanceof EngineChunk.Present present
                ? Model.chunk(
                        m.snapshotIndex(), m.snapshotTerm(), members, m.chunkCount(), present.number(), present.bytes())
                : null;
        return Model.FACTORY
                .createInstallSnapshotRequestBuilder()
                .setGroupId(Model.GROUP)
                .setSender(sender)
                .setTerm(term)
                .setSenderLeader(m.senderLeads())
                .setQuerySequenceNumber(m.query())
                .setFlowControlSequenceNumber(m.flow())
                .setSnapshotIndex(m.snapshotIndex())
                .setSnapshotTerm(m.snapshotTerm())
                .setGroupMembersView(members)
                .setTotalSnapshotChunkCount(m.chunkCount())
                .setSnapshotChunk(chunk)
                .setSnapshottedMembers(List.of(sender))
                .build();
    }
}
