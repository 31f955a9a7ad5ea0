package io.moldau.controller.store.raft;

import io.moldau.config.HostPort;
import io.moldau.protocol.wire.Uuid;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The brokers of quorums that this one is not in, and whether {@code quorum.voters} means them. That a broker calls
 * proves nothing: its quorum may remember this address from a former member. On the store's loop.
 */
final class ForeignQuorums {
    /** A configured voter that accepts connections has answered by then. */
    private static final long ANSWER_MS = 2_000;

    private final QuorumContext context;
    /** Since when each configured voter accepts connections, until a peer turns out to be that voter. */
    private final Map<Integer, Long> unexplainedSinceMs = new HashMap<>();
    /** When each quorum last called from an address that is not configured. */
    private final Map<Uuid, Long> calledMs = new HashMap<>();
    /** The configured voters that refuse this broker's messages, as those of another quorum. */
    private final Set<Integer> rejecting = new HashSet<>();

    ForeignQuorums(QuorumContext context) {
        this.context = context;
    }

    void onConnected(HostPort address) {
        votersAt(address)
                .forEach(id -> unexplainedSinceMs.put(id, context.clock().monotonicMs()));
    }

    void onRefused(HostPort address) {
        votersAt(address).forEach(this::forget);
    }

    void onRejected(HostPort address) {
        votersAt(address).forEach(rejecting::add);
    }

    /** A broker that has no quorum, or that of this one, has announced itself. */
    void onPeer(Member peer) {
        forget(peer.id());
        votersAt(peer.address()).forEach(this::forget);
    }

    private void forget(int voter) {
        unexplainedSinceMs.remove(voter);
        rejecting.remove(voter);
    }

    /**
     * Whether a caller is one of the configured voters. It may advertise another name than the configured one; then a
     * voter that accepts connections and has no other answer must be this caller.
     *
     * @param anyId whether the configured address may lead to a broker with another id, as that of a load balancer does
     */
    boolean isConfigured(Member caller, Uuid quorumId, boolean anyId) {
        if (votersAt(caller.address()).findAny().isPresent()) {
            return true;
        }
        long nowMs = context.clock().monotonicMs();
        calledMs.values().removeIf(ms -> nowMs - ms > ANSWER_MS);
        calledMs.put(quorumId, nowMs);
        return calledMs.size() == 1
                && unexplainedSinceMs.entrySet().stream()
                        .anyMatch(voter ->
                                (anyId || voter.getKey() == caller.id()) && nowMs - voter.getValue() >= ANSWER_MS);
    }

    /** The ids of the configured voters that are in another quorum, ascending. */
    List<Integer> rejecting() {
        return rejecting.stream().sorted().toList();
    }

    private Stream<Integer> votersAt(HostPort address) {
        return context.voters().entrySet().stream()
                .filter(voter -> voter.getValue().equals(address) && !address.equals(context.address()))
                .map(Map.Entry::getKey);
    }
}
