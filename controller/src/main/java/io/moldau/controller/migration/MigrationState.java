package io.moldau.controller.migration;

import io.moldau.controller.store.MigrationNode;
import io.moldau.controller.store.MigrationNode.Phase;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;

/** A store's {@link MigrationNode} with its version. Each write of a migration depends on that version. */
record MigrationState(MigrationNode node, int version) {
    Phase phase() {
        return node.phase();
    }

    int epoch() {
        return node.epoch();
    }

    boolean hasClusterOf(MigrationState other) {
        return node.clusterId().equals(other.node.clusterId());
    }

    /** Fails a transaction if the store has left this state. */
    StoreOp fence() {
        return new StoreOp.Check(StorePaths.MIGRATION, version);
    }
}
