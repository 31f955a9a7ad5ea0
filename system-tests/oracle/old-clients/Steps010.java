import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;

/** kafka-clients 0.10.2, whose records have timestamps. */
class Steps010 extends Steps09 {
    Steps010(String[] arguments) {
        super(arguments);
    }

    public static void main(String[] arguments) throws Exception {
        new Steps010(arguments).run();
    }

    @Override
    ProducerRecord<byte[], byte[]> record(String topic, byte[] key, byte[] value, long timestamp) {
        return new ProducerRecord<>(topic, 0, timestamp, key, value);
    }

    @Override
    String describe(RecordMetadata written) {
        return written.offset() + "@" + written.timestamp();
    }

    @Override
    String describe(ConsumerRecord<byte[], byte[]> record) {
        return super.describe(record) + "@" + record.timestamp() + "/" + record.timestampType();
    }

    @Override
    void offsets(String topic, long timestamp) {
        super.offsets(topic, timestamp);
        var partition = new TopicPartition(topic, 0);
        try (var consumer = consumer("reader", "none")) {
            var found = consumer.offsetsForTimes(Map.of(partition, timestamp)).get(partition);
            results.add(found == null ? "none" : found.offset() + "@" + found.timestamp());
        }
    }
}
