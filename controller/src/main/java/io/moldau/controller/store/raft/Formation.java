package io.moldau.controller.store.raft;

import io.moldau.protocol.message.quorum.QuorumMessage;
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
    private long reportedMs;
    private boolean refusing;

    Formation(QuorumContext context, Peers peers) {
        this.context = context;
        this.peers = peers;
        this.reportedMs = context.clock().monotonicMs();
    }

    private List<Integer> configured() {
        return List.copyOf(peers.configured().keySet());
    }

    /** The ids in {@code quorum.voters}, ascending; none if an empty quorum would take the place of a cluster's metadata. */
    List<Integer> configuredVoters() {
        return context.migrates() || context.clusterId().get() == null ? configured() : List.of();
    }

    /** What this broker waits for. */
    String whyNone() {
        List<String> obstacles = obstacles();
        return configuredVoters().isEmpty()
                ? lostMetadata() + " It has found no quorum: " + String.join("; ", obstacles)
                : "no quorum has formed yet: " + String.join("; ", obstacles);
    }

    private String lostMetadata() {
        return "the log directories belong to cluster " + context.clusterId().get() + ", but have no quorum.log."
                + " If quorum.voters is wrong, correct it. If that cluster uses ZooKeeper, set zookeeper.connect beside"
                + " quorum.voters and run moldau migrate. If all voters have lost the file, run `moldau recover`.";
    }

    private List<String> obstacles() {
        return configured().stream().flatMap(id -> obstacle(id).stream()).toList();
    }

    /** Ends the process if all configured voters run and none has a quorum, once they have all heard that. */
    private void refuseEmptyQuorum() {
        boolean allBlank = configured().stream()
                .map(this::heard)
                .allMatch(heard ->
                        heard.size() == 1 && heard.get(0).announced().first().equals(Members.NONE.data()));
        if (allBlank && !refusing) {
            refusing = true;
            context.loop()
                    .schedule(
                            2L * context.tickMs(),
                            () -> context.exit().accept("the quorum is empty: " + lostMetadata()));
        }
    }

    /**
     * The voters of a new quorum, if this broker is to form it: it has the lowest id, and every configured voter is
     * blank and lists the same voters. A majority would not do: a voter that has lost its disk and one that never ran
     * would form a second quorum.
     */
    Optional<Members> firstVoters() {
        if (configuredVoters().isEmpty()) {
            refuseEmptyQuorum();
        }
        List<String> obstacles = obstacles();
        if (obstacles.isEmpty() && configured().get(0) == context.brokerId()) {
            List<Member> voters =
                    configured().stream().map(id -> heard(id).get(0).member()).toList();
            return Optional.of(new Members(0, voters, List.of()));
        }
        long nowMs = context.clock().monotonicMs();
        if (!obstacles.isEmpty() && nowMs - reportedMs >= REPORT_MS) {
            reportedMs = nowMs;
            LOG.warn("{}", whyNone());
        }
        return Optional.empty();
    }

    private Optional<String> obstacle(int id) {
        List<Peers.Peer> heard = heard(id);
        if (id < 0) {
            return Optional.of("a voter with an id of its own must run at %s, and advertise that address"
                    .formatted(context.voters().get(id)));
        } else if (heard.isEmpty()) {
            return Optional.of("voter %d must run at %s, and advertise an address of its own"
                    .formatted(id, peers.configured().get(id)));
        } else if (heard.size() > 1) {
            return Optional.of(heard.stream().map(Peers.Peer::member).toList() + " have the same broker.id");
        }
        QuorumMessage.Announce announced = heard.get(0).announced();
        if (!announced.first().equals(Members.NONE.data())) {
            return Optional.of("voter " + id + " is in a quorum already");
        } else if (announced.configuredVoters().isEmpty()) {
            return Optional.of(
                    "voter " + id + " has the logs of a cluster and no quorum.log, so it forms no empty quorum;"
                            + " `moldau recover` rebuilds the metadata");
        }
        return announced.configuredVoters().equals(configured())
                ? Optional.empty()
                : Optional.of("quorum.voters has the ids %s on broker %d, but %s here"
                        .formatted(announced.configuredVoters(), id, configured()));
    }

    private List<Peers.Peer> heard(int id) {
        return peers.all().filter(peer -> peer.member().id() == id).toList();
    }
}
