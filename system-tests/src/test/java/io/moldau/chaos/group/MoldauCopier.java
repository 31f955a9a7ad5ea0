package io.moldau.chaos.group;

import io.moldau.config.ConsumerConfig;
import io.moldau.config.ProducerConfig;
import io.moldau.consumer.ConsumeException;
import io.moldau.consumer.Consumer;
import io.moldau.consumer.ConsumerRecord;
import io.moldau.consumer.Consumers;
import io.moldau.consumer.Deserializers;
import io.moldau.producer.ProduceException;
import io.moldau.producer.Producer;
import io.moldau.producer.ProducerRecord;
import io.moldau.producer.Producers;
import io.moldau.producer.Serializers;
import io.moldau.protocol.api.TopicPartition;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A program on Moldau's clients and the consumer protocol that copies a topic until it is killed, a transaction for each
 * poll. Arguments: transactional id, bootstrap addresses, group, source topic, target topic.
 */
final class MoldauCopier {

    private MoldauCopier() {}

    public static void main(String[] args) throws InterruptedException {
        var reading = ConsumerConfig.of(Map.of(
                "bootstrap.servers", args[1],
                "group.id", args[2],
                "group.protocol", "consumer",
                "auto.offset.reset", "earliest",
                "enable.auto.commit", "false"));
        var writing = ProducerConfig.of(Map.of("bootstrap.servers", args[1], "transactional.id", args[0]));
        while (true) {
            try (Consumer<String, String> consumer =
                            Consumers.open(reading, Deserializers.string(), Deserializers.string());
                    Producer<String, String> producer =
                            Producers.open(writing, Serializers.string(), Serializers.string())) {
                producer.initTransactions();
                consumer.subscribe(List.of(args[3]));
                while (true) {
                    copy(consumer, producer, args[4]);
                }
            } catch (ConsumeException | ProduceException e) {
                // The next producer aborts what is open, and the next consumer starts at the committed offsets.
                e.printStackTrace(System.out);
            }
        }
    }

    private static void copy(Consumer<String, String> consumer, Producer<String, String> producer, String target)
            throws InterruptedException {
        List<ConsumerRecord<String, String>> records = consumer.poll(Duration.ofSeconds(1));
        if (records.isEmpty()) {
            return;
        }
        producer.beginTransaction();
        Map<TopicPartition, Long> next = new HashMap<>();
        for (ConsumerRecord<String, String> record : records) {
            // The commit fails if the record does.
            var unused = producer.send(
                    ProducerRecord.of(target, record.partition().partition(), record.key(), record.value()));
            next.put(record.partition(), record.offset() + 1);
        }
        producer.sendOffsetsToTransaction(next, consumer.groupMetadata());
        producer.commitTransaction();
        System.out.println("copied " + records.size());
    }
}
