package io.moldau.producer;

import io.moldau.config.ProducerConfig;
import io.moldau.producer.Cluster.PartitionData;
import io.moldau.producer.Cluster.PartitionResponse;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.ProduceRequest;
import io.moldau.protocol.message.ProduceRequest.PartitionProduceData;
import io.moldau.protocol.message.ProduceRequest.TopicProduceData;
import io.moldau.protocol.message.ProduceResponse;
import io.moldau.protocol.message.ProduceResponse.BatchIndexAndErrorMessage;
import io.moldau.protocol.message.ProduceResponse.PartitionProduceResponse;
import io.moldau.protocol.message.ProduceResponse.TopicProduceResponse;
import io.moldau.protocol.record.CompressionType;
import io.moldau.protocol.record.MemoryRecords;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Builds produce requests from batches, and reads the responses. Stateless. */
record ProduceMessages(@Nullable String transactionalId, short acks, int timeoutMs) {
    /** The highest version for partitions that are not to join a transaction, or were added to it before. */
    static final int MAX_VERSION = 11;

    /**
     * With this version a partition joins the transaction of the batch (KIP-890). Later ones name topics by id only.
     */
    static final int JOINS_TRANSACTION = 12;

    /** The first version for batches of format v2. */
    private static final int MIN_VERSION = 3;
    /** Brokers take zstd from this version on (KIP-110). */
    private static final int MIN_VERSION_ZSTD = 7;

    static int minVersion(ProducerConfig config) {
        return config.compressionType().equals(CompressionType.ZSTD.configName()) ? MIN_VERSION_ZSTD : MIN_VERSION;
    }

    /** The batches by topic. Their bytes are not copied, and need no release because they are on the heap. */
    ProduceRequest request(List<PartitionData> parts) {
        Map<String, List<PartitionProduceData>> topics = new LinkedHashMap<>();
        for (PartitionData part : parts) {
            topics.computeIfAbsent(part.partition().topic(), topic -> new ArrayList<>())
                    .add(PartitionProduceData.builder()
                            .index(part.partition().partition())
                            .records(new MemoryRecords(Unpooled.wrappedBuffer(part.batch())))
                            .build());
        }
        List<TopicProduceData> data = new ArrayList<>();
        topics.forEach((topic, partitions) -> data.add(
                TopicProduceData.builder().name(topic).partitionData(partitions).build()));
        return ProduceRequest.builder()
                .transactionalId(transactionalId)
                .acks(acks)
                .timeoutMs(timeoutMs)
                .topicData(data)
                .build();
    }

    List<PartitionResponse> answers(ProduceResponse response) {
        List<PartitionResponse> answers = new ArrayList<>();
        for (TopicProduceResponse topic : response.responses()) {
            for (PartitionProduceResponse partition : topic.partitionResponses()) {
                answers.add(new PartitionResponse(
                        new TopicPartition(topic.name(), partition.index()),
                        ErrorCode.of(partition.errorCode()),
                        partition.baseOffset(),
                        partition.logAppendTimeMs(),
                        message(partition)));
            }
        }
        return answers;
    }

    /** The first record with an error explains more than the message for the whole batch (KIP-467). */
    private static @Nullable String message(PartitionProduceResponse partition) {
        for (BatchIndexAndErrorMessage record : partition.recordErrors()) {
            if (record.batchIndexErrorMessage() != null) {
                return record.batchIndexErrorMessage();
            }
        }
        return partition.errorMessage();
    }
}
