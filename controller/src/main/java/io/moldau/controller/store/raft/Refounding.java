package io.moldau.controller.store.raft;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * What the founder of a recovered quorum does in place of an operator: waits until the former quorum can have no
 * majority, and then makes each configured voter vote again. On the store's loop.
 */
final class Refounding {
    private final QuorumContext context;
    private final Peers peers;
    private final LocalMember local;
    private final QuorumAdmin admin;
    /** The brokers to add. Each is added once, so that an operator can remove it. */
    private final Set<Integer> missing = new TreeSet<>();

    private boolean adding;

    Refounding(QuorumContext context, Peers peers, LocalMember local, QuorumAdmin admin) {
        this.context = context;
        this.peers = peers;
        this.local = local;
        this.admin = admin;
    }

    /** The configured voters that may still vote in the former quorum. */
    List<Integer> absent() {
        Members first = local.membership().first();
        return peers.configured().keySet().stream()
                .filter(id -> peers.all()
                        .noneMatch(peer -> peer.member().id() == id
                                && Members.of(peer.announced().first()).equals(first)))
                .sorted()
                .toList();
    }

    void tick() {
        List<Integer> absent = absent();
        if (local.awaitsOthers() && absent.size() <= context.voters().size() / 2) {
            missing.addAll(peers.configured().keySet());
            local.found();
        }
        local.membership().members().voters().forEach(voter -> missing.remove(voter.id()));
        if (!adding) {
            missing.stream().filter(id -> !absent.contains(id)).findFirst().ifPresent(this::add);
        }
    }

    /** The next tick repeats a call that has failed. */
    private void add(int brokerId) {
        adding = true;
        var unused = admin.addVoter(brokerId).whenComplete((status, error) -> adding = false);
    }
}
