import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.log4j.AppenderSkeleton;
import org.apache.log4j.Logger;
import org.apache.log4j.spi.LoggingEvent;

/** kafka-clients 0.9, and what 0.10 shares with it. */
class Steps09 extends Steps {
    /** The consumer only logs an error that it does not know, and fetches again. */
    private String warning;

    Steps09(String[] arguments) {
        super(arguments);
        Logger.getRootLogger().addAppender(new AppenderSkeleton() {
            @Override
            protected void append(LoggingEvent event) {
                if (event.getRenderedMessage().startsWith("Uncaught error")) {
                    warning = event.getThrowableInformation().getThrowable().getMessage();
                } else if (event.getLoggerName().endsWith(".Fetcher")) {
                    warning = event.getRenderedMessage();
                }
            }

            @Override
            public void close() {}

            @Override
            public boolean requiresLayout() {
                return false;
            }
        });
    }

    public static void main(String[] arguments) throws Exception {
        new Steps09(arguments).run();
    }

    @Override
    void read(String topic, long first, long last) {
        try (var consumer = consumer("reader", "none")) {
            consumer.assign(List.of(new TopicPartition(topic, 0)));
            consumer.seek(new TopicPartition(topic, 0), first);
            poll(consumer, last);
        }
    }

    @Override
    void offsets(String topic, long timestamp) {
        for (String end : List.of("earliest", "latest")) {
            try (var consumer = consumer("reader", end)) {
                consumer.assign(List.of(new TopicPartition(topic, 0)));
                results.add(consumer.position(new TopicPartition(topic, 0)));
            }
        }
    }

    @Override
    void group(String topic, String group, long last) {
        try (var consumer = consumer(group, "earliest")) {
            consumer.subscribe(List.of(topic));
            poll(consumer, last);
            consumer.commitSync(Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(last + 1, "note")));
        }
    }

    KafkaConsumer<byte[], byte[]> consumer(String group, String reset) {
        var settings = settings(
                "bootstrap.servers", bootstrap,
                "group.id", group,
                "auto.offset.reset", reset,
                "enable.auto.commit", "false");
        return new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    String describe(ConsumerRecord<byte[], byte[]> record) {
        return describe(record.offset(), record.key(), record.value());
    }

    private void poll(KafkaConsumer<byte[], byte[]> consumer, long last) {
        warning = null;
        while (warning == null) {
            for (var record : consumer.poll(50)) {
                results.add(describe(record));
                if (record.offset() >= last) {
                    return;
                }
            }
        }
        results.add("warning: " + warning);
    }
}
