package io.moldau.admin;

import io.moldau.admin.CoordinatorDescription.CheckpointDescription;
import io.moldau.admin.CoordinatorDescription.RecoveryDescription;
import io.moldau.protocol.message.DescribeCoordinatorsRequest;
import io.moldau.protocol.message.DescribeCoordinatorsResponse;
import io.moldau.protocol.message.DescribeCoordinatorsResponse.CoordinatorRecovery;
import io.moldau.protocol.message.DescribeCoordinatorsResponse.CoordinatorReplica;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** {@link CoordinatorAdmin} over an API of Moldau's own: sends the request to every broker that supports it. */
final class ClusterCoordinators implements CoordinatorAdmin {

    private final RequestRouter router;

    ClusterCoordinators(RequestRouter router) {
        this.router = router;
    }

    @Override
    public CompletableFuture<PartialResult<List<CoordinatorDescription>>> describe() {
        return router.sendToEach(this::describe)
                .thenApply(answers -> answers.map(replicas -> replicas.stream()
                        .sorted(Comparator.comparing(CoordinatorDescription::topic)
                                .thenComparing(CoordinatorDescription::partition)
                                .thenComparing(CoordinatorDescription::broker))
                        .toList()));
    }

    private CompletableFuture<List<CoordinatorDescription>> describe(int broker) {
        DescribeCoordinatorsRequest request =
                DescribeCoordinatorsRequest.builder().build();
        return router.sendToBroker(
                        broker,
                        request,
                        request.apiKey().highestVersion(),
                        DescribeCoordinatorsResponse.class,
                        answer -> {
                            ResponseErrors.check(answer.errorCode());
                            return answer.replicas().stream()
                                    .map(replica -> description(replica, broker))
                                    .toList();
                        })
                .exceptionally(Futures::nothingIfUnsupported);
    }

    private static CoordinatorDescription description(CoordinatorReplica replica, int broker) {
        return new CoordinatorDescription(
                replica.topic(),
                replica.partition(),
                broker,
                replica.active(),
                replica.leaderEpoch(),
                replica.logEndOffset(),
                replica.checkpointOffset() < 0
                        ? null
                        : new CheckpointDescription(
                                replica.checkpointOffset(), replica.checkpointTakenAtMs(), replica.checkpointRecords()),
                recovery(replica.recovery()));
    }

    private static @Nullable RecoveryDescription recovery(@Nullable CoordinatorRecovery last) {
        return last == null
                ? null
                : new RecoveryDescription(
                        last.checkpointOffset() < 0 ? null : last.checkpointOffset(),
                        last.checkpointRecords(),
                        last.replayedRecords(),
                        last.durationMs());
    }
}
