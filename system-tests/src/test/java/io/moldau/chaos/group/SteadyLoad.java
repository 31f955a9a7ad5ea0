package io.moldau.chaos.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.process.KafkaClients;
import io.moldau.process.Limits;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/** Writes a record to each partition of a topic at a fixed period. The values count from 0, through all partitions. */
final class SteadyLoad implements AutoCloseable {

    private final KafkaProducer<String, String> producer;
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final Queue<Exception> failures = new ConcurrentLinkedQueue<>();
    private final Future<?> writing;

    /** The writing thread's, until that has ended. */
    private int written;

    SteadyLoad(String bootstrap, String topic, int partitions, int periodMs) {
        producer = KafkaClients.at(bootstrap)
                .with("delivery.timeout.ms", Limits.HANG_MS)
                .with("linger.ms", 5)
                .producer();
        writing = thread.scheduleWithFixedDelay(() -> write(topic, partitions), 0, periodMs, TimeUnit.MILLISECONDS);
    }

    private void write(String topic, int partitions) {
        for (int partition = 0; partition < partitions; partition++) {
            Future<?> unused = producer.send(
                    new ProducerRecord<>(topic, partition, null, Integer.toString(written++)), (stored, failure) -> {
                        if (failure != null) {
                            failures.add(failure);
                        }
                    });
        }
    }

    /** Stops writing, and returns the number of records, all of which are acknowledged. */
    int finish() throws InterruptedException {
        assertThat(writing).isNotDone();
        thread.shutdown();
        assertThat(thread.awaitTermination(Limits.HANG_MS, TimeUnit.MILLISECONDS))
                .isTrue();
        producer.flush();
        assertThat(failures).isEmpty();
        return written;
    }

    @Override
    public void close() {
        thread.shutdownNow();
        producer.close(Duration.ZERO);
    }
}
