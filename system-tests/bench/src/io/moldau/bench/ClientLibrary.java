package io.moldau.bench;

import io.moldau.config.ConsumerConfig;
import io.moldau.config.ProducerConfig;
import io.moldau.consumer.Consumers;
import io.moldau.consumer.Deserializers;
import io.moldau.process.Limits;
import io.moldau.producer.ProducerRecord;
import io.moldau.producer.Producers;
import io.moldau.producer.SendCallback;
import io.moldau.producer.Serializers;
import io.moldau.protocol.api.TopicPartition;
import java.io.Closeable;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/** The client libraries that {@link ClientCost} compares, with equal settings behind the same few calls. */
enum ClientLibrary {
    KAFKA {

        @Override
        Writer writer(String bootstrap, String topic, Runnable onAcknowledged) {
            var producer = new KafkaProducer<>(
                    Map.<String, Object>copyOf(producerSettings(bootstrap)),
                    new ByteArraySerializer(),
                    new ByteArraySerializer());
            Callback callback = (metadata, failure) -> {
                if (failure == null) {
                    onAcknowledged.run();
                }
            };
            return new Writer() {
                @Override
                public void send(byte @Nullable [] key, byte[] value) {
                    var unused = producer.send(
                            new org.apache.kafka.clients.producer.ProducerRecord<>(topic, key, value), callback);
                }

                @Override
                public void flush() {
                    producer.flush();
                }

                @Override
                public void close() {
                    producer.close();
                }
            };
        }

        @Override
        Reader reader(String bootstrap, String topic) {
            var consumer = new KafkaConsumer<>(
                    Map.<String, Object>copyOf(consumerSettings(bootstrap)),
                    new ByteArrayDeserializer(),
                    new ByteArrayDeserializer());
            consumer.assign(partitions(index -> new org.apache.kafka.common.TopicPartition(topic, index)));
            return new Reader() {
                @Override
                public void rewind() {
                    consumer.assignment().forEach(partition -> consumer.seek(partition, 0));
                }

                @Override
                public long poll() {
                    long bytes = 0;
                    for (var record : consumer.poll(Limits.HANG)) {
                        bytes += record.value().length;
                    }
                    return bytes;
                }

                @Override
                public void close() {
                    consumer.close();
                }
            };
        }
    },

    MOLDAU {

        @Override
        Writer writer(String bootstrap, String topic, Runnable onAcknowledged) {
            var producer = Producers.open(
                    ProducerConfig.of(producerSettings(bootstrap)), Serializers.bytes(), Serializers.bytes());
            SendCallback callback = (metadata, failure) -> {
                if (failure == null) {
                    onAcknowledged.run();
                }
            };
            return new Writer() {
                @Override
                public void send(byte @Nullable [] key, byte[] value) {
                    producer.send(ProducerRecord.of(topic, key, value), callback);
                }

                @Override
                public void flush() throws InterruptedException {
                    producer.flush();
                }

                @Override
                public void close() {
                    producer.close();
                }
            };
        }

        @Override
        Reader reader(String bootstrap, String topic) {
            var consumer = Consumers.open(
                    ConsumerConfig.of(consumerSettings(bootstrap)), Deserializers.bytes(), Deserializers.bytes());
            consumer.assign(partitions(index -> new TopicPartition(topic, index)));
            return new Reader() {
                @Override
                public void rewind() {
                    consumer.assignment().forEach(partition -> consumer.seek(partition, 0));
                }

                @Override
                public long poll() {
                    long bytes = 0;
                    for (var record : consumer.poll(Limits.HANG)) {
                        bytes += Objects.requireNonNull(record.value()).length;
                    }
                    return bytes;
                }

                @Override
                public void close() {
                    consumer.close();
                }
            };
        }
    };

    /** A producer for one topic. */
    interface Writer extends Closeable {
        void send(byte @Nullable [] key, byte[] value);

        void flush() throws InterruptedException;
    }

    /** A consumer of all partitions of one topic. */
    interface Reader extends Closeable {
        void rewind();

        /** Waits for records, and returns the size of their values. */
        long poll();
    }

    /** @param onAcknowledged runs for each record that the broker has acknowledged */
    abstract Writer writer(String bootstrap, String topic, Runnable onAcknowledged);

    abstract Reader reader(String bootstrap, String topic);

    /** The defaults of kafka-clients 4.3.1. */
    private static Map<String, String> producerSettings(String bootstrap) {
        return Map.of(
                "bootstrap.servers",
                bootstrap,
                "acks",
                "all",
                "enable.idempotence",
                "true",
                "linger.ms",
                "5",
                "batch.size",
                "16384");
    }

    /** The defaults of kafka-clients 4.3.1. */
    private static Map<String, String> consumerSettings(String bootstrap) {
        return Map.of("bootstrap.servers", bootstrap, "check.crcs", "true", "max.poll.records", "500");
    }

    private static <T> List<T> partitions(IntFunction<T> ofIndex) {
        return IntStream.range(0, ClientLoad.PARTITIONS).mapToObj(ofIndex).toList();
    }
}
