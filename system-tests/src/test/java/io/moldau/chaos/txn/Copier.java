package io.moldau.chaos.txn;

import io.moldau.chaos.traffic.TransactionalWriter;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * A program that copies a topic until it is killed, each partition to that with the same number: the copies and the
 * offsets of a poll are one transaction. It aborts every tenth and copies its records again. It keeps to the API that
 * kafka-clients 3.9 and 4.3 share.
 *
 * <p>Arguments: transactional id, bootstrap addresses, group, source topic, target topic, and optionally the group protocol.
 */
public final class Copier {

    private static final Duration POLL = Duration.ofMillis(200);

    private Copier() {}

    public static void main(String[] args) {
        SplittableRandom random = new SplittableRandom();
        while (true) {
            try (var consumer = consumer(args[1], args[2], args.length > 5 ? args[5] : "classic");
                    var producer = producer(args[1], args[0])) {
                producer.initTransactions();
                consumer.subscribe(List.of(args[3]));
                while (true) {
                    ConsumerRecords<String, String> records = consumer.poll(POLL);
                    if (!records.isEmpty()) {
                        copy(records, consumer, producer, args[4], random.nextInt(10) > 0);
                    }
                }
            } catch (KafkaException e) {
                // The next producer aborts what is open, and the next consumer starts at the committed offsets.
                e.printStackTrace(System.out);
            }
        }
    }

    private static void copy(
            ConsumerRecords<String, String> records,
            KafkaConsumer<String, String> consumer,
            KafkaProducer<String, String> producer,
            String target,
            boolean commit) {
        producer.beginTransaction();
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        for (ConsumerRecord<String, String> record : records) {
            // The commit fails if the record does.
            Future<?> unused =
                    producer.send(new ProducerRecord<>(target, record.partition(), record.key(), record.value()));
            offsets.put(
                    new TopicPartition(record.topic(), record.partition()), new OffsetAndMetadata(record.offset() + 1));
        }
        producer.sendOffsetsToTransaction(offsets, consumer.groupMetadata());
        if (commit) {
            TransactionalWriter.commit(producer);
            System.out.println("copied " + records.count());
        } else {
            producer.flush();
            producer.abortTransaction();
            records.partitions()
                    .forEach(partition -> consumer.seek(
                            partition, records.records(partition).get(0).offset()));
        }
    }

    private static KafkaConsumer<String, String> consumer(String bootstrap, String group, String protocol) {
        Map<String, Object> settings = new HashMap<>(Map.of(
                "bootstrap.servers",
                bootstrap,
                "group.id",
                group,
                "auto.offset.reset",
                "earliest",
                "enable.auto.commit",
                false,
                "isolation.level",
                "read_committed",
                "group.protocol",
                protocol));
        if (protocol.equals("classic")) {
            settings.put("session.timeout.ms", 6_000);
        }
        return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    }

    private static KafkaProducer<String, String> producer(String bootstrap, String id) {
        Map<String, Object> settings = Map.of("bootstrap.servers", bootstrap, "transactional.id", id);
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }
}
