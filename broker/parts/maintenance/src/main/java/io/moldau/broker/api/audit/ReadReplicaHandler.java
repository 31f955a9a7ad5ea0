package io.moldau.broker.api.audit;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.maintenance.audit.ReplicaReads;
import io.moldau.broker.network.Request;
import io.moldau.broker.partition.PartitionShard;
import io.moldau.broker.partition.Partitions;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.ReadReplicaRequest;
import io.moldau.protocol.message.ReadReplicaResponse;
import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.Loop;
import java.util.concurrent.CompletableFuture;

/** Answers ReadReplica: the checksum of the first batches of a range, and on request these batches. Stateless. */
public final class ReadReplicaHandler implements ApiHandler<ReadReplicaRequest> {
    private final Partitions partitions;
    private final Background threads;

    public ReadReplicaHandler(Partitions partitions, Background threads) {
        this.partitions = partitions;
        this.threads = threads;
    }

    @Override
    public void handle(Request request, ReadReplicaRequest message) {
        var id = new TopicPartition(message.topic(), message.partition());
        PartitionShard shard = partitions.shardOf(id);
        Loop loop = request.on(shard.loop());
        loop.execute(() -> {
            CompletableFuture<ReadReplicaResponse> answer =
                    ReplicaReads.answer(shard.require(id).log(), threads, message);
            var unused = answer.whenComplete((response, error) -> loop.execute(() -> request.respond(answer.join())));
        });
    }

    @Override
    public ApiMessage failure(ReadReplicaRequest message, ApiException error) {
        return ReadReplicaResponse.builder()
                .errorCode(error.error().code())
                .errorMessage(error.getMessage())
                .nextOffset(Long.MAX_VALUE)
                .build();
    }
}
