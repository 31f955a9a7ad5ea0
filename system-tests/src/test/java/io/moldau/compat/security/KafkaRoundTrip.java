package io.moldau.compat.security;

import io.moldau.process.Limits;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** A program on kafka-clients of any version. Its argument is a directory of settings. */
final class KafkaRoundTrip implements RoundTrip {
    public static void main(String[] args) throws IOException {
        new KafkaRoundTrip().runAll(args[0]);
    }

    @Override
    public List<String> run(String topic, Map<String, String> settings) throws Exception {
        try (var producer = new KafkaProducer<>(
                Map.<String, Object>copyOf(settings), new StringSerializer(), new StringSerializer())) {
            for (String value : VALUES) {
                producer.send(new ProducerRecord<>(topic, value)).get();
            }
        }
        Map<String, Object> member = new HashMap<>(settings);
        member.putAll(Map.of("group.id", topic, "auto.offset.reset", "earliest", "fetch.max.wait.ms", "50"));
        List<String> read = new ArrayList<>();
        try (var consumer = new KafkaConsumer<>(member, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(topic));
            long startNs = System.nanoTime();
            while (read.size() < VALUES.size() && System.nanoTime() - startNs < Limits.HANG.toNanos()) {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> read.add(record.value()));
            }
            consumer.commitSync(Limits.HANG);
        }
        return read;
    }
}
