package io.moldau.broker.api.txn;

import io.moldau.broker.api.PermittingHandler;
import io.moldau.broker.coordinator.txn.TransactionMetadata;
import io.moldau.broker.network.Request;
import io.moldau.broker.security.acl.Access;
import io.moldau.broker.security.acl.Permission;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.DescribeTransactionsRequest;
import io.moldau.protocol.message.DescribeTransactionsResponse;
import io.moldau.protocol.message.DescribeTransactionsResponse.TopicData;
import io.moldau.protocol.message.DescribeTransactionsResponse.TransactionState;
import io.moldau.protocol.runtime.Gather;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Describes transactional ids. */
public final class DescribeTransactionsHandler implements PermittingHandler<DescribeTransactionsRequest, Set<String>> {

    private final TransactionCalls calls;

    public DescribeTransactionsHandler(TransactionCalls calls) {
        this.calls = calls;
    }

    @Override
    public Set<String> permit(Access access, Request request, DescribeTransactionsRequest message) {
        return access.denied(Permission.DESCRIBE_TRANSACTIONAL_ID, message.transactionalIds(), id -> id);
    }

    @Override
    public void handle(Request request, DescribeTransactionsRequest message, Set<String> denied) {
        Gather.<String, TransactionState>each(
                request.loop(),
                // An answer may be a thousand times as long as the id, so a repeated id gets only one.
                message.transactionalIds().stream().distinct().toList(),
                (id, reply) -> describe(request, denied, id, reply),
                states -> request.respond(DescribeTransactionsResponse.builder()
                        .transactionStates(states)
                        .build()));
    }

    private void describe(Request request, Set<String> denied, String id, Consumer<TransactionState> reply) {
        if (denied.contains(id)) {
            reply.accept(failed(id, ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED));
            return;
        }
        calls.call(
                id,
                coordinator -> {
                    TransactionMetadata metadata = coordinator.describe(id);
                    request.decide(access -> state(access, id, metadata), reply);
                },
                error -> reply.accept(failed(id, error)));
    }

    private static TransactionState failed(String id, ErrorCode error) {
        return TransactionState.builder()
                .transactionalId(id)
                .errorCode(error.code())
                .build();
    }

    private static TransactionState state(Access access, String id, @Nullable TransactionMetadata metadata) {
        if (metadata == null) {
            return failed(id, ErrorCode.TRANSACTIONAL_ID_NOT_FOUND);
        }
        Map<String, List<Integer>> topics = new TreeMap<>();
        for (TopicPartition partition : metadata.partitions()) {
            topics.computeIfAbsent(partition.topic(), topic -> new ArrayList<>())
                    .add(partition.partition());
        }
        return TransactionState.builder()
                .transactionalId(id)
                .transactionState(metadata.state().shownAs())
                .transactionTimeoutMs(metadata.timeoutMs())
                .transactionStartTimeMs(metadata.startMs())
                .producerId(metadata.producer().id())
                .producerEpoch(metadata.producer().epoch())
                .topics(topics.entrySet().stream()
                        .filter(topic -> access.allowsQuietly(Permission.DESCRIBE_TOPIC, topic.getKey()))
                        .map(topic -> new TopicData(topic.getKey(), topic.getValue()))
                        .toList())
                .build();
    }
}
