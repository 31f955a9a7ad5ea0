import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Runs the steps that the class Driver of the system tests describes, with a Java client from 0.8.2 to 0.10.2. The
 * versions share the producer's API; a subclass has the consumer of its version.
 */
abstract class Steps {
    final String bootstrap;

    /** The results of the current step. */
    final List<Object> results = new ArrayList<>();

    private final Path file;

    Steps(String[] arguments) {
        file = Path.of(arguments[0]);
        bootstrap = arguments[1];
    }

    abstract void read(String topic, long first, long last) throws Exception;

    abstract void offsets(String topic, long timestamp) throws Exception;

    abstract void group(String topic, String group, long last) throws Exception;

    void run() throws Exception {
        for (String line : Files.readAllLines(file)) {
            String[] step = line.split(" ");
            results.clear();
            try {
                switch (step[0]) {
                    case "write" -> write(
                            step[1], step[2], Arrays.stream(step).skip(3).map(r -> r.split(",", -1)).toList());
                    case "read" -> read(step[1], Long.parseLong(step[2]), Long.parseLong(step[3]));
                    case "offsets" -> offsets(step[1], Long.parseLong(step[2]));
                    case "group" -> group(step[1], step[2], Long.parseLong(step[3]));
                    default -> throw new AssertionError(step[0]);
                }
            } catch (Exception e) {
                Throwable cause = e instanceof ExecutionException ? e.getCause() : e;
                results.add(cause.getClass().getSimpleName() + ": " + cause.getMessage());
            }
            System.out.println("= " + String.join(" ", results.stream().map(String::valueOf).toList()));
        }
        System.exit(0); // the Scala clients leave threads behind
    }

    void write(String topic, String codec, List<String[]> records) throws Exception {
        // The records wait for close(), and so share a batch.
        Properties settings = settings(
                "bootstrap.servers", bootstrap, "compression.type", codec, "linger.ms", "20000", "batch.size", "200000");
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        try (var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            for (String[] fields : records) {
                sent.add(producer.send(record(topic, bytes(fields[0]), bytes(fields[1]), Long.parseLong(fields[2]))));
            }
        }
        for (Future<RecordMetadata> one : sent) {
            results.add(describe(one.get()));
        }
    }

    ProducerRecord<byte[], byte[]> record(String topic, byte[] key, byte[] value, long timestamp) {
        return new ProducerRecord<>(topic, 0, key, value);
    }

    String describe(RecordMetadata written) {
        return Long.toString(written.offset());
    }

    static String describe(long offset, byte[] key, byte[] value) {
        return offset + ":" + text(key) + "," + text(value);
    }

    static Properties settings(String... keysAndValues) {
        Properties settings = new Properties();
        for (int i = 0; i < keysAndValues.length; i += 2) {
            settings.put(keysAndValues[i], keysAndValues[i + 1]);
        }
        return settings;
    }

    static byte[] bytes(String text) {
        return text.equals("null") ? null : text.getBytes(StandardCharsets.UTF_8);
    }

    private static String text(byte[] bytes) {
        return bytes == null ? "null" : new String(bytes, StandardCharsets.UTF_8);
    }
}
