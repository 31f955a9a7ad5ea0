package io.moldau.controller.store.raft;

import io.moldau.protocol.wire.WireReader;
import io.moldau.protocol.wire.WireWriter;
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

    public static Members read(WireReader in) {
        Members members = new Members(in.readInt64(), Codec.list(in, Member::read), Codec.list(in, Member::read));
        Codec.require(members.equals(NONE) || (members.index >= 0 && !members.voters.isEmpty()), "no voters");
        return members;
    }

    public void write(WireWriter out) {
        out.writeInt64(index);
        out.writeList(voters, Member::write);
        out.writeList(learners, Member::write);
    }

    /** The voters, then the learners. */
    public List<Member> all() {
        return Stream.concat(voters.stream(), learners.stream()).toList();
    }
}
