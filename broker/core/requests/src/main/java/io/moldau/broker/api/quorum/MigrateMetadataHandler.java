package io.moldau.broker.api.quorum;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.network.Request;
import io.moldau.controller.migration.Migrator;
import io.moldau.controller.migration.StoreKind;
import io.moldau.controller.store.MigrationNode.Phase;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.MigrateMetadataRequest;
import io.moldau.protocol.message.MigrateMetadataResponse;
import java.util.concurrent.CompletableFuture;

/**
 * Starts a migration between ZooKeeper and the quorum, or says how far it is: the client repeats the request until it
 * is done. An API of Moldau's own.
 */
public final class MigrateMetadataHandler implements ApiHandler<MigrateMetadataRequest> {
    private final QuorumCalls calls;

    public MigrateMetadataHandler(QuorumCalls calls) {
        this.calls = calls;
    }

    @Override
    public void handle(Request request, MigrateMetadataRequest message) {
        StoreKind target = message.toQuorum() ? StoreKind.QUORUM : StoreKind.ZOOKEEPER;
        calls.answer(
                this, request, message, () -> CompletableFuture.completedFuture(response(advance(target), target)));
    }

    private Migrator.Status advance(StoreKind target) {
        Migrator migrator = calls.migrator();
        if (migrator != null) {
            migrator.advance(target);
            return migrator.status();
        } else if (calls.usesQuorum() == (target == StoreKind.QUORUM)) {
            return new Migrator.Status(target, Phase.ACTIVE);
        }
        throw new ApiException(
                ErrorCode.INVALID_REQUEST,
                "first restart the brokers, one by one, with both zookeeper.connect and quorum.voters");
    }

    private static ApiMessage response(Migrator.Status status, StoreKind target) {
        String step = switch (status.phase()) {
            case ACTIVE -> "The metadata is in " + status.store();
            case COPYING -> "Copying the metadata";
            case FROZEN -> "Copying the last changes; the cluster has no controller meanwhile";
            case RETIRED, RECEIVING, STARTING -> "Waiting for the brokers to register again";
        };
        return MigrateMetadataResponse.builder()
                .done(status.store() == target && status.phase() == Phase.ACTIVE)
                .step(step)
                .build();
    }
}
