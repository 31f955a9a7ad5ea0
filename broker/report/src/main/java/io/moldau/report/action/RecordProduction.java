package io.moldau.report.action;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.report.Listing;
import io.moldau.report.PartitionChoice;
import io.moldau.report.records.Header;
import io.moldau.report.records.RecordWriter;
import io.moldau.report.records.RecordWriter.Outgoing;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes one record of text to a topic that exists.
 *
 * @param writers opens the producer, which the action closes
 */
public record RecordProduction(Outgoing record, Supplier<RecordWriter> writers) implements Action {

    /** A record of text, in UTF-8. A null value makes it a tombstone; without a partition the key chooses one. */
    public static Outgoing record(
            String topic,
            @Nullable Integer partition,
            @Nullable String key,
            @Nullable String value,
            List<Header> headers) {
        return new Outgoing(topic, partition, bytes(key), bytes(value), headers);
    }

    @Override
    public Outcome preview(Admin admin) {
        check(admin);
        return outcome("This writes " + what() + " to " + record.topic() + ".", record.partition(), null);
    }

    @Override
    public Outcome run(Admin admin) {
        check(admin);
        try (RecordWriter writer = writers.get()) {
            RecordWriter.Stored stored = Futures.await(writer.send(record));
            return outcome(
                    "Stored " + what() + " at " + stored.topic() + "-" + stored.partition()
                            + (stored.offset() < 0 ? "" : "@" + stored.offset()) + ".",
                    stored.partition(),
                    stored.offset());
        }
    }

    /** A producer would create a topic whose name is misspelt, and wait for a partition that does not exist. */
    private void check(Admin admin) {
        Integer partition = record.partition();
        new PartitionChoice(record.topic(), partition == null ? List.of() : List.of(partition)).find(admin);
    }

    private String what() {
        return record.value() == null ? "a tombstone" : "a record";
    }

    private Outcome outcome(String summary, @Nullable Integer partition, @Nullable Long offset) {
        return new Outcome(
                summary,
                new Listing("topic", "partition", "offset", "key_bytes", "value_bytes", "headers")
                        .row(
                                record.topic(),
                                partition,
                                offset,
                                size(record.key()),
                                size(record.value()),
                                record.headers().size()),
                List.of());
    }

    @Override
    public String command() {
        ShellCommand command = new ShellCommand("produce")
                .operand(record.topic())
                .option("--partition", record.partition())
                .option("--key", text(record.key()))
                .option("--value", text(record.value()));
        if (record.value() == null) {
            command.flag("--tombstone");
        }
        record.headers().forEach(header -> command.option("--header", header.key() + "=" + text(header.value())));
        return command.toString();
    }

    private static byte @Nullable [] bytes(@Nullable String text) {
        return text == null ? null : text.getBytes(StandardCharsets.UTF_8);
    }

    private static @Nullable String text(byte @Nullable [] bytes) {
        return bytes == null ? null : new String(bytes, StandardCharsets.UTF_8);
    }

    private static @Nullable Integer size(byte @Nullable [] bytes) {
        return bytes == null ? null : bytes.length;
    }
}
