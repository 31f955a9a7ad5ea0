package io.moldau.controller.store.raft;

import io.moldau.protocol.message.quorum.MarkData;
import io.moldau.protocol.message.quorum.QuorumMessage;
import io.moldau.protocol.wire.Uuid;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The highest {@link Mark} of each member, as all brokers tell each other with their announcements. A member that
 * starts takes part only after the others could tell it that it has forgotten something. On the store's loop.
 */
final class Marks {
    /** How long a member that starts waits for silent voters, if it hears no leader. */
    private static final long PROBATION_MS = 2_000;

    private final QuorumContext context;
    private final Peers peers;
    /** By directory id. */
    private final Map<Uuid, Mark> highest = new TreeMap<>();
    /** The members that have announced themselves to this process. */
    private final Set<Member> heard = new HashSet<>();

    private long waitedMs;

    Marks(QuorumContext context, Peers peers) {
        this.context = context;
        this.peers = peers;
    }

    void raise(Uuid directoryId, Mark mark) {
        highest.merge(directoryId, mark, Mark::max);
    }

    Mark of(Uuid directoryId) {
        return highest.getOrDefault(directoryId, Mark.NONE);
    }

    QuorumMessage.KnownMarks of(Members members) {
        return new QuorumMessage.KnownMarks(members.all().stream()
                .map(Member::directoryId)
                .map(id -> new MarkData(id, of(id).term(), of(id).index()))
                .toList());
    }

    void onAnnounce(Member from) {
        heard.add(from);
    }

    boolean hasHeard(Member member) {
        return heard.contains(member);
    }

    /** Whether the engine may get a message of a member, which may make it vote or acknowledge. */
    boolean admits(Member sender, List<Member> voters) {
        if (peers.leader().isPresent()
                || voters.stream().allMatch(voter -> hasHeard(voter) || peers.refuses(voter.address()))) {
            waitedMs = PROBATION_MS;
        }
        return waitedMs >= PROBATION_MS && hasHeard(sender);
    }

    void tick(Members members) {
        waitedMs += context.tickMs();
        List<Member> all = members.all();
        highest.keySet()
                .removeIf(id ->
                        all.stream().noneMatch(member -> member.directoryId().equals(id)));
        heard.removeIf(member -> !all.contains(member) && peers.find(member).isEmpty());
    }
}
