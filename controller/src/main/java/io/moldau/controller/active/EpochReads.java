package io.moldau.controller.active;

import io.moldau.controller.store.BulkRead;
import io.moldau.controller.store.MetadataStore;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.StoredNode;
import io.moldau.protocol.runtime.Lifetime;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Reads of the store during one controller epoch. A read that fails may hide a change permanently, so it ends the
 * epoch; the next epoch reads everything.
 *
 * @param lifetime of the controller epoch
 * @param onFailure ends it
 */
record EpochReads(MetadataStore store, Lifetime lifetime, Consumer<Outcome<?>> onFailure) {

    /** Passes on what was read, unless the read failed or the epoch has ended. */
    <T> Consumer<Outcome<T>> then(Consumer<T> next) {
        return lifetime.bind(outcome -> {
            if (outcome.isDone()) {
                next.accept(outcome.value());
            } else {
                onFailure.accept(outcome);
            }
        });
    }

    /**
     * Reads all nodes below {@code parent}, now and each time one is added or deleted.
     *
     * @param onNodes receives them by path, at least one; a node that is handled and not deleted yet may come again
     */
    void watchNotifications(String parent, Consumer<Map<String, StoredNode>> onNodes) {
        store.children(parent, lifetime.bind(() -> watchNotifications(parent, onNodes)), then(names -> {
            if (!names.isEmpty()) {
                List<String> paths =
                        names.stream().map(name -> parent + "/" + name).toList();
                BulkRead.nodes(store, paths, then(onNodes));
            }
        }));
    }
}
