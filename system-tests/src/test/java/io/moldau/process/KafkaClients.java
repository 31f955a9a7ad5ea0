package io.moldau.process;

import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Builds Kafka's producers and consumers, which the caller closes. It adds no setting of its own, so a test shows all
 * that differs from Kafka's defaults. Immutable.
 */
public final class KafkaClients {

    private final Map<String, Object> settings;

    private KafkaClients(Map<String, ?> settings) {
        this.settings = new HashMap<>(settings);
    }

    public static KafkaClients at(String bootstrap) {
        return of(Map.of("bootstrap.servers", bootstrap));
    }

    public static KafkaClients of(Map<String, ?> settings) {
        return new KafkaClients(settings);
    }

    /** A copy with this setting, which replaces an earlier value. */
    public KafkaClients with(String key, Object value) {
        Map<String, Object> changed = new HashMap<>(settings);
        changed.put(key, value);
        return of(changed);
    }

    public KafkaClients readCommitted() {
        return with("isolation.level", "read_committed");
    }

    public KafkaProducer<String, String> producer() {
        return producer(new StringSerializer(), new StringSerializer());
    }

    public <K, V> KafkaProducer<K, V> producer(Serializer<K> keys, Serializer<V> values) {
        return new KafkaProducer<>(settings, keys, values);
    }

    public KafkaProducer<byte[], byte[]> byteProducer() {
        return producer(new ByteArraySerializer(), new ByteArraySerializer());
    }

    public KafkaConsumer<String, String> consumer() {
        return consumer(new StringDeserializer(), new StringDeserializer());
    }

    public <K, V> KafkaConsumer<K, V> consumer(Deserializer<K> keys, Deserializer<V> values) {
        return new KafkaConsumer<>(settings, keys, values);
    }

    public KafkaConsumer<byte[], byte[]> byteConsumer() {
        return consumer(new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }
}
