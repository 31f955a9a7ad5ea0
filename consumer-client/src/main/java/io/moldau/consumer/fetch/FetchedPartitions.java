package io.moldau.consumer.fetch;

import io.moldau.consumer.fetch.FetchSession.PartitionRequest;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.FetchResponse;
import io.moldau.protocol.message.FetchResponse.FetchableTopicResponse;
import io.moldau.protocol.message.FetchResponse.PartitionData;
import io.moldau.protocol.record.InvalidBatchException;
import io.moldau.protocol.record.MemoryRecords;
import io.moldau.protocol.record.RecordBatches;
import io.moldau.protocol.wire.Uuid;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads fetch responses. Stateless. */
final class FetchedPartitions {

    private static final Batches NONE = new Batches(Unpooled.EMPTY_BUFFER, 0, -1, -1, null);

    private FetchedPartitions() {}

    /**
     * The complete batches of one partition in a response.
     *
     * @param buffer part of the frame, not retained
     * @param nextOffset after the last batch
     * @param lastEpoch leader epoch of the last batch
     * @param defect why the batches cannot be read, or null
     */
    record Batches(
            ByteBuf buffer,
            int bytes,
            long nextOffset,
            int lastEpoch,
            @Nullable String defect) {

        /** The batches with a reference of their own. */
        ByteBuf retain() {
            return buffer.retainedSlice(buffer.readerIndex(), bytes);
        }
    }

    /** The response by partition; the request knows the names of topics that the response names by id. */
    static Map<TopicPartition, PartitionData> of(
            FetchResponse response, Map<TopicPartition, PartitionRequest> requested) {
        Map<Uuid, String> names = new HashMap<>();
        requested.forEach((partition, request) -> names.put(request.topicId(), partition.topic()));
        Map<TopicPartition, PartitionData> found = new LinkedHashMap<>();
        for (FetchableTopicResponse topic : response.responses()) {
            String name = topic.topic().isEmpty() ? names.get(topic.topicId()) : topic.topic();
            if (name != null) {
                topic.partitions().forEach(data -> found.put(new TopicPartition(name, data.partitionIndex()), data));
            }
        }
        return found;
    }

    /** Reads batch headers only. The next fetch gets a batch that is cut off at the end. */
    static Batches batches(PartitionData data) {
        if (!(data.records() instanceof MemoryRecords records) || records.sizeInBytes() == 0) {
            return NONE;
        }
        ByteBuf buffer = records.buffer();
        ByteBuffer bytes = buffer.nioBuffer();
        RecordBatches batches = new RecordBatches(bytes);
        long nextOffset = -1;
        int lastEpoch = -1;
        try {
            while (batches.next()) {
                nextOffset = batches.batch().nextOffset();
                lastEpoch = batches.batch().partitionLeaderEpoch();
            }
        } catch (InvalidBatchException e) {
            // The valid batches before the damage are returned first; the next response begins with the damage.
            if (nextOffset < 0) {
                return new Batches(buffer, 0, -1, -1, e.getMessage());
            }
        }
        if (nextOffset < 0) {
            return new Batches(
                    buffer, 0, -1, -1, "the broker sent " + bytes.remaining() + " bytes, less than one batch");
        }
        return new Batches(buffer, batches.nextPosition() - bytes.position(), nextOffset, lastEpoch, null);
    }
}
