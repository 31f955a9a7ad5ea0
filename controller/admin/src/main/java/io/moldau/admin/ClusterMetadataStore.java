package io.moldau.admin;

import io.moldau.admin.MetadataAdmin.MigrationStep;
import io.moldau.admin.QuorumDescription.Replica;
import io.moldau.config.HostPort;
import io.moldau.controller.migration.StoreKind;
import io.moldau.controller.store.StoredNode;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.AlterQuorumRequest;
import io.moldau.protocol.message.AlterQuorumResponse;
import io.moldau.protocol.message.DescribeQuorumResponse;
import io.moldau.protocol.message.DescribeQuorumResponse.Node;
import io.moldau.protocol.message.DescribeQuorumResponse.PartitionData;
import io.moldau.protocol.message.DescribeQuorumResponse.ReplicaState;
import io.moldau.protocol.message.MetadataLog;
import io.moldau.protocol.message.MigrateMetadataRequest;
import io.moldau.protocol.message.MigrateMetadataResponse;
import io.moldau.protocol.message.ReadMetadataRequest;
import io.moldau.protocol.message.ReadMetadataResponse;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** {@link MetadataAdmin} over Kafka's protocol and Moldau's own APIs. */
final class ClusterMetadataStore implements MetadataAdmin {
    private final RequestRouter router;

    ClusterMetadataStore(RequestRouter router) {
        this.router = router;
    }

    @Override
    public CompletableFuture<Optional<QuorumDescription>> quorum() {
        return router.sendToAny(MetadataLog.DESCRIBE, DescribeQuorumResponse.class)
                .thenApply(answer -> Optional.of(description(answer)))
                .exceptionallyCompose(failure -> Futures.unwrap(failure) instanceof ApiException refused
                                && refused.error() == ErrorCode.UNSUPPORTED_VERSION
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : CompletableFuture.failedFuture(failure));
    }

    private static QuorumDescription description(DescribeQuorumResponse answer) {
        ResponseErrors.check(answer.errorCode(), answer.errorMessage());
        PartitionData log = answer.topics().get(0).partitions().get(0);
        ResponseErrors.check(log.errorCode(), log.errorMessage());
        List<Replica> voters = replicas(log.currentVoters(), answer.nodes());
        Replica leader = voters.stream()
                .filter(voter -> voter.id() == log.leaderId())
                .findFirst()
                .orElseThrow(
                        () -> new ApiException(ErrorCode.LEADER_NOT_AVAILABLE, "the leader is leaving the quorum"));
        return new QuorumDescription(
                leader, log.leaderEpoch(), log.highWatermark(), voters, replicas(log.observers(), List.of()));
    }

    private static List<Replica> replicas(List<ReplicaState> states, List<Node> nodes) {
        return states.stream()
                .map(state -> new Replica(
                        state.replicaId(),
                        state.replicaDirectoryId(),
                        endpoints(state.replicaId(), nodes),
                        state.logEndOffset(),
                        state.lastFetchTimestamp(),
                        state.lastCaughtUpTimestamp()))
                .toList();
    }

    private static List<String> endpoints(int id, List<Node> nodes) {
        return nodes.stream()
                .filter(node -> node.nodeId() == id)
                .flatMap(node -> node.listeners().stream())
                .map(listener -> listener.name() + "://" + new HostPort(listener.host(), listener.port()))
                .toList();
    }

    @Override
    public CompletableFuture<Void> setVoter(int brokerId, boolean votes) {
        return router.sendToAny(new AlterQuorumRequest(brokerId, votes), AlterQuorumResponse.class)
                .thenAccept(answer -> ResponseErrors.check(answer.errorCode(), answer.errorMessage()));
    }

    @Override
    public CompletableFuture<MigrationStep> migrate(int brokerId, StoreKind target) {
        MigrateMetadataRequest request = new MigrateMetadataRequest(target == StoreKind.QUORUM);
        return router.sendToBroker(
                brokerId, request, request.apiKey().highestVersion(), MigrateMetadataResponse.class, answer -> {
                    ResponseErrors.check(answer.errorCode(), answer.errorMessage());
                    return new MigrationStep(answer.done(), answer.step());
                });
    }

    @Override
    public CompletableFuture<NavigableMap<String, StoredNode>> nodes() {
        return router.sendToAny(new ReadMetadataRequest(), ReadMetadataResponse.class)
                .thenApply(answer -> {
                    ResponseErrors.check(answer.errorCode(), answer.errorMessage());
                    NavigableMap<String, StoredNode> nodes = new TreeMap<>();
                    answer.nodes()
                            .forEach(node ->
                                    nodes.put(node.path(), new StoredNode(node.data(), node.version(), 0, 0, 0)));
                    return nodes;
                });
    }
}
