package io.moldau.broker.api.quorum;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.network.Request;
import io.moldau.controller.migration.Migrator;
import io.moldau.controller.store.raft.QuorumAdmin;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.runtime.Loop;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Takes operators' requests about the quorum to the controller loop.
 *
 * @param admin null without {@code quorum.voters}
 * @param migrator null unless the broker has {@code zookeeper.connect} as well
 */
public record QuorumCalls(
        Loop loop, @Nullable QuorumAdmin admin, @Nullable Migrator migrator) {
    /** Whether the state of the cluster is in a quorum. On the loop. */
    boolean usesQuorum() {
        return migrator == null ? admin != null : migrator.usesQuorum();
    }

    QuorumAdmin requireAdmin() {
        if (admin == null) {
            throw usesZooKeeper();
        }
        return admin;
    }

    /** The error code is the one that clients get from Kafka with ZooKeeper. */
    static ApiException usesZooKeeper() {
        return new ApiException(
                ErrorCode.UNSUPPORTED_VERSION,
                "the cluster keeps its metadata in ZooKeeper, not in a quorum; moldau migrate moves it");
    }

    /** Runs {@code call} on the loop, and answers with its result or with the handler's response for its error. */
    <Q extends ApiMessage> void answer(
            ApiHandler<Q> handler, Request request, Q message, Supplier<CompletableFuture<ApiMessage>> call) {
        CompletableFuture<?> unused = CompletableFuture.completedFuture(true)
                .thenComposeAsync(begin -> call.get(), loop)
                .exceptionally(failure -> handler.failure(
                        message,
                        failure.getCause() instanceof ApiException error
                                ? error
                                : new ApiException(ErrorCode.UNKNOWN_SERVER_ERROR, failure.toString())))
                .thenAccept(request::respond);
    }
}
