package io.moldau.controller.store.raft;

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

    /** The voters, then the learners. */
    public List<Member> all() {
        return Stream.concat(voters.stream(), learners.stream()).toList();
    }
}
