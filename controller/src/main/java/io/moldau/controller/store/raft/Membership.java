package io.moldau.controller.store.raft;

import io.moldau.protocol.message.quorum.MembershipData;
import io.moldau.protocol.wire.Uuid;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * What a broker remembers about its place in the quorum. It is durable before any other broker hears of it.
 *
 * @param directoryId see {@link Member}
 * @param first the voters that formed the quorum
 * @param members the latest committed members that this broker knows of
 */
record Membership(Uuid directoryId, Members first, Members members) {
    /** Of a broker with an empty disk. */
    static Membership blank(RandomGenerator random) {
        return new Membership(Uuid.ZERO, Members.NONE, Members.NONE).renewed(random);
    }

    static Membership decode(byte[] bytes) {
        MembershipData data = Codec.decode(bytes, MembershipData::read);
        return new Membership(data.directoryId(), Members.of(data.first()), Members.of(data.members()));
    }

    byte[] encode() {
        return Codec.encode(new MembershipData(directoryId, first.data(), members.data()));
    }

    boolean isBlank() {
        return first.voters().isEmpty();
    }

    /** Tells quorums apart before their cluster has an id; zero while blank. */
    Uuid quorumId() {
        return isBlank() ? Uuid.ZERO : first.voters().get(0).directoryId();
    }

    /** Whether this broker is a voter or a learner. */
    boolean holdsLog() {
        return members.all().stream().anyMatch(member -> member.directoryId().equals(directoryId));
    }

    /** The voter or learner with this directory id, if that is another broker: one of the two has a copied disk. */
    Optional<Member> otherOwner(int brokerId) {
        return members.all().stream()
                .filter(member -> member.directoryId().equals(directoryId) && member.id() != brokerId)
                .findFirst();
    }

    /** With what another broker of the same quorum knows, if that is newer. */
    Membership learn(Members firstVoters, Members committed, RandomGenerator random) {
        if (committed.index() <= members.index()) {
            return this;
        }
        Membership next = new Membership(directoryId, firstVoters, committed);
        return holdsLog() && !next.holdsLog() ? next.renewed(random) : next;
    }

    /** A removal is final for a member, so a removed broker continues as another one. */
    Membership renewed(RandomGenerator random) {
        return new Membership(new Uuid(random.nextLong(), random.nextLong()), first, members);
    }
}
