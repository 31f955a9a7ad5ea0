package io.moldau.controller.migration;

import io.moldau.controller.store.ClusterIdNode;
import io.moldau.controller.store.ControllerNode;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;

/** The operations and paths that the steps of a migration share. */
final class MigrationOps {
    /** An ephemeral node in the source, of the broker that copies it. */
    static final String COPIER = StorePaths.MIGRATION + "/copier";

    /** A persistent controller's node that names no broker: while it exists, neither Moldau nor Kafka elects one. */
    static final StoreOp BLOCK_ELECTIONS = StoreOp.create(StorePaths.CONTROLLER, new ControllerNode(-1, 0).encode());

    static final StoreOp DELETE_CONTROLLER = delete(StorePaths.CONTROLLER);

    /** The cluster id of a store that is not in use. A Kafka broker prints it when it refuses to start. */
    static final String NO_CLUSTER = "none-see-moldau-migrate";

    private MigrationOps() {}

    /** An ephemeral node which shows that the broker with this session in the other store reaches this store, too. */
    static String readyPath(long otherSessionId) {
        return StorePaths.MIGRATION + "/ready-" + Long.toHexString(otherSessionId);
    }

    static StoreOp setClusterId(String clusterId) {
        return StoreOp.set(StorePaths.CLUSTER_ID, ClusterIdNode.encode(clusterId), StoreOp.ANY_VERSION);
    }

    static StoreOp delete(String path) {
        return new StoreOp.Delete(path, StoreOp.ANY_VERSION);
    }
}
