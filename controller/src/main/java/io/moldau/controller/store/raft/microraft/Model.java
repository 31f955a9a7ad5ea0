package io.moldau.controller.store.raft.microraft;

import io.microraft.MembershipChangeMode;
import io.microraft.RaftEndpoint;
import io.microraft.model.RaftModelFactory;
import io.microraft.model.groupop.UpdateRaftGroupMembersOp;
import io.microraft.model.impl.DefaultRaftModelFactory;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotChunk;
import io.moldau.controller.store.raft.Codec;
import io.moldau.controller.store.raft.Member;
import io.moldau.controller.store.raft.Members;
import io.moldau.protocol.wire.WireReader;
import io.moldau.protocol.wire.WireWriter;
import java.util.Collection;
import java.util.List;

/** Converts between our members and log entries and MicroRaft's. */
final class Model {
    static final RaftModelFactory FACTORY = new DefaultRaftModelFactory();
    static final String GROUP = "metadata";

    private record MemberEndpoint(Member member) implements RaftEndpoint {
        @Override
        public Object getId() {
            return member.id();
        }
    }

    private Model() {}

    static RaftEndpoint endpoint(Member member) {
        return new MemberEndpoint(member);
    }

    static Member member(RaftEndpoint endpoint) {
        return ((MemberEndpoint) endpoint).member();
    }

    private static List<RaftEndpoint> endpoints(List<Member> members) {
        return members.stream().map(Model::endpoint).toList();
    }

    static Members members(long index, Collection<RaftEndpoint> all, Collection<RaftEndpoint> voters) {
        return new Members(
                index,
                voters.stream().map(Model::member).toList(),
                all.stream()
                        .filter(each -> !voters.contains(each))
                        .map(Model::member)
                        .toList());
    }

    static Members members(RaftGroupMembersView view) {
        return members(view.getLogIndex(), view.getMembers(), view.getVotingMembers());
    }

    static RaftGroupMembersView view(Members members) {
        return FACTORY.createRaftGroupMembersViewBuilder()
                .setLogIndex(members.index())
                .setMembers(endpoints(members.all()))
                .setVotingMembers(endpoints(members.voters()))
                .build();
    }

    static LogEntry entry(long index, int term, Object operation) {
        return FACTORY.createLogEntryBuilder()
                .setIndex(index)
                .setTerm(term)
                .setOperation(operation)
                .build();
    }

    static SnapshotChunk chunk(
            long index, int term, RaftGroupMembersView members, int count, int number, byte[] bytes) {
        return FACTORY.createSnapshotChunkBuilder()
                .setIndex(index)
                .setTerm(term)
                .setGroupMembersView(members)
                .setSnapshotChunkCount(count)
                .setSnapshotChunkIndex(number)
                .setOperation(bytes)
                .build();
    }

    /** Writes the operation of an entry: a command, or a membership change. */
    static void writeOperation(Object operation, WireWriter out) {
        out.writeBool(operation instanceof byte[]);
        if (operation instanceof UpdateRaftGroupMembersOp change) {
            members(0, change.getMembers(), change.getVotingMembers()).write(out);
            member(change.getEndpoint()).write(out);
            out.writeCompactString(change.getMode().name());
        } else {
            out.writeBytes((byte[]) operation);
        }
    }

    static Object readOperation(WireReader in) {
        if (in.readBool()) {
            return Codec.bytes(in);
        }
        Members members = Members.read(in);
        return FACTORY.createUpdateRaftGroupMembersOpBuilder()
                .setMembers(endpoints(members.all()))
                .setVotingMembers(endpoints(members.voters()))
                .setEndpoint(endpoint(Member.read(in)))
                .setMode(Codec.constant(in, MembershipChangeMode.class))
                .build();
    }
}
