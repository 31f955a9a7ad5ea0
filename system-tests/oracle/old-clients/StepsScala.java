import java.util.List;
import kafka.javaapi.producer.Producer;
import kafka.producer.KeyedMessage;
import kafka.producer.ProducerConfig;

/** Kafka 0.8.2 with its Scala producer, which reports no offsets, and with a group's offsets in the broker. */
class StepsScala extends Steps08 {
    StepsScala(String[] arguments) {
        super(arguments, "kafka");
    }

    public static void main(String[] arguments) throws Exception {
        new StepsScala(arguments).run();
    }

    @Override
    void write(String topic, String codec, List<String[]> records) {
        // By default it waits for no response, and the next step could overtake this one.
        var producer = new Producer<byte[], byte[]>(new ProducerConfig(
                settings("metadata.broker.list", bootstrap, "compression.codec", codec, "request.required.acks", "1")));
        try {
            producer.send(records.stream()
                    .map(fields -> new KeyedMessage<>(topic, bytes(fields[0]), bytes(fields[1])))
                    .toList());
            results.add("sent");
        } finally {
            producer.close();
        }
    }
}
