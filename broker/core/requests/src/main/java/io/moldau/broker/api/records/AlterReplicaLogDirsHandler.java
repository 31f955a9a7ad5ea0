package io.moldau.broker.api.records;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.log.store.LogStore;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.network.Request;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.AlterReplicaLogDirsRequest;
import io.moldau.protocol.message.AlterReplicaLogDirsRequest.AlterReplicaLogDir;
import io.moldau.protocol.message.AlterReplicaLogDirsRequest.AlterReplicaLogDirTopic;
import io.moldau.protocol.message.AlterReplicaLogDirsResponse;
import io.moldau.protocol.message.AlterReplicaLogDirsResponse.AlterReplicaLogDirPartitionResult;
import io.moldau.protocol.message.AlterReplicaLogDirsResponse.AlterReplicaLogDirTopicResult;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.runtime.Gather;
import io.moldau.protocol.runtime.Loop;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Answers AlterReplicaLogDirs: starts, redirects and cancels moves between log directories (KIP-113). Stateless. */
public final class AlterReplicaLogDirsHandler implements ApiHandler<AlterReplicaLogDirsRequest> {

    private final LogStore store;
    private final Loop storeLoop;
    private final Supplier<MetadataImage> metadata;

    /** @param storeLoop the loop of {@code store} */
    public AlterReplicaLogDirsHandler(LogStore store, Loop storeLoop, Supplier<MetadataImage> metadata) {
        this.store = store;
        this.storeLoop = storeLoop;
        this.metadata = metadata;
    }

    @Override
    public void handle(Request request, AlterReplicaLogDirsRequest body) {
        Map<TopicPartition, String> targets = targets(body);
        List<TopicPartition> partitions = List.copyOf(targets.keySet());
        storeLoop.execute(() -> Gather.<Map.Entry<TopicPartition, String>, ErrorCode>each(
                storeLoop,
                List.copyOf(targets.entrySet()),
                (move, done) -> store.move(
                        move.getKey(), move.getValue(), error -> done.accept(forClient(move.getKey(), error))),
                errors -> request.respond(response(partitions, errors))));
    }

    /** The last directory counts for a partition that the request names twice. */
    private static Map<TopicPartition, String> targets(AlterReplicaLogDirsRequest body) {
        Map<TopicPartition, String> targets = new LinkedHashMap<>();
        for (AlterReplicaLogDir dir : body.dirs()) {
            for (AlterReplicaLogDirTopic topic : dir.topics()) {
                topic.partitions().forEach(index -> targets.put(new TopicPartition(topic.name(), index), dir.path()));
            }
        }
        return targets;
    }

    private ErrorCode forClient(TopicPartition id, ErrorCode error) {
        return error == ErrorCode.REPLICA_NOT_AVAILABLE && metadata.get().partition(id.topic(), id.partition()) == null
                ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
                : error;
    }

    private static AlterReplicaLogDirsResponse response(List<TopicPartition> partitions, List<ErrorCode> errors) {
        Map<String, List<AlterReplicaLogDirPartitionResult>> topics = new LinkedHashMap<>();
        for (int i = 0; i < partitions.size(); i++) {
            topics.computeIfAbsent(partitions.get(i).topic(), topic -> new ArrayList<>())
                    .add(new AlterReplicaLogDirPartitionResult(
                            partitions.get(i).partition(), errors.get(i).code()));
        }
        return AlterReplicaLogDirsResponse.builder()
                .results(topics.entrySet().stream()
                        .map(topic -> new AlterReplicaLogDirTopicResult(topic.getKey(), topic.getValue()))
                        .toList())
                .build();
    }

    @Override
    public ApiMessage failure(AlterReplicaLogDirsRequest message, ApiException error) {
        List<TopicPartition> partitions = List.copyOf(targets(message).keySet());
        return response(partitions, Collections.nCopies(partitions.size(), error.error()));
    }
}
