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
import io.moldau.protocol.wire.WireReader;
import io.moldau.protocol.wire.WireWriter;
import java.util.List;

/** The bytes of MicroRaft's messages: the term, the type, and the fields. The sender travels beside them. */
final class MessageCodec {
    private static final byte PRE_VOTE = 0;
    private static final byte PRE_VOTE_RESPONSE = 1;
    private static final byte VOTE = 2;
    private static final byte VOTE_RESPONSE = 3;
    private static final byte APPEND = 4;
    private static final byte APPEND_SUCCESS = 5;
    private static final byte APPEND_FAILURE = 6;
    private static final byte SNAPSHOT = 7;
    private static final byte SNAPSHOT_RESPONSE = 8;

    private MessageCodec() {}

    static byte[] encode(RaftMessage message) {
        return Codec.encode(out -> {
            out.writeInt32(message.getTerm());
            if (message instanceof PreVoteRequest typed) {
                write(typed, out);
            } else if (message instanceof PreVoteResponse typed) {
                write(typed, out);
            } else if (message instanceof VoteRequest typed) {
                write(typed, out);
            } else if (message instanceof VoteResponse typed) {
                write(typed, out);
            } else if (message instanceof AppendEntriesRequest typed) {
                write(typed, out);
            } else if (message instanceof AppendEntriesSuccessResponse typed) {
                write(typed, out);
            } else if (message instanceof AppendEntriesFailureResponse typed) {
                write(typed, out);
            } else if (message instanceof InstallSnapshotRequest typed) {
                write(typed, out);
            } else if (message instanceof InstallSnapshotResponse typed) {
                write(typed, out);
            } else {
                throw new IllegalArgumentException("no encoding for " + message);
            }
        });
    }

    static RaftMessage decode(Member from, byte[] bytes) {
        return Codec.decode(bytes, in -> new Decoder(Model.endpoint(from), in.readInt32(), in).message());
    }

    private static void write(PreVoteRequest message, WireWriter out) {
        out.writeInt8(PRE_VOTE);
        out.writeInt32(message.getLastLogTerm());
        out.writeInt64(message.getLastLogIndex());
    }

    private static void write(PreVoteResponse message, WireWriter out) {
        out.writeInt8(PRE_VOTE_RESPONSE);
        out.writeBool(message.isGranted());
    }

    private static void write(VoteRequest message, WireWriter out) {
        out.writeInt8(VOTE);
        out.writeInt32(message.getLastLogTerm());
        out.writeInt64(message.getLastLogIndex());
        out.writeBool(message.isSticky());
    }

    private static void write(VoteResponse message, WireWriter out) {
        out.writeInt8(VOTE_RESPONSE);
        out.writeBool(message.isGranted());
    }

    private static void write(AppendEntriesRequest message, WireWriter out) {
        out.writeInt8(APPEND);
        out.writeInt32(message.getPreviousLogTerm());
        out.writeInt64(message.getPreviousLogIndex());
        out.writeInt64(message.getCommitIndex());
        out.writeInt64(message.getQuerySequenceNumber());
        out.writeInt64(message.getFlowControlSequenceNumber());
        out.writeList(message.getLogEntries(), (entry, each) -> {
            each.writeInt64(entry.getIndex());
            each.writeInt32(entry.getTerm());
            Model.writeOperation(entry.getOperation(), each);
        });
    }

    private static void write(AppendEntriesSuccessResponse message, WireWriter out) {
        out.writeInt8(APPEND_SUCCESS);
        out.writeInt64(message.getLastLogIndex());
        out.writeInt64(message.getQuerySequenceNumber());
        out.writeInt64(message.getFlowControlSequenceNumber());
    }

    private static void write(AppendEntriesFailureResponse message, WireWriter out) {
        out.writeInt8(APPEND_FAILURE);
        out.writeInt64(message.getExpectedNextIndex());
        out.writeInt64(message.getQuerySequenceNumber());
        out.writeInt64(message.getFlowControlSequenceNumber());
    }

    private static void write(InstallSnapshotRequest message, WireWriter out) {
        out.writeInt8(SNAPSHOT);
        out.writeInt64(message.getSnapshotIndex());
        out.writeInt32(message.getSnapshotTerm());
        Model.members(message.getGroupMembersView()).write(out);
        out.writeInt32(message.getTotalSnapshotChunkCount());
        SnapshotChunk chunk = message.getSnapshotChunk();
        out.writeBool(chunk != null);
        if (chunk != null) {
            out.writeInt32(chunk.getSnapshotChunkIndex());
            out.writeBytes((byte[]) chunk.getOperation());
        }
        out.writeBool(message.isSenderLeader());
        out.writeInt64(message.getQuerySequenceNumber());
        out.writeInt64(message.getFlowControlSequenceNumber());
    }

    private static void write(InstallSnapshotResponse message, WireWriter out) {
        out.writeInt8(SNAPSHOT_RESPONSE);
        out.writeInt64(message.getSnapshotIndex());
        out.writeInt32(message.getRequestedSnapshotChunkIndex());
        out.writeInt64(message.getQuerySequenceNumber());
        out.writeInt64(message.getFlowControlSequenceNumber());
    }

