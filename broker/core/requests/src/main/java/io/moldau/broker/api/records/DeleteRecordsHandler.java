package io.moldau.broker.api.records;

import io.moldau.broker.api.PermittingHandler;
import io.moldau.broker.coordinator.topics.InternalTopics;
import io.moldau.broker.network.Request;
import io.moldau.broker.partition.DeletionReply;
import io.moldau.broker.partition.PartitionShard;
import io.moldau.broker.partition.Partitions;
import io.moldau.broker.security.acl.Access;
import io.moldau.broker.security.acl.Permission;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.DeleteRecordsRequest;
import io.moldau.protocol.message.DeleteRecordsRequest.DeleteRecordsPartition;
import io.moldau.protocol.message.DeleteRecordsRequest.DeleteRecordsTopic;
import io.moldau.protocol.message.DeleteRecordsResponse;
import io.moldau.protocol.message.DeleteRecordsResponse.DeleteRecordsPartitionResult;
import io.moldau.protocol.message.DeleteRecordsResponse.DeleteRecordsTopicResult;
import io.moldau.protocol.runtime.Gather;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Answers DeleteRecords: deletes all records before an offset (KIP-107). Stateless. */
public final class DeleteRecordsHandler implements PermittingHandler<DeleteRecordsRequest, Set<String>> {

    private final Partitions partitions;

    public DeleteRecordsHandler(Partitions partitions) {
        this.partitions = partitions;
    }

    @Override
    public Set<String> permit(Access access, Request request, DeleteRecordsRequest body) {
        return access.denied(Permission.DELETE_TOPIC, body.topics(), DeleteRecordsTopic::name);
    }

    @Override
    public void handle(Request request, DeleteRecordsRequest body, Set<String> denied) {
        List<TopicPartition> ids = new ArrayList<>();
        List<DeleteRecordsPartition> requested = new ArrayList<>();
        for (DeleteRecordsTopic topic : body.topics()) {
            for (DeleteRecordsPartition partition : topic.partitions()) {
                ids.add(new TopicPartition(topic.name(), partition.partitionIndex()));
                requested.add(partition);
            }
        }
        Gather<DeleteRecordsPartitionResult> results =
                new Gather<>(request.loop(), ids.size(), all -> request.respond(response(body, all)));

        partitions.forEach(
                ids,
                (shard, index) -> delete(
                        request,
                        denied,
                        shard,
                        ids.get(index),
                        requested.get(index).offset(),
                        body.timeoutMs(),
                        (error, firstOffset) -> results.put(
                                index,
                                new DeleteRecordsPartitionResult(
                                        requested.get(index).partitionIndex(), firstOffset, error.code()))));
    }

    private static void delete(
            Request request,
            Set<String> denied,
            PartitionShard shard,
            TopicPartition id,
            long offset,
            int timeoutMs,
            DeletionReply reply) {
        if (denied.contains(id.topic())) {
            reply.accept(ErrorCode.TOPIC_AUTHORIZATION_FAILED, DeletionReply.NONE);
            return;
        }
        if (InternalTopics.contains(id.topic())) {
            // Only the coordinator of an internal topic deletes its records.
            reply.accept(ErrorCode.INVALID_TOPIC_EXCEPTION, DeletionReply.NONE);
            return;
        }
        try {
            shard.require(id).deleteRecordsBefore(offset, timeoutMs, reply);
        } catch (RuntimeException e) {
            reply.accept(request.errorOf(e).error(), DeletionReply.NONE);
        }
    }

    private static DeleteRecordsResponse response(
            DeleteRecordsRequest body, List<DeleteRecordsPartitionResult> results) {
        return DeleteRecordsResponse.builder()
                .topics(PartitionCalls.byTopic(
                        body.topics(),
                        topic -> topic.partitions().size(),
                        results,
                        (topic, own) -> new DeleteRecordsTopicResult(topic.name(), own)))
                .build();
    }
}
