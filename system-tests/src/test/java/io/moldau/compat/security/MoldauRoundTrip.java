package io.moldau.compat.security;

import io.moldau.config.ConsumerConfig;
import io.moldau.config.ProducerConfig;
import io.moldau.consumer.Consumers;
import io.moldau.consumer.Deserializers;
import io.moldau.process.Limits;
import io.moldau.producer.ProducerRecord;
import io.moldau.producer.Producers;
import io.moldau.producer.Serializers;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A program on Moldau's clients. Its argument is a directory of settings. */
final class MoldauRoundTrip implements RoundTrip {
    public static void main(String[] args) throws IOException {
        new MoldauRoundTrip().runAll(args[0]);
    }

    @Override
    public List<String> run(String topic, Map<String, String> settings) throws Exception {
        try (var producer = Producers.<String, String>open(
                ProducerConfig.of(settings), Serializers.string(), Serializers.string())) {
            for (String value : VALUES) {
                producer.send(ProducerRecord.of(topic, null, value)).get();
            }
        }
        Map<String, String> member = new HashMap<>(settings);
        member.putAll(Map.of("group.id", topic, "auto.offset.reset", "earliest", "fetch.max.wait.ms", "50"));
        List<String> read = new ArrayList<>();
        try (var consumer = Consumers.open(ConsumerConfig.of(member), Deserializers.string(), Deserializers.string())) {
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
