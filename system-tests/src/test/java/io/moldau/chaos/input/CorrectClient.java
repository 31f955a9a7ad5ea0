package io.moldau.chaos.input;

import io.moldau.process.KafkaClients;
import io.moldau.process.Limits;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.LongSerializer;
import org.apache.kafka.common.serialization.VoidDeserializer;
import org.apache.kafka.common.serialization.VoidSerializer;
import org.jspecify.annotations.Nullable;

/**
 * A correct client besides those that send bad input, on its own thread: it produces one record at a time, up to a
 * hundred in a second, consumes it, and reports any error, gap or delay. {@link #finish} ends it.
 */
final class CorrectClient {

    private static final long PAUSE_NS = 10_000_000;

    private final Thread thread = new Thread(this::run, "correct-client");
    private final String bootstrap;
    private final Duration maxDelay;
    private final TopicPartition partition;
    private volatile boolean ending;
    private volatile long confirmed;
    private volatile @Nullable Throwable failure;

    private CorrectClient(String bootstrap, String topic, Duration maxDelay) {
        this.maxDelay = maxDelay;
        this.bootstrap = bootstrap;
        this.partition = new TopicPartition(topic, 0);
    }

    static CorrectClient start(String bootstrap, String topic, Duration maxDelay) {
        CorrectClient correctClient = new CorrectClient(bootstrap, topic, maxDelay);
        correctClient.thread.start();
        return correctClient;
    }

    /**
     * Stops the client.
     *
     * @return how many records it has produced and consumed
     * @throws AssertionError if it had an error, a gap or a delay
     */
    long finish() throws InterruptedException {
        ending = true;
        thread.join();
        if (failure != null) {
            throw new AssertionError("the correct client failed after " + confirmed + " records", failure);
        }
        return confirmed;
    }

    private void run() {
        try (var producer = KafkaClients.at(bootstrap)
                        .with("acks", "all")
                        .with("linger.ms", 0)
                        .with("request.timeout.ms", Limits.HANG_MS)
                        .with("retries", 0)
                        .with("enable.idempotence", false)
                        .producer(new VoidSerializer(), new LongSerializer());
                var consumer = KafkaClients.at(bootstrap)
                        .with("auto.offset.reset", "none")
                        .with("fetch.max.wait.ms", 100)
                        .consumer(new VoidDeserializer(), new LongDeserializer())) {
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            while (!ending) {
                long next = confirmed;
                producer.send(new ProducerRecord<>(partition.topic(), 0, null, next))
                        .get(maxDelay.toMillis(), TimeUnit.MILLISECONDS);
                awaitRecord(consumer, next);
                confirmed = next + 1;
                LockSupport.parkNanos(PAUSE_NS); // the other clients need the processors, too
            }
        } catch (Exception | AssertionError e) {
            failure = e;
        }
    }

    private void awaitRecord(KafkaConsumer<Void, Long> consumer, long expected) {
        long deadline = System.nanoTime() + maxDelay.toNanos();
        while (System.nanoTime() < deadline) {
            for (ConsumerRecord<Void, Long> record : consumer.poll(Duration.ofMillis(100))) {
                if (record.offset() != expected || record.value() != expected) {
                    throw new AssertionError("expected " + expected + " and read " + record);
                }
                return;
            }
        }
        throw new AssertionError("record " + expected + " was not consumed within " + maxDelay);
    }
}
