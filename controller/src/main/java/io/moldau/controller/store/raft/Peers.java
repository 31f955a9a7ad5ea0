package io.moldau.controller.store.raft;

import io.moldau.config.HostPort;
import io.moldau.protocol.message.quorum.QuorumMessage;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The other brokers as this one hears them: who is there, at which address, and who leads. On the store's loop. */
final class Peers {
    /** A broker that is silent for this long is forgotten. */
    private static final long FORGET_MS = 5_000;

    /** A broker with its last announcement. */
    record Peer(Member member, QuorumMessage.Announce announced, long heardMs) {}

    private final QuorumContext context;
    private final Map<HostPort, Peer> peers = new LinkedHashMap<>();
    /** When each address last refused a connection, unless a message has come from it since. */
    private final Map<HostPort, Long> refused = new HashMap<>();

    /** The id that was last announced from each configured address. */
    private final Map<HostPort, Integer> announcedIds = new HashMap<>();

    Peers(QuorumContext context) {
        this.context = context;
    }

    void onAnnounce(Member from, QuorumMessage.Announce announced) {
        peers.values().removeIf(peer -> peer.member().equals(from));
        peers.put(from.address(), new Peer(from, announced, context.clock().monotonicMs()));
        if (context.voters().containsValue(from.address())) {
            announcedIds.put(from.address(), from.id());
        }
    }

    /** The configured voters by ascending id. One whose id is open has a negative key until it announces an id of its own. */
    SortedMap<Integer, HostPort> configured() {
        SortedMap<Integer, HostPort> voters = new TreeMap<>(context.voters());
        context.voters().forEach((key, address) -> {
            if (key < 0 && voters.putIfAbsent(announcedIds.getOrDefault(address, key), address) == null) {
                voters.remove(key);
            }
        });
        return voters;
    }

    /** Whether a member still announces itself from another address: then one of the two runs on a cloned disk. */
    boolean isElsewhere(Member member) {
        long recentMs = context.clock().monotonicMs() - 3L * context.tickMs();
        return find(member)
                .filter(peer -> !peer.member().address().equals(member.address()) && peer.heardMs() > recentMs)
                .isPresent();
    }

    /** Forgets all announcements. */
    void clear() {
        peers.clear();
    }

    void onAlive(HostPort address) {
        refused.remove(address);
    }

    void onRefused(HostPort address) {
        peers.remove(address);
        refused.put(address, context.clock().monotonicMs());
    }

    boolean refuses(HostPort address) {
        return refused.containsKey(address);
    }

    void forgetSilent() {
        long limitMs = context.clock().monotonicMs() - FORGET_MS;
        peers.values().removeIf(peer -> peer.heardMs() < limitMs);
        refused.values().removeIf(refusedMs -> refusedMs < limitMs);
    }

    Stream<Peer> all() {
        return peers.values().stream();
    }

    Optional<Peer> find(Member member) {
        return all().filter(peer -> peer.member().equals(member)).findFirst();
    }

    /** The member with the address that it announces, which may be newer than the one in the log. */
    Member current(Member member) {
        return find(member).map(Peer::member).orElse(member);
    }

    /** Whether others hear a leader, and this broker none. */
    boolean leaderIsOutOfReach() {
        return leader().isEmpty() && all().anyMatch(peer -> peer.announced().term() > 0);
    }

    Optional<Peer> leader() {
        return all().filter(peer -> peer.announced().leads())
                .max(Comparator.comparingInt(peer -> peer.announced().term()));
    }
}
