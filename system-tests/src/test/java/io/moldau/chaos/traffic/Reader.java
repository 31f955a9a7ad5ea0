package io.moldau.chaos.traffic;

import io.moldau.chaos.history.History;
import io.moldau.chaos.history.Read;
import io.moldau.chaos.history.Value;
import io.moldau.process.Limits;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.VoidDeserializer;
import org.jspecify.annotations.Nullable;

/** A consumer that reads all partitions from the beginning and adds every record to a history. */
public final class Reader {

    private static final Duration POLL = Duration.ofMillis(100);

    private final int id;
    private final Map<String, Object> settings;
    private final List<TopicPartition> partitions;
    private final History history;
    private final Thread thread = new Thread(this::run, "reader");
    private volatile boolean ending;
    private volatile @Nullable Throwable failure;

    public Reader(int id, String bootstrap, String topic, int partitions, History history) {
        this.id = id;
        this.partitions = IntStream.range(0, partitions)
                .mapToObj(partition -> new TopicPartition(topic, partition))
                .toList();
        this.history = history;
        this.settings = new HashMap<>(Map.of(
                "bootstrap.servers",
                bootstrap,
                "auto.offset.reset",
                "none", // an offset out of range is an error, not a reason to reset the position
                "metadata.max.age.ms",
                2_000, // a leader that is cut off from the cluster does not know that it is replaced
                "request.timeout.ms",
                3_000, // a leader that hangs or is cut off does not respond
                "socket.connection.setup.timeout.ms",
                1_000,
                "reconnect.backoff.ms",
                20,
                "reconnect.backoff.max.ms",
                100,
                "retry.backoff.ms",
                20,
                "retry.backoff.max.ms",
                20)); // see Writer
    }

    /** Adds settings of the consumer. Call before it reads. */
    public Reader with(Map<String, Object> more) {
        settings.putAll(more);
        return this;
    }

    /** Reads on a thread of its own until {@link #finish}, also while brokers fail. */
    public Reader start() {
        thread.start();
        return this;
    }

    public void finish() throws InterruptedException {
        ending = true;
        thread.join();
        check();
    }

    /** Throws if the reader has failed. */
    public void check() {
        if (failure != null) {
            throw new AssertionError("the reader failed", failure);
        }
    }

    /** Reads all partitions to their present ends, on the caller's thread. */
    public void readToEnd() {
        try (var consumer = consumer()) {
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
            long deadline = System.nanoTime() + Limits.HANG.toNanos();
            while (ends.entrySet().stream().anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
                if (System.nanoTime() > deadline) {
                    throw new AssertionError("could not read up to " + ends + " within " + Limits.HANG);
                }
                poll(consumer);
            }
        }
    }

    private void run() {
        try (var consumer = consumer()) {
            while (!ending) {
                poll(consumer);
            }
        } catch (RuntimeException e) {
            failure = e;
        }
    }

    private KafkaConsumer<Void, byte[]> consumer() {
        var consumer = new KafkaConsumer<>(settings, new VoidDeserializer(), new ByteArrayDeserializer());
        consumer.assign(partitions);
        consumer.seekToBeginning(partitions);
        return consumer;
    }

    private void poll(KafkaConsumer<Void, byte[]> consumer) {
        for (ConsumerRecord<Void, byte[]> record : consumer.poll(POLL)) {
            history.add(new Read(id, record.partition(), record.offset(), Value.parse(record.value())));
        }
    }
}
