package io.moldau.admin;

import io.moldau.controller.migration.StoreKind;
import io.moldau.controller.store.StoredNode;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The store of a cluster's metadata: its quorum, and the migration from and to ZooKeeper. Results fail as those of
 * {@link Admin}.
 */
public interface MetadataAdmin {
    /** How far a migration is; {@code step} is a sentence for the operator. */
    record MigrationStep(boolean done, String step) {}

    /** The quorum; empty if the cluster uses ZooKeeper. */
    CompletableFuture<Optional<QuorumDescription>> quorum();

    /** Makes a broker a voter, or an observer. */
    CompletableFuture<Void> setVoter(int brokerId, boolean votes);

    /**
     * Lets a broker start a migration unless one runs or is done. Only that broker knows why its attempt has failed.
     */
    CompletableFuture<MigrationStep> migrate(int brokerId, StoreKind target);

    /**
     * The persistent nodes by path, with all secrets. They are read one after the other while the cluster runs. Needs
     * the inter-broker listener and the permission of a broker.
     */
    default CompletableFuture<NavigableMap<String, StoredNode>> nodes() {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("this client cannot read the nodes"));
    }
}
