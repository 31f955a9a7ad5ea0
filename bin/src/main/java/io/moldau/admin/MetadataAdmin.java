package io.moldau.admin;

import io.moldau.controller.migration.StoreKind;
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
}
