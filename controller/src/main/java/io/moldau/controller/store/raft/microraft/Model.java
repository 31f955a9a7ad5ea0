package io.moldau.controller.store.raft.microraft;

import io.microraft.MembershipChangeMode;
import io.microraft.RaftEndpoint;
import io.microraft.model.RaftModelFactory;
import io.microraft.model.groupop.UpdateRaftGroupMembersOp;
import io.microraft.model.impl.DefaultRaftModelFactory;
import io.microraft.model.impl.groupop.DefaultUpdateRaftGroupMembersOpOrBuilder;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotChunk;
import io.moldau.config.HostPort;
import io.moldau.controller.store.raft.Codec;
import io.moldau.controller.store.raft.Member;
import io.moldau.controller.store.raft.Members;
import io.moldau.protocol.message.quorum.EngineOperation;
import io.moldau.protocol.message.quorum.StorageChange;
import io.moldau.protocol.wire.Uuid;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/** Converts between our members and log entries and MicroRaft's. */
final class Model {
    static final RaftModelFactory FACTORY = new DefaultRaftModelFactory() {
        @Override
        public UpdateRaftGroupMembersOp.UpdateRaftGroupMembersOpBuilder createUpdateRaftGroupMembersOpBuilder() {
            return new MembershipChangeBuilder();
        }
    };
    static final String GROUP = "metadata";

    /**
     * A voter that only MicroRaft knows, and that never answers. With four or six voters MicroRaft commits on half of
     * them (Flexible Paxos). That loses entries, because a candidate with an uncommitted membership change can win with
     * the other half. This voter makes the number odd, and a majority of five is a majority of the real four.
     */
    static final RaftEndpoint ABSENT_VOTER = endpoint(new Member(-1, Uuid.ZERO, new HostPort("absent", 1)));

    /** Adds or removes the {@link #ABSENT_VOTER} with each change. */
    private static final class MembershipChangeBuilder extends DefaultUpdateRaftGroupMembersOpOrBuilder {
        @Override
        public UpdateRaftGroupMembersOp build() {
            UpdateRaftGroupMembersOp change = super.build();
            RaftGroupMembersView view = view(members(0, change.getMembers(), change.getVotingMembers()));
            return new DefaultUpdateRaftGroupMembersOpOrBuilder()
                    .setMembers(view.getMembers())
                    .setVotingMembers(view.getVotingMembers())
                    .setEndpoint(change.getEndpoint())
                    .setMode(change.getMode())
                    .build();
        }
    }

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
                voters.stream()
                        .filter(voter -> !voter.equals(ABSENT_VOTER))
                        .map(Model::member)
                        .toList(),
                all.stream()
                        .filter(each -> !voters.contains(each))
                        .map(Model::member)
                        .toList());
    }

    static Members members(RaftGroupMembersView view) {
        return members(view.getLogIndex(), view.getMembers(), view.getVotingMembers());
    }

    static RaftGroupMembersView view(Members members) {
        List<RaftEndpoint> voters = new ArrayList<>(endpoints(members.voters()));
        if (voters.size() % 2 == 0 && voters.size() > 2) {
            voters.add(ABSENT_VOTER);
        }
        return FACTORY.createRaftGroupMembersViewBuilder()
                .setLogIndex(members.index())
                .setMembers(Stream.concat(voters.stream(), endpoints(members.learners()).stream())
                        .toList())
                .setVotingMembers(voters)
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

    /** The operation of an entry: a command, or a membership change. */
    static EngineOperation data(Object operation) {
        return operation instanceof UpdateRaftGroupMembersOp change
                ? new EngineOperation.ChangeMembers(
                        members(0, change.getMembers(), change.getVotingMembers())
                                .data(),
                        member(change.getEndpoint()).data(),
                        change.getMode().name())
                : new EngineOperation.Apply((byte[]) operation);
    }

    static Object operation(StorageChange.Entry stored) {
        return operation(Codec.decode(stored.data(), EngineOperation::read));
    }

    static Object operation(EngineOperation data) {
        if (!(data instanceof EngineOperation.ChangeMembers change)) {
            return ((EngineOperation.Apply) data).command();
        }
        Members members = Members.of(change.members());
        return FACTORY.createUpdateRaftGroupMembersOpBuilder()
                .setMembers(endpoints(members.all()))
                .setVotingMembers(endpoints(members.voters()))
                .setEndpoint(endpoint(Member.of(change.member())))
                .setMode(Codec.constant(change.mode(), MembershipChangeMode.class))
                .build();
    }
}
