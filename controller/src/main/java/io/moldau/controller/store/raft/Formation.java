package io.moldau.controller.store.raft;

import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides when a broker with an empty disk forms a new quorum, and says what it waits for. On the store's loop. */
final class Formation {

    private static final Logger LOG = LoggerFactory.getLogger(Formation.class);

    private static final long REPORT_MS = 15_000;

    private final QuorumContext context;
    private final Peers peers;
    private final List<Integer> configured;
    private long reportedMs;

    Formation(QuorumContext context, Peers peers) {
        this.context = context;
        this.peers = peers;
        this.configured = context.voters().keySet().stream().sorted().toList();
        this.reportedMs = context.clock().monotonicMs();
    }

    /** The ids in {@code quorum.voters}, ascending. */
    List<Integer> configuredVoters() {
        return configured;
    }

    /**
     * The voters of a new quorum, if this broker is to form it: it has the lowest id, and every configured voter is
     * blank and lists the same voters. A majority would not do: a voter that has lost its disk and one that never ran
     * would form a second quorum.
     */
    Optional<Members> firstVoters() {
        List<String> obstacles =
                configured.stream().flatMap(id -> obstacle(id).stream()).toList();
        if (obstacles.isEmpty() && configured.get(0) == context.brokerId()) {
            List<Member> voters =
                    configured.stream().map(id -> heard(id).get(0).member()).toList();
            return Optional.of(new Members(0, voters, List.of()));
        }
        long nowMs = context.clock().monotonicMs();
        if (!obstacles.isEmpty() && nowMs - reportedMs >= REPORT_MS) {
            reportedMs = nowMs;
            LOG.warn("no quorum has formed yet: {}", String.join("; ", obstacles));
        }
        return Optional.empty();
    }

    private Optional<String> obstacle(int id) {
        List<Peers.Peer> heard = heard(id);
        if (heard.isEmpty()) {
            return Optional.of("voter %d must run at %s, and advertise an address of its own"
                    .formatted(id, context.voters().get(id)));
        } else if (heard.size() > 1) {
            return Optional.of(heard.stream().map(Peers.Peer::member).toList() + " have the same broker.id");
        }
        QuorumMessage.Announce announced = heard.get(0).announced();
        if (!announced.first().equals(Members.NONE)) {
            return Optional.of("voter " + id + " is in a quorum already");
        }
        return announced.configuredVoters().equals(configured)
                ? Optional.empty()
                : Optional.of("quorum.voters has the ids %s on broker %d, but %s here"
                        .formatted(announced.configuredVoters(), id, configured));
    }

    private List<Peers.Peer> heard(int id) {
        return peers.all().filter(peer -> peer.member().id() == id).toList();
    }
}
