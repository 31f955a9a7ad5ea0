package io.moldau.chaos.share;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InvalidRecordStateException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * A member of a share group on Kafka's share consumer, in the version on the class path. Its arguments are the
 * milliseconds of a stall, the topics with commas between them, and properties as {@code key=value}.
 *
 * <p>A record's value begins with its script, which has a letter for each delivery; the last one repeats. With a, l and j
 * the member accepts, releases and rejects; with s it stalls and then accepts. {@link Deliveries} reads its output.
 */
public final class JavaWorker implements Runnable, AutoCloseable {
    /** The consumer fetches ahead from each broker, and returns what it has got during a stall in several polls. */
    private static final int POLLS_AFTER_STALL = 5;

    private final PrintStream out;
    private final long stallMs;
    private final KafkaShareConsumer<byte[], byte[]> consumer;
    private volatile boolean isClosing;
    private int stalePolls;

    public JavaWorker(PrintStream out, String... args) {
        this.out = out;
        this.stallMs = Long.parseLong(args[0]);
        Properties properties = new Properties();
        for (String pair : List.of(args).subList(2, args.length)) {
            properties.put(pair.substring(0, pair.indexOf('=')), pair.substring(pair.indexOf('=') + 1));
        }
        consumer = new KafkaShareConsumer<>(properties, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        consumer.subscribe(List.of(args[1].split(",", -1)));
    }

    public static void main(String[] args) {
        new JavaWorker(System.out, args).run();
    }

    @Override
    public void run() {
        try (consumer) {
            long polledMs = System.currentTimeMillis();
            while (!isClosing) {
                try {
                    ConsumerRecords<byte[], byte[]> records = consumer.poll(Duration.ofMillis(100));
                    long sinceMs = polledMs;
                    if (stalePolls > 0) {
                        stalePolls--;
                    } else {
                        polledMs = System.currentTimeMillis();
                    }
                    if (!records.isEmpty()) {
                        work(records, sinceMs);
                    }
                } catch (KafkaException e) {
                    out.println("error: " + e);
                }
            }
        } catch (InterruptedException | ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    /** @param sinceMs when an earlier poll has ended, which the records had not reached yet */
    private void work(ConsumerRecords<byte[], byte[]> records, long sinceMs)
            throws InterruptedException, ReflectiveOperationException {
        long nowMs = System.currentTimeMillis();
        boolean stalls = false;
        for (ConsumerRecord<byte[], byte[]> record : records) {
            // The tests compile against Kafka 3.9, whose records have no such method.
            int count = (Short) ((Optional<?>)
                            ConsumerRecord.class.getMethod("deliveryCount").invoke(record))
                    .orElseThrow();
            String script = new String(record.value(), UTF_8).split(" ", 2)[0];
            char step = script.charAt(Math.min(count, script.length()) - 1);
            out.println("got " + nowMs + " " + record.topic() + "-" + record.partition() + " " + record.offset() + " "
                    + count + " " + step);
            stalls |= step == 's';
            consumer.acknowledge(
                    record,
                    step == 'l'
                            ? AcknowledgeType.RELEASE
                            : step == 'j' ? AcknowledgeType.REJECT : AcknowledgeType.ACCEPT);
        }
        if (stalls) {
            Thread.sleep(stallMs);
            stalePolls = POLLS_AFTER_STALL;
        }
        out.println("commit " + System.currentTimeMillis());
        consumer.commitSync(Duration.ofSeconds(20)).forEach((partition, error) -> {
            String result = error.map(e -> (e instanceof InvalidRecordStateException ? "refused " : "unknown ") + e)
                    .orElse("confirmed");
            out.println("result " + partition.topicPartition() + " " + (System.currentTimeMillis() - sinceMs) + " "
                    + result);
        });
    }

    @Override
    public void close() {
        isClosing = true;
    }
}
