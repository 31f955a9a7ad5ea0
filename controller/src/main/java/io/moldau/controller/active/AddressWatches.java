package io.moldau.controller.active;

import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.controller.store.BrokerNode;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.StoredNode;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Notices a broker that changes the advertised listeners in its registration, which the list of brokers does not show.
 * Lives on the controller's loop, for one controller epoch.
 */
final class AddressWatches {

    private final EpochReads reads;
    private final Runnable onChanged;
    private final Set<Integer> watched = new HashSet<>();
    private Map<Integer, BrokerRegistration> known = Map.of();

    /** @param onChanged has the registrations read again */
    AddressWatches(EpochReads reads, Runnable onChanged) {
        this.reads = reads;
        this.onChanged = onChanged;
    }

    /** Watches these brokers from now on, and compares with these registrations. */
    void onRegistered(Map<Integer, BrokerRegistration> registered) {
        known = registered;
        registered.keySet().stream().filter(watched::add).forEach(this::watch);
    }

    private void watch(int id) {
        reads.store()
                .read(
                        StorePaths.broker(id),
                        reads.lifetime().bind(() -> watch(id)),
                        reads.then(found ->
                                found.filter(node -> hasMoved(id, node)).ifPresent(node -> onChanged.run())));
    }

    private boolean hasMoved(int id, StoredNode node) {
        BrokerRegistration before = known.get(id);
        Outcome<BrokerRegistration> now = Outcome.done(node).map(found -> BrokerNode.decode(id, found));
        return before != null
                && now.isDone()
                && now.value().epoch() == before.epoch()
                && !now.value().endpoints().equals(before.endpoints());
    }
}
