package io.moldau.report.records;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads records of one topic: a consumer for users, a fake in tests. For one thread. */
public interface RecordReader extends AutoCloseable {

    /** A record that was read. */
    // Only passed on, never compared: arrays are safe here.
    @SuppressWarnings("ArrayRecordComponent")
    record Incoming(
            String topic,
            int partition,
            long offset,
            long timestampMs,
            byte @Nullable [] key,
            byte @Nullable [] value,
            List<Header> headers) {}

    /** The first offset of each partition. */
    Map<Integer, Long> beginnings(String topic, List<Integer> partitions);

    /** The log end offset of each partition. */
    Map<Integer, Long> ends(String topic, List<Integer> partitions);

    /** The first offset of each partition with this timestamp or a later one, or the log end offset. */
    Map<Integer, Long> offsetsAt(String topic, List<Integer> partitions, long timestampMs);

    /** Starts to read partitions at these offsets. */
    void start(String topic, Map<Integer, Long> offsets);

    /** Waits for records, up to the timeout; returns none after it. */
    List<Incoming> poll(Duration timeout);

    /** The offset of the next record to read. */
    long position(String topic, int partition);

    @Override
    void close();

    /** Opens a reader with consumer properties. */
    interface Factory extends Function<Map<String, String>, RecordReader> {}
}
