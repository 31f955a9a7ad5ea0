package io.moldau.cli.records;

import io.moldau.config.ShareConsumerConfig;
import io.moldau.consumer.AcknowledgeType;
import io.moldau.consumer.Deserializers;
import io.moldau.consumer.ShareConsumer;
import io.moldau.consumer.ShareConsumers;
import io.moldau.consumer.ShareRecord;
import io.moldau.consumer.WakeupException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.report.records.ConsumerReader;
import io.moldau.report.records.RecordReader.Incoming;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;

/** A {@link GroupReader} in a share group: a commit acknowledges records, and closing releases all others. */
public final class ShareConsumerReader implements GroupReader {
    private static final int USUAL_POLL_RECORDS = 500;

    private final AcknowledgeType answer;
    private final ShareConsumer<byte[], byte[]> consumer;
    private final Duration timeout;
    private final PrintStream err;
    private final IdentityHashMap<Incoming, ShareRecord<byte[], byte[]>> polled = new IdentityHashMap<>();

    /**
     * Opens a consumer, which {@link #close} closes.
     *
     * @param properties after {@link #configure}
     * @param answer for each committed record
     * @param err learns of acknowledged records that may come again
     */
    public ShareConsumerReader(Map<String, String> properties, AcknowledgeType answer, PrintStream err) {
        this.answer = answer;
        ShareConsumerConfig config = ShareConsumerConfig.of(properties);
        this.consumer = ShareConsumers.open(config, Deserializers.bytes(), Deserializers.bytes());
        this.timeout = Duration.ofMillis(config.consumer().apiTimeoutMs());
        this.err = err;
    }

    /** Adds the properties of a reader that prints at most {@code max} records; the highest long for no limit. */
    public static void configure(Map<String, String> properties, long max) {
        // Only records that were printed are acknowledged.
        properties.put("share.acknowledgement.mode", "explicit");
        if (max != Long.MAX_VALUE) {
            // A record that is locked and not printed has used up one of its deliveries.
            properties.putIfAbsent("share.acquire.mode", "record_limit");
            properties.putIfAbsent("max.poll.records", Long.toString(Math.max(1, Math.min(max, USUAL_POLL_RECORDS))));
        }
    }

    @Override
    public int deliveryCount(Incoming record) {
        return Objects.requireNonNull(polled.get(record)).deliveryCount();
    }

    @Override
    public void subscribe(List<String> topics) {
        consumer.subscribe(topics);
    }

    @Override
    public void subscribe(Pattern topics) {
        throw new UnsupportedOperationException("a share group has no patterns");
    }

    @Override
    public List<Incoming> poll(Duration pollTimeout) {
        polled.clear();
        List<Incoming> records = new ArrayList<>();
        try {
            for (ShareRecord<byte[], byte[]> record : consumer.poll(pollTimeout)) {
                Incoming incoming = ConsumerReader.incoming(record.record());
                polled.put(incoming, record);
                records.add(incoming);
            }
        } catch (WakeupException e) {
            // The caller sees the request to stop.
        }
        return records;
    }

    /** A queue has no end: other members may release records at any time. */
    @Override
    public boolean isAtEnd() {
        return false;
    }

    @Override
    public void commit(List<Incoming> done) {
        done.forEach(record -> consumer.acknowledge(Objects.requireNonNull(polled.get(record)), answer));
        GroupConsumerReader.uninterrupted(() -> consumer.commitSync(timeout)).forEach((partition, error) -> {
            if (error != ErrorCode.NONE) {
                err.println("warning: printed records of " + partition + " may be delivered again: " + error.message());
            }
        });
    }

    @Override
    public void wakeup() {
        consumer.wakeup();
    }

    @Override
    public void close() {
        consumer.close();
    }
}
