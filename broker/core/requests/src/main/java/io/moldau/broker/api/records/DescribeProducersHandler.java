package io.moldau.broker.api.records;

import io.moldau.broker.api.PermittingHandler;
import io.moldau.broker.api.records.PartitionCalls.Call;
import io.moldau.broker.log.producer.ActiveProducer;
import io.moldau.broker.network.Request;
import io.moldau.broker.partition.Partitions;
import io.moldau.broker.security.acl.Access;
import io.moldau.broker.security.acl.Permission;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.DescribeProducersRequest;
import io.moldau.protocol.message.DescribeProducersRequest.TopicRequest;
import io.moldau.protocol.message.DescribeProducersResponse;
import io.moldau.protocol.message.DescribeProducersResponse.PartitionResponse;
import io.moldau.protocol.message.DescribeProducersResponse.ProducerState;
import io.moldau.protocol.message.DescribeProducersResponse.TopicResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Answers DescribeProducers: the active producers of a partition and their open transactions (KIP-664). Any replica can
 * answer. Stateless.
 */
public final class DescribeProducersHandler implements PermittingHandler<DescribeProducersRequest, Set<String>> {

    private final Partitions partitions;

    public DescribeProducersHandler(Partitions partitions) {
        this.partitions = partitions;
    }

    @Override
    public Set<String> permit(Access access, Request request, DescribeProducersRequest body) {
        return access.denied(Permission.READ_TOPIC, body.topics(), TopicRequest::name);
    }

    @Override
    public void handle(Request request, DescribeProducersRequest body, Set<String> denied) {
        List<Call<Integer>> calls = new ArrayList<>();
        for (TopicRequest topic : body.topics()) {
            for (int partition : topic.partitionIndexes()) {
                calls.add(new Call<>(new TopicPartition(topic.name(), partition), partition));
            }
        }

        new PartitionCalls<Integer, PartitionResponse>(
                        denied,
                        (partition, index) -> answer(
                                index,
                                ErrorCode.NONE,
                                partition.log().producers().describe()),
                        (index, error) -> answer(index, error.error(), List.of()))
                .run(partitions, request, calls, answers -> request.respond(response(body, answers)));
    }

    private static PartitionResponse answer(int partition, ErrorCode error, List<ActiveProducer> producers) {
        return PartitionResponse.builder()
                .partitionIndex(partition)
                .errorCode(error.code())
                .activeProducers(producers.stream()
                        .map(producer -> new ProducerState(
                                producer.producerId(),
                                producer.epoch(),
                                producer.lastSequence(),
                                producer.lastTimestampMs(),
                                producer.coordinatorEpoch(),
                                producer.txnFirstOffset()))
                        .toList())
                .build();
    }

    private static DescribeProducersResponse response(DescribeProducersRequest body, List<PartitionResponse> answers) {
        return DescribeProducersResponse.builder()
                .topics(PartitionCalls.byTopic(
                        body.topics(),
                        topic -> topic.partitionIndexes().size(),
                        answers,
                        (topic, own) -> new TopicResponse(topic.name(), own)))
                .build();
    }
}
