package io.moldau.embedded;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Writes and reads partition 0 of a topic with Kafka's clients. */
final class Clients {

    private Clients() {}

    static void write(Map<String, Object> properties, String topic, String value) throws Exception {
        try (var producer = new KafkaProducer<>(properties, new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>(topic, 0, "key", value)).get();
        }
    }

    /** All values, read as a member of a group that commits nothing. */
    static List<String> read(Map<String, Object> properties, String topic) {
        properties.putAll(Map.of("group.id", "readers", "auto.offset.reset", "earliest", "enable.auto.commit", false));
        properties.put("fetch.max.wait.ms", 10);
        try (var consumer = new KafkaConsumer<>(properties, new StringDeserializer(), new StringDeserializer())) {
            TopicPartition first = new TopicPartition(topic, 0);
            long end = consumer.endOffsets(List.of(first)).getOrDefault(first, 0L);
            consumer.subscribe(List.of(topic));
            List<String> values = new ArrayList<>();
            while (values.size() < end) {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
            }
            return values;
        }
    }
}
