package io.moldau.producer;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** The batches for one broker in one request, at most one for each partition. */
final class LeaderRequest {

    /** A batch, and the queue to which it returns if it has to be retried. */
    record Sent(PartitionQueue queue, ProducerBatch batch) {}

    private final int leader;
    private final List<Cluster.PartitionData> parts = new ArrayList<>();
    private final List<Sent> sent = new ArrayList<>();
    private int bytes;

    LeaderRequest(int leader) {
        this.leader = leader;
    }

    int leader() {
        return leader;
    }

    List<Cluster.PartitionData> parts() {
        return parts;
    }

    List<Sent> sent() {
        return sent;
    }

    int recordCount() {
        return sent.stream().mapToInt(each -> each.batch().recordCount()).sum();
    }

    /** Whether the batch fits; the first one always does. */
    boolean hasRoom(int batchBytes, int maxBytes) {
        return parts.isEmpty() || bytes + batchBytes <= maxBytes;
    }

    void add(PartitionQueue queue, ProducerBatch batch, ByteBuffer encoded) {
        parts.add(new Cluster.PartitionData(queue.partition(), encoded));
        sent.add(new Sent(queue, batch));
        bytes += encoded.remaining();
    }
}
