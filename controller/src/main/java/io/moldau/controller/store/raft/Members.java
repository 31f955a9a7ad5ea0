package io.moldau.controller.store.raft;

import io.moldau.protocol.message.quorum.MembersData;
import java.util.List;
import java.util.stream.Stream;

/**
 * The members that hold the Raft log.
 *
 * @param index of the entry that names them; 0 for the first voters
 * @param learners copy the log in order to become voters
 */
public record Members(long index, List<Member> voters, List<Member> learners) {
    /** Of a quorum that is not known yet. */
    static final Members NONE = new Members(-1, List.of(), List.of());

    /** Throws an {@code InvalidFrameException} for what no quorum can have. */
    public static Members of(MembersData data) {
        Members members =
                new Members(data.index(), Codec.map(data.voters(), Member::of), Codec.map(data.learners(), Member::of));
        Codec.require(members.equals(NONE) || (members.index >= 0 && !members.voters.isEmpty()), "no voters");
        return members;
    }

    public MembersData data() {
        return new MembersData(index, Codec.map(voters, Member::data), Codec.map(learners, Member::data));
    }

    /** The voters, then the learners. */
    public List<Member> all() {
        return Stream.concat(voters.stream(), learners.stream()).toList();
    }
}
