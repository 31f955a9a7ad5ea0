package io.moldau.producer;

import io.moldau.protocol.record.RecordHeader;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A serialized record between the thread that sent it and its batch. Immutable, except for its delivery. */
@SuppressWarnings("ArrayRecordComponent") // never compared; buffers would double what the collector copies
record PendingRecord(
        String topic,
        @Nullable Integer partition,

        byte @Nullable [] key,
        byte @Nullable [] value,
        List<RecordHeader> headers,
        Delivery delivery) {

    @Nullable
    ByteBuffer keyBuffer() {
        return key == null ? null : ByteBuffer.wrap(key);
    }

    @Nullable
    ByteBuffer valueBuffer() {
        return value == null ? null : ByteBuffer.wrap(value);
    }

    /** Fails a record that is not in a batch. */
    void fail(MemoryBudget budget, ProduceException cause) {
        budget.release(delivery.reservedUnits());
        delivery.fail(cause);
    }
}
