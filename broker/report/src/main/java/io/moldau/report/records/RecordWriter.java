package io.moldau.report.records;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Writes records to a topic: a producer for users, a fake in tests. */
public interface RecordWriter extends AutoCloseable {

    /** The partition and offset of a written record; {@code offset} is -1 with acks=0. */
    record Stored(String topic, int partition, long offset) {}

    /** A record to write; if {@code partition} is null the key determines it. */
    // Only passed on, never compared: arrays are safe here.
    @SuppressWarnings("ArrayRecordComponent")
    record Outgoing(
            String topic,
            @Nullable Integer partition,
            byte @Nullable [] key,
            byte @Nullable [] value,
            List<Header> headers) {}

    /** Sends a record, and blocks while too many are in flight. */
    CompletableFuture<Stored> send(Outgoing outgoing);

    /** Waits until every record is stored or has failed. */
    void flush();

    @Override
    void close();

    /** Opens a writer with producer properties. */
    interface Factory extends Function<Map<String, String>, RecordWriter> {}
}
