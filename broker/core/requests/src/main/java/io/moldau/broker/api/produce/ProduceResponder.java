package io.moldau.broker.api.produce;

import io.moldau.broker.api.LeaderHints;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.network.Request;
import io.moldau.broker.partition.AppendReply;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.ProduceRequest;
import io.moldau.protocol.message.ProduceRequest.TopicProduceData;
import io.moldau.protocol.message.ProduceResponse;
import io.moldau.protocol.message.ProduceResponse.BatchIndexAndErrorMessage;
import io.moldau.protocol.message.ProduceResponse.LeaderIdAndEpoch;
import io.moldau.protocol.message.ProduceResponse.NodeEndpoint;
import io.moldau.protocol.message.ProduceResponse.PartitionProduceResponse;
import io.moldau.protocol.message.ProduceResponse.TopicProduceResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Turns the results of the partitions into the response that the producer's {@code acks} calls for. */
final class ProduceResponder {
    private static final int STORAGE_ERROR_SINCE = 4;

    private final Request request;
    private final ProduceRequest body;
    private final List<TopicPartition> ids;
    private final Supplier<MetadataImage> cluster;

    /** @param ids the partitions of the request, in its order */
    ProduceResponder(Request request, ProduceRequest body, List<TopicPartition> ids, Supplier<MetadataImage> cluster) {
        this.request = request;
        this.body = body;
        this.ids = ids;
        this.cluster = cluster;
    }

    /**
     * Completes the request.
     *
     * @param replies one per partition, in the order of the request
     */
    void send(List<AppendReply> replies) {
        if (body.acks() == 0) {
            sendNothing(replies);
        } else {
            request.respond(response(replies));
        }
    }

    /** With acks=0 there is no response: only a closed connection makes the client refresh its metadata. */
    private void sendNothing(List<AppendReply> replies) {
        for (AppendReply reply : replies) {
            if (reply.error() != ErrorCode.NONE) {
                request.disconnect("produce with acks=0 failed: " + reply.error());
                return;
            }
        }
        request.respondNothing();
    }

    private ProduceResponse response(List<AppendReply> replies) {
        LeaderHints hints = new LeaderHints(
                cluster.get(),
                request.listener(),
                request.header().apiVersion() >= ProduceResponse.NODE_ENDPOINTS_SINCE);
        int next = 0;
        List<TopicProduceResponse> topics = new ArrayList<>(body.topicData().size());
        for (TopicProduceData topic : body.topicData()) {
            List<PartitionProduceResponse> answers =
                    new ArrayList<>(topic.partitionData().size());
            for (int end = next + topic.partitionData().size(); next < end; next++) {
                answers.add(answer(ids.get(next).topic(), ids.get(next).partition(), replies.get(next), hints));
            }
            topics.add(new TopicProduceResponse(topic.name(), topic.topicId(), answers));
        }
        return ProduceResponse.builder()
                .responses(topics)
                .nodeEndpoints(hints.nodes(node -> new NodeEndpoint(node.id(), node.host(), node.port(), node.rack())))
                .build();
    }

    private PartitionProduceResponse answer(String topic, int partition, AppendReply reply, LeaderHints hints) {
        PartitionProduceResponse.Builder answer = PartitionProduceResponse.builder()
                .index(partition)
                .errorCode(known(reply.error()).code())
                .baseOffset(reply.baseOffset())
                .logAppendTimeMs(reply.logAppendTimeMs())
                .logStartOffset(reply.logStartOffset())
                .recordErrors(recordErrors(reply))
                .errorMessage(reply.message());
        hints.forError(reply.error(), topic, partition)
                .ifPresent(known -> answer.currentLeader(new LeaderIdAndEpoch(known.leader(), known.leaderEpoch())));
        return answer.build();
    }

    /** An older producer would give up at an error that it does not know, and retries at this one. */
    private ErrorCode known(ErrorCode error) {
        return error == ErrorCode.KAFKA_STORAGE_ERROR && request.header().apiVersion() < STORAGE_ERROR_SINCE
                ? ErrorCode.NOT_LEADER_OR_FOLLOWER
                : error;
    }

    private static List<BatchIndexAndErrorMessage> recordErrors(AppendReply reply) {
        return reply.badRecords().isEmpty()
                ? List.of()
                : reply.badRecords().stream()
                        .map(index -> new BatchIndexAndErrorMessage(index, reply.message()))
                        .toList();
    }
}
