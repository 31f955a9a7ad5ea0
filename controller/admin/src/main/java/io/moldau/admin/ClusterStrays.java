package io.moldau.admin;

import io.moldau.protocol.api.StrayAction;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.AlterStrayRequest;
import io.moldau.protocol.message.AlterStrayResponse;
import io.moldau.protocol.message.DescribeStraysRequest;
import io.moldau.protocol.message.DescribeStraysRequest.DescribedReplica;
import io.moldau.protocol.message.DescribeStraysResponse;
import io.moldau.protocol.message.DescribeStraysResponse.DescribedLog;
import io.moldau.protocol.message.OverridePartitionRequest;
import io.moldau.protocol.message.OverridePartitionResponse;
import io.moldau.protocol.wire.Uuid;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** {@link StrayAdmin} over Moldau's own APIs. */
record ClusterStrays(RequestRouter router) implements StrayAdmin {

    private static final int NO_LEADER = -1;
    private static final int ANY_EPOCH = -1;

    @Override
    public CompletableFuture<BrokerLogs> describe(int broker, Collection<TopicPartition> replicas) {
        var request = new DescribeStraysRequest(replicas.stream()
                .map(each -> new DescribedReplica(each.topic(), each.partition()))
                .toList());
        return router.gather(() -> CompletableFuture.completedFuture(Map.of(
                        broker,
                        router.sendToBroker(
                                broker,
                                request,
                                request.apiKey().highestVersion(),
                                DescribeStraysResponse.class,
                                answer -> {
                                    ResponseErrors.check(answer.errorCode(), answer.errorMessage());
                                    return new BrokerLogs(
                                            answer.logs().stream()
                                                    .map(log -> storedLog(broker, log))
                                                    .toList(),
                                            answer.offlineLogDirs());
                                }))))
                .thenApply(answers -> answers.all().get(0));
    }

    private static StoredLog storedLog(int broker, DescribedLog log) {
        return new StoredLog(
                broker,
                log.logDir(),
                log.directory(),
                log.alias(),
                new TopicPartition(log.topic(), log.partition()),
                log.topicId(),
                log.startOffset(),
                log.endOffset(),
                log.highestEpoch(),
                log.bytes(),
                log.lastTimestampMs(),
                log.setAsideMs(),
                log.reason(),
                log.remoteEndOffset());
    }

    @Override
    public CompletableFuture<Void> choose(StoredLog stray, String alias) {
        return alter(stray.broker(), of(StrayAction.CHOOSE, stray).alias(alias).build());
    }

    @Override
    public CompletableFuture<Void> discard(StoredLog stray) {
        return alter(stray.broker(), of(StrayAction.DISCARD, stray).build());
    }

    @Override
    public CompletableFuture<Void> setAside(int broker, Suspended partition) {
        return alter(broker, during(partition, AlterStrayRequest.builder().action(StrayAction.SET_ASIDE.code())));
    }

    @Override
    public CompletableFuture<Void> adopt(StoredLog stray, Suspended partition) {
        return alter(stray.broker(), during(partition, of(StrayAction.ADOPT, stray)));
    }

    private static AlterStrayRequest.Builder of(StrayAction action, StoredLog stray) {
        return AlterStrayRequest.builder()
                .action(action.code())
                .logDir(stray.logDir())
                .directory(stray.directory());
    }

    private static AlterStrayRequest during(Suspended suspended, AlterStrayRequest.Builder request) {
        return request.topic(suspended.partition().topic())
                .partition(suspended.partition().partition())
                .topicId(suspended.topicId())
                .leaderEpoch(suspended.leaderEpoch())
                .build();
    }

    private CompletableFuture<Void> alter(int broker, AlterStrayRequest request) {
        return router.retry(() -> router.sendToBroker(
                        broker, request, request.apiKey().highestVersion(), AlterStrayResponse.class, answer -> {
                            ResponseErrors.check(
                                    answer.errorCode(),
                                    new Route.ToBroker(broker).withBrokerName(answer.errorMessage()));
                            return answer;
                        }))
                .thenAccept(answer -> {});
    }

    @Override
    public CompletableFuture<Suspended> suspend(
            TopicPartition partition, Uuid topicId, List<Integer> replicas, int aboveEpoch) {
        return override(new OverridePartitionRequest(
                        partition.topic(), partition.partition(), topicId, ANY_EPOCH, replicas, NO_LEADER, aboveEpoch))
                .thenApply(epoch -> new Suspended(partition, topicId, epoch));
    }

    @Override
    public CompletableFuture<Integer> appoint(int broker, Suspended suspended) {
        TopicPartition partition = suspended.partition();
        int epoch = suspended.leaderEpoch();
        return override(new OverridePartitionRequest(
                partition.topic(), partition.partition(), suspended.topicId(), epoch, List.of(), broker, epoch));
    }

    private CompletableFuture<Integer> override(OverridePartitionRequest request) {
        return router.sendToController(
                        request,
                        request.apiKey().highestVersion(),
                        OverridePartitionResponse.class,
                        answer -> ResponseErrors.check(answer.errorCode(), answer.errorMessage()))
                .thenApply(OverridePartitionResponse::leaderEpoch);
    }
}
