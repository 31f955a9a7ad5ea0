package io.moldau.controller.active;

import io.moldau.controller.store.BulkRead;
import io.moldau.controller.store.MetadataStore;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.StoreError;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StoredNode;
import io.moldau.protocol.runtime.Lifetime;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads of the store during one controller epoch. A read that fails may hide a change permanently, so it ends the
 * epoch; the next epoch reads everything.
 *
 * @param lifetime of the controller epoch
 * @param onFailure ends it
 */
record EpochReads(MetadataStore store, Lifetime lifetime, Consumer<Outcome<?>> onFailure) {

    private static final Logger LOG = LoggerFactory.getLogger(EpochReads.class);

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

    /**
     * Changes or deletes the node in which a tool has ordered something. If the version differs, the tool has written
     * another order, which a watch reports.
     *
     * @param onStored runs if the operation has succeeded
     */
    void answerTool(StoreOp op, Runnable onStored) {
        store.commit(List.of(op), lifetime.bind(outcome -> {
            if (outcome.isDone()) {
                onStored.run();
            } else if (outcome.failedWith(StoreError.CONNECTION_LOSS)) {
                onFailure.accept(outcome);
            } else if (!outcome.failedWith(StoreError.BAD_VERSION) && !outcome.failedWith(StoreError.NO_NODE)) {
                LOG.warn("{} stays as it is: {}", op.path(), outcome);
            }
        }));
    }
}
