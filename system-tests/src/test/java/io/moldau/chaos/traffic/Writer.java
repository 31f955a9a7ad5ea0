package io.moldau.chaos.traffic;

import io.moldau.chaos.history.History;
import io.moldau.chaos.history.Value;
import io.moldau.chaos.history.Write;
import io.moldau.chaos.history.Write.Outcome;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.VoidSerializer;
import org.jspecify.annotations.Nullable;

/**
 * A producer that writes numbered values to every partition in turn until {@link #finish}, also while brokers fail, and
 * adds the outcome of each write to a history. It has a thread of its own, and few records in flight at a time.
 */
public final class Writer {

    private static final int MAX_IN_FLIGHT = 64;
    private static final int LARGEST_BYTES = 2_000;

    private final int id;
    private final String topic;
    private final int partitions;
    private final boolean idempotent;
    private final Map<String, Object> settings = new HashMap<>();
    private final History history;
    private final Random chance;
    private final AtomicLong acknowledged = new AtomicLong();
    private final Semaphore inFlight = new Semaphore(MAX_IN_FLIGHT);
    private volatile int recordsPerSecond = Integer.MAX_VALUE;
    private final FutureTask<?> writing = new FutureTask<>(this::run, null);
    private volatile boolean ending;

    /** @param acks {@code all} for an idempotent producer that retries; {@code 1} for one without retries */
    public Writer(int id, String bootstrap, String topic, int partitions, String acks, History history, long seed) {
        this.id = id;
        this.topic = topic;
        this.partitions = partitions;
        this.idempotent = acks.equals("all");
        this.history = history;
        this.chance = new Random(seed);

        settings.put("bootstrap.servers", bootstrap);
        settings.put("acks", acks);
        settings.put("reconnect.backoff.ms", 20);
        settings.put("reconnect.backoff.max.ms", 100);
        settings.put("retry.backoff.ms", 20);
        // Kafka's clients ask the node that they are connecting to for metadata. If the back-off for metadata outgrows
        // that for connections, this is always the leader whose packets are lost.
        settings.put("retry.backoff.max.ms", 20);
        settings.put("metadata.max.age.ms", 2_000); // a leader that is cut off does not know its successor
        settings.put("socket.connection.setup.timeout.ms", 1_000);
        settings.put("request.timeout.ms", 3_000); // then the producer retries with the next leader
        settings.put("enable.idempotence", idempotent);
        if (!idempotent) {
            settings.put("retries", 0);
        }
    }

    /** Limits the rate of writes. Call before {@link #start}. */
    public Writer atMost(int perSecond) {
        recordsPerSecond = perSecond;
        return this;
    }

    /** Adds settings of the producer. Call before {@link #start}. */
    public Writer with(Map<String, Object> more) {
        settings.putAll(more);
        return this;
    }

    public Writer start() {
        new Thread(writing, "writer-" + id).start();
        return this;
    }

    /** How many writes have been acknowledged so far; any thread may call. */
    public long acknowledged() {
        return acknowledged.get();
    }

    /** Stops writing, waits for the outcome of every write, and closes the producer. Throws if it has failed. */
    public void finish() throws InterruptedException {
        ending = true;
        try {
            writing.get();
        } catch (ExecutionException e) {
            throw new AssertionError("writer " + id + " failed", e.getCause());
        }
    }

    private void run() {
        try (var producer = new KafkaProducer<>(settings, new VoidSerializer(), new ByteArraySerializer())) {
            long startNs = System.nanoTime();
            for (long count = 0; !ending; count++) {
                awaitTurn(startNs + count * TimeUnit.SECONDS.toNanos(1) / recordsPerSecond);
                inFlight.acquireUninterruptibly();
                send(producer, (int) (count % partitions), new Value(id, count / partitions));
            }
            inFlight.acquireUninterruptibly(MAX_IN_FLIGHT);
            producer.close(Duration.ofSeconds(30));
        }
    }

    private static void awaitTurn(long dueNs) {
        for (long leftNs = dueNs - System.nanoTime(); leftNs > 0; leftNs = dueNs - System.nanoTime()) {
            LockSupport.parkNanos(leftNs);
        }
    }

    private void send(KafkaProducer<Void, byte[]> producer, int partition, Value value) {
        byte[] content = value.toBytes(chance.nextInt(LARGEST_BYTES));
        long invokedNs = System.nanoTime();
        var unused = producer.send(new ProducerRecord<>(topic, partition, null, content), (metadata, error) -> {
            note(partition, value, invokedNs, metadata, error);
            inFlight.release();
        });
    }

    private void note(int partition, Value value, long invokedNs, RecordMetadata metadata, @Nullable Exception error) {
        Outcome outcome = error == null ? Outcome.OK : isNeverSent(error) ? Outcome.FAIL : Outcome.UNKNOWN;
        long offset = error == null ? metadata.offset() : -1;
        history.add(new Write(partition, value, idempotent, invokedNs, System.nanoTime(), outcome, offset));
        if (error == null) {
            acknowledged.incrementAndGet();
        }
    }

    private static boolean isNeverSent(Exception error) {
        return error instanceof RecordTooLargeException
                || error instanceof InvalidTopicException
                || error instanceof InvalidConfigurationException;
    }
}
