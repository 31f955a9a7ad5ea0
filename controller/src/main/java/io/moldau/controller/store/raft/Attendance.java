package io.moldau.controller.store.raft;

import java.util.ArrayList;
import java.util.List;

/**
 * The ids of the voters that one broker does not hear, by the reason.
 *
 * @param voters how many there are in all
 * @param replaced their brokers run as other members: they have lost their log
 * @param refusing no process listens at their addresses
 * @param silent they may be down, or beyond a broken network
 */
record Attendance(int voters, List<Integer> replaced, List<Integer> refusing, List<Integer> silent) {

    static Attendance of(List<Member> voters, Peers peers) {
        Attendance found = new Attendance(voters.size(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        for (Member voter : voters) {
            if (peers.find(voter).isPresent()) {
                continue;
            }
            if (peers.all().anyMatch(peer -> peer.member().id() == voter.id())) {
                found.replaced.add(voter.id());
            } else {
                (peers.refuses(voter.address()) ? found.refusing : found.silent).add(voter.id());
            }
        }
        return found;
    }

    int offline() {
        return replaced.size() + refusing.size() + silent.size();
    }

    /** Whether no start of a broker and no repair of the network brings a majority together. */
    boolean hasLostMajority() {
        return !replaced.isEmpty() && voters - replaced.size() <= voters / 2;
    }

    /** Whether the silent voters could have a leader among themselves. */
    boolean maySilentOnesLead() {
        return silent.size() > voters / 2;
    }
}