    private record Decoder(RaftEndpoint sender, int term, WireReader in) {
        RaftMessage message() {
            byte type = in.readInt8();
            return switch (type) {
                case PRE_VOTE -> preVote();
                case PRE_VOTE_RESPONSE -> preVoteResponse();
                case VOTE -> vote();
                case VOTE_RESPONSE -> voteResponse();
                case APPEND -> append();
                case APPEND_SUCCESS -> appendSuccess();
                case APPEND_FAILURE -> appendFailure();
                case SNAPSHOT -> snapshot();
                case SNAPSHOT_RESPONSE -> snapshotResponse();
                default -> throw Codec.unknown("Raft message", type);
            };
        }

        private RaftMessage preVote() {
            return Model.FACTORY
                    .createPreVoteRequestBuilder()
                    .setGroupId(Model.GROUP)
                    .setSender(sender)
                    .setTerm(term)
                    .setLastLogTerm(in.readInt32())
                    .setLastLogIndex(in.readInt64())
                    .build();
        }

        private RaftMessage preVoteResponse() {
            return Model.FACTORY
                    .createPreVoteResponseBuilder()
                    .setGroupId(Model.GROUP)
                    .setSender(sender)
                    .setTerm(term)
                    .setGranted(in.readBool())
                    .build();
        }

        private RaftMessage vote() {
            return Model.FACTORY
                    .createVoteRequestBuilder()
                    .setGroupId(Model.GROUP)
                    .setSender(sender)
                    .setTerm(term)
                    .setLastLogTerm(in.readInt32())
                    .setLastLogIndex(in.readInt64())
                    .setSticky(in.readBool())
                    .build();
        }

        private RaftMessage voteResponse() {
            return Model.FACTORY
                    .createVoteResponseBuilder()
                    .setGroupId(Model.GROUP)
                    .setSender(sender)
                    .setTerm(term)
                    .setGranted(in.readBool())
                    .build();
        }

        private RaftMessage append() {
            return Model.FACTORY
                    .createAppendEntriesRequestBuilder()
                    .setGroupId(Model.GROUP)
                    .setSender(sender)
                    .setTerm(term)
                    .setPreviousLogTerm(in.readInt32())
                    .setPreviousLogIndex(in.readInt64())
                    .setCommitIndex(in.readInt64())
                    .setQuerySequenceNumber(in.readInt64())
                    .setFlowControlSequenceNumber(in.readInt64())
                    .setLogEntries(Codec.list(
                            in, each -> Model.entry(each.readInt64(), each.readInt32(), Model.readOperation(each))))
                    .build();
        }

        private RaftMessage appendSuccess() {
            return Model.FACTORY
                    .createAppendEntriesSuccessResponseBuilder()
                    .setGroupId(Model.GROUP)
                    .setSender(sender)
                    .setTerm(term)
                    .setLastLogIndex(in.readInt64())
                    .setQuerySequenceNumber(in.readInt64())
                    .setFlowControlSequenceNumber(in.readInt64())
                    .build();
        }

        private RaftMessage appendFailure() {
            return Model.FACTORY
                    .createAppendEntriesFailureResponseBuilder()
                    .setGroupId(Model.GROUP)
                    .setSender(sender)
                    .setTerm(term)
                    .setExpectedNextIndex(in.readInt64())
                    .setQuerySequenceNumber(in.readInt64())
                    .setFlowControlSequenceNumber(in.readInt64())
                    .build();
        }

        private RaftMessage snapshot() {
            long index = in.readInt64();
            int snapshotTerm = in.readInt32();
            RaftGroupMembersView members = Model.view(Members.read(in));
            int count = in.readInt32();
            SnapshotChunk chunk = in.readBool()
                    ? Model.chunk(index, snapshotTerm, members, count, in.readInt32(), Codec.bytes(in))
                    : null;
            return Model.FACTORY
                    .createInstallSnapshotRequestBuilder()
                    .setGroupId(Model.GROUP)
                    .setSender(sender)
                    .setTerm(term)
                    .setSenderLeader(in.readBool())
                    .setQuerySequenceNumber(in.readInt64())
                    .setFlowControlSequenceNumber(in.readInt64())
                    .setSnapshotIndex(index)
                    .setSnapshotTerm(snapshotTerm)
                    .setGroupMembersView(members)
                    .setTotalSnapshotChunkCount(count)
                    .setSnapshotChunk(chunk)
                    .setSnapshottedMembers(List.of(sender))
                    .build();
        }

        private RaftMessage snapshotResponse() {
            return Model.FACTORY
                    .createInstallSnapshotResponseBuilder()
                    .setGroupId(Model.GROUP)
                    .setSender(sender)
                    .setTerm(term)
                    .setSnapshotIndex(in.readInt64())
                    .setRequestedSnapshotChunkIndex(in.readInt32())
                    .setQuerySequenceNumber(in.readInt64())
                    .setFlowControlSequenceNumber(in.readInt64())
                    .build();
        }
    }
}
