package io.moldau.admin;

import io.moldau.protocol.wire.Uuid;
import java.util.List;
import java.util.stream.Stream;

/**
 * The quorum as its leader sees it.
 *
 * @param highWatermark how many entries of the log are committed
 * @param voters the leader is one of them
 * @param observers copy the state and do not vote
 */
public record QuorumDescription(
        Replica leader, int term, long highWatermark, List<Replica> voters, List<Replica> observers) {
    /** Many heartbeats, in Moldau as in KRaft. */
    private static final long MAX_SILENCE_MS = 3_000;

    /**
     * A voter or an observer.
     *
     * @param endpoints as {@code NAME://host:port}; empty for an observer
     * @param lastFetchMs the wall time at which the leader last heard of it, or −1
     * @param lastCaughtUpMs the wall time at which it last had all committed entries, or −1
     */
    public record Replica(
            int id, Uuid directoryId, List<String> endpoints, long endOffset, long lastFetchMs, long lastCaughtUpMs) {}

    /** The leader, the followers, then the observers. */
    public List<Replica> replicas() {
        return Stream.of(List.of(leader), voters, observers)
                .flatMap(List::stream)
                .distinct()
                .toList();
    }

    /** Leader, Follower or Observer. */
    public String role(Replica replica) {
        if (replica.equals(leader)) {
            return "Leader";
        }
        return voters.contains(replica) ? "Follower" : "Observer";
    }

    /** How many of the leader's entries it lacks. */
    public long lag(Replica replica) {
        return leader.endOffset() - replica.endOffset();
    }

    /** Whether the leader has heard of it lately. */
    public boolean answers(Replica replica) {
        return replica.equals(leader)
                || (replica.lastFetchMs() >= 0 && leader.lastFetchMs() - replica.lastFetchMs() <= MAX_SILENCE_MS);
    }

    /** How many more voters may fail while a majority remains. */
    public long spareVoters() {
        return Math.max(0, voters.stream().filter(this::answers).count() - (voters.size() / 2 + 1));
    }
}
