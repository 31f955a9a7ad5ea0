package io.moldau.broker.api.tier;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.network.Request;
import io.moldau.broker.partition.PartitionShard;
import io.moldau.broker.partition.Partitions;
import io.moldau.broker.tier.recall.RecallChecks;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.CheckRecallRequest;

/** Answers CheckRecall: whether a replica has all records on its disk, so that the bucket's may go. Stateless. */
public final class CheckRecallHandler implements ApiHandler<CheckRecallRequest> {

    private final Partitions partitions;

    public CheckRecallHandler(Partitions partitions) {
        this.partitions = partitions;
    }

    @Override
    public void handle(Request request, CheckRecallRequest message) {
        var id = new TopicPartition(message.topic(), message.partition());
        PartitionShard shard = partitions.shardOf(id);
        request.on(shard.loop()).execute(() -> request.respond(RecallChecks.answer(shard.require(id), message)));
    }

    @Override
    public ApiMessage failure(CheckRecallRequest message, ApiException error) {
        return RecallChecks.refusal(error.error(), error.getMessage());
    }
}
