package io.moldau.compat.group;

import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.MessageFormatter;

/** Makes Apache's console consumer hold its first record until the file in the property {@code until} exists. */
public final class HoldingFormatter implements MessageFormatter {
    private Path until = Path.of("");

    @Override
    public void configure(Map<String, ?> properties) {
        until = Path.of(String.valueOf(properties.get("until")));
    }

    @Override
    public void writeTo(ConsumerRecord<byte[], byte[]> record, PrintStream out) {

        while (!Files.exists(until)) {
            LockSupport.parkNanos(50_000_000);
        }
    }
}
