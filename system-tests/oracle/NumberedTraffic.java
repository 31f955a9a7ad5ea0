import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Writes numbered records to topics and reads them in a group, with any kafka-clients from 0.10 on. Prints each record
 * that is acknowledged or read, and each offset that is committed. Writes until a file exists, and reads until its
 * process is ended.
 *
 * <p>Arguments: the bootstrap servers, the name of the group, the file, the partitions of each topic, and the topics.
 */
public final class NumberedTraffic {
    private static final long PAUSE_MS = 200;

    public static void main(String[] arguments) {
        String bootstrap = arguments[0];
        String name = arguments[1];
        List<String> topics = Arrays.asList(arguments).subList(4, arguments.length);
        new Thread(() -> write(bootstrap, name, Path.of(arguments[2]), Integer.parseInt(arguments[3]), topics)).start();
        read(bootstrap, name, topics);
    }

    private static void write(String bootstrap, String name, Path stop, int partitions, List<String> topics) {
        Map<String, Object> settings = common(bootstrap);
        settings.put("acks", "all");
        settings.put("batch.size", "512"); // what piles up during a failover must fit into a segment
        settings.put("retries", 1_000);
        settings.put("enable.idempotence", false); // the formats 0 and 1 have no producer ids
        settings.put("compression.type", "gzip");
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            for (int number = 0; !Files.exists(stop); number++) {
                for (String topic : topics) {
                    for (int i = 0; i < 2; i++) {
                        String value = name + "-" + number + "-" + i;
                        producer.send(new ProducerRecord<>(topic, number % partitions, "key", value), (stored, error) ->
                                System.out.println(error == null
                                        ? "acked " + topic + " " + stored.partition() + " " + stored.offset() + " " + value
                                        : "refused " + topic + " " + error));
                    }
                }
                Thread.sleep(PAUSE_MS);
            }
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
        System.out.println("written");
    }

    @SuppressWarnings("deprecation") // old clients have no other poll
    private static void read(String bootstrap, String name, List<String> topics) {
        Map<String, Object> settings = common(bootstrap);
        settings.put("group.id", name);
        settings.put("auto.offset.reset", "earliest");
        settings.put("enable.auto.commit", false);
        var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(topics);
        while (true) {
            ConsumerRecords<String, String> records = consumer.poll(1_000);
            for (ConsumerRecord<String, String> record : records) {
                System.out.println(
                        "read " + record.topic() + " " + record.partition() + " " + record.offset() + " " + record.value());
            }
            if (!records.isEmpty()) {
                consumer.commitAsync((offsets, error) -> {
                    if (error == null) {
                        offsets.forEach((partition, offset) -> System.out.println(
                                "committed " + partition.topic() + " " + partition.partition() + " " + offset.offset()));
                    }
                });
                pause();
            }
        }
    }

    private static void pause() {
        try {
            Thread.sleep(2 * PAUSE_MS);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Map<String, Object> common(String bootstrap) {
        Map<String, Object> settings = new HashMap<>();
        settings.put("bootstrap.servers", bootstrap);
        settings.put("metadata.max.age.ms", 2_000);
        return settings;
    }
}
