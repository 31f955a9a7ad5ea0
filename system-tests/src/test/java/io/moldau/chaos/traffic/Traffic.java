package io.moldau.chaos.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.history.Checker;
import io.moldau.chaos.history.History;
import io.moldau.chaos.history.Write;
import io.moldau.chaos.history.Write.Outcome;
import io.moldau.process.Limits;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.awaitility.Awaitility;

/** One topic with an idempotent acks=all producer and a consumer that continue while brokers fail. */
public final class Traffic {

    private static final int PROGRESS = 100;

    /** A request for each record would take most of the machine from the brokers that restart. */
    private static final int LINGER_MS = 20;

    private final String topic;
    private final int partitions;
    private final long seed;
    private final Map<String, Object> settings;
    private final History history = new History();
    private final Writer writer;
    private final Reader reader;

    private Traffic(
            String topic,
            int partitions,
            String bootstrap,
            Map<String, Object> settings,
            int recordsPerSecond,
            long seed) {
        this.settings = settings;
        this.topic = topic;
        this.partitions = partitions;
        this.seed = seed;
        this.writer = new Writer(1, bootstrap, topic, partitions, "all", history, seed)
                .with(Map.of("linger.ms", LINGER_MS))
                .with(settings)
                .atMost(recordsPerSecond)
                .start();
        this.reader = new Reader(1, bootstrap, topic, partitions, history)
                .with(settings)
                .start();
    }

    /** Starts a producer and a consumer on an existing topic, with {@code bootstrap} as their only address. */
    public static Traffic on(String topic, int partitions, String bootstrap, int recordsPerSecond, long seed) {
        return new Traffic(topic, partitions, bootstrap, Map.of(), recordsPerSecond, seed);
    }

    /** The same with more settings for both clients, such as their credentials. */
    public static Traffic on(
            String topic,
            int partitions,
            String bootstrap,
            Map<String, Object> settings,
            int recordsPerSecond,
            long seed) {
        return new Traffic(topic, partitions, bootstrap, settings, recordsPerSecond, seed);
    }

    /** Waits until the producer has more acknowledgements and the consumer has read more records. */
    public void awaitProgress() {
        long acknowledged = writer.acknowledged();
        int read = history.reads().size();
        Awaitility.await("progress on " + topic)
                .atMost(Limits.HANG)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(20))
                .until(() -> {
                    reader.check();
                    return writer.acknowledged() > acknowledged + PROGRESS
                            && history.reads().size() > read + PROGRESS;
                });
    }

    /**
     * Waits until the producer has more acknowledgements, but not for the consumer: a Kafka consumer that has connected
     * to one broker only does not request metadata from others while it reconnects, which takes long where packets are
     * lost.
     */
    public void awaitAcknowledgements() {
        long acknowledged = writer.acknowledged();
        Awaitility.await("acknowledgements on " + topic)
                .atMost(Limits.HANG)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(20))
                .until(() -> writer.acknowledged() > acknowledged + PROGRESS);
    }

    /** How many writes have been acknowledged so far. */
    public long acknowledged() {
        return writer.acknowledged();
    }

    /** The longest time between two acknowledgements of which at least one came after {@code sinceNs}. */
    public Duration longestGapSince(long sinceNs) {
        long[] acknowledged = history.writes().stream()
                .filter(write -> write.outcome() == Outcome.OK)
                .mapToLong(Write::completedNs)
                .sorted()
                .toArray();
        return Duration.ofNanos(LongStream.range(1, acknowledged.length)
                .filter(i -> acknowledged[(int) i] > sinceNs)
                .map(i -> acknowledged[(int) i] - acknowledged[(int) i - 1])
                .max()
                .orElse(Long.MAX_VALUE));
    }

    /** The writes that failed so far. */
    public List<Write> failures() {
        return history.writes().stream()
                .filter(write -> write.outcome() != Outcome.OK)
                .toList();
    }

    /**
     * Stops the clients, reads the whole topic again, and fails if a correct broker could not have given these
     * responses.
     *
     * @return a summary in one line
     */
    public String finish(String bootstrap) throws InterruptedException {
        writer.finish();
        reader.finish();
        new Reader(2, bootstrap, topic, partitions, history).with(settings).readToEnd();
        assertThat(new Checker(history, 2).check()).as("seed " + seed).isEmpty();
        return "%s: %d writes, %d of them not acknowledged, %d reads, no anomaly"
                .formatted(
                        topic,
                        history.writes().size(),
                        failures().size(),
                        history.reads().size());
    }
}
