package io.moldau.controller.store;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Optional;

/**
 * {@code /moldau_migration}: whether this store holds the state of its cluster. A store without this node does.
 *
 * @param epoch the number of the migration that brought the state here, brings it, or took it away; 0 before the first
 * @param brokers in the phases RETIRED and STARTING, the brokers that were live at the switch
 */
public record MigrationNode(Phase phase, int epoch, String clusterId, List<Integer> brokers) {
    /** The source of a migration goes from ACTIVE to RETIRED; only then the target goes from RECEIVING to ACTIVE. */
    public enum Phase {
        /** The cluster uses this store. */
        ACTIVE,
        /** The cluster uses this store while a broker copies it. */
        COPYING,
        /** No broker may write: a broker copies the last changes. */
        FROZEN,
        /** The other store has all nodes, and those here are obsolete. */
        RETIRED,
        /** The store is reserved for the cluster, and may have a part of its nodes. */
        RECEIVING,
        /** The brokers register in this store; there is no controller until all have. */
        STARTING;

        /** Whether brokers may read and write the state of the cluster here. */
        public boolean isUsable() {
            return this == ACTIVE || this == COPYING || this == STARTING;
        }

        /** Whether the state of the cluster is here; never true of both stores. */
        public boolean isAuthoritative() {
            return isUsable() || this == FROZEN;
        }
    }

    public MigrationNode {
        brokers = List.copyOf(brokers);
    }

    /** This node in another phase. */
    public MigrationNode in(Phase next) {
        return new MigrationNode(next, epoch, clusterId, brokers);
    }

    public byte[] encode() {
        ObjectNode root =
                Json.versioned(1).put("phase", phase.name()).put("epoch", epoch).put("cluster_id", clusterId);
        root.set("brokers", Json.ints(brokers));
        return Json.bytes(root);
    }

    /** Why a client of this store alone must not use it; empty if it may. */
    public Optional<String> problem() {
        return phase.isUsable()
                ? Optional.empty()
                : Optional.of(
                        "the cluster does not use this metadata store, which moldau migrate has marked as " + phase);
    }

    public static MigrationNode decode(byte[] data) {
        String what = StorePaths.MIGRATION;
        JsonNode root = Json.parse(what, data);
        try {
            return new MigrationNode(
                    Phase.valueOf(Json.requiredText(what, root, "phase")),
                    Json.requiredInt(what, root, "epoch"),
                    Json.requiredText(what, root, "cluster_id"),
                    Json.intList(what, root.path("brokers")));
        } catch (IllegalArgumentException e) {
            throw new MalformedNodeException(what + " has an unknown phase", e);
        }
    }
}
