package io.moldau.cli.kafka;

import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.report.records.Header;
import io.moldau.report.records.RecordReader.Incoming;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/** How Kafka's console consumers print a record: the fields that its properties name, in Kafka's order. */
final class MessageFormat {

    private static final Set<String> KEYS = Set.of(
            "print.timestamp",
            "print.partition",
            "print.offset",
            "print.delivery",
            "print.headers",
            "print.key",
            "print.value",
            "key.separator",
            "line.separator",
            "headers.separator",
            "null.literal");

    private final Map<String, String> properties;
    private final Console console;
    private final PrintStream out;

    /** @throws Failure if there is a property that has no effect here, such as a deserializer */
    MessageFormat(Map<String, String> properties, Console console) {
        properties.keySet().stream()
                .filter(key -> !KEYS.contains(key))
                .findFirst()
                .ifPresent(key -> {
                    throw new Failure("the property " + key + " is not supported: values are printed as they are");
                });
        this.properties = properties;
        this.console = console;
        this.out = console.out();
    }

    /**
     * Prints a record with its delivery count, which is 0 outside of a share group.
     *
     * @throws Failure if the formatter or a property is not supported
     */
    static ObjIntConsumer<Incoming> of(String formatter, Map<String, String> properties, Console console) {
        return switch (formatter.substring(formatter.lastIndexOf('.') + 1)) {
            case "DefaultMessageFormatter" -> new MessageFormat(properties, console)::print;
            case "NoOpMessageFormatter" -> (record, deliveries) -> {};
            default -> throw new Failure("--formatter " + formatter + " is not supported");
        };
    }

    private void print(Incoming record, int deliveries) {
        String separator = "";
        separator = print("print.timestamp", separator, "CreateTime:" + record.timestampMs());
        separator = print("print.partition", separator, "Partition:" + record.partition());
        separator = print("print.offset", separator, "Offset:" + record.offset());
        separator =
                print("print.delivery", separator, deliveries == 0 ? "Delivery:NOT_PRESENT" : "Delivery:" + deliveries);
        if (isOn("print.headers", false)) {
            out.print(separator);
            printHeaders(record);
            separator = text("key.separator", "\t");
        }
        if (isOn("print.key", false)) {
            out.print(separator);
            printBytes(record.key());
            separator = text("key.separator", "\t");
        }
        if (isOn("print.value", true)) {
            out.print(separator);
            printBytes(record.value());
        }
        out.print(text("line.separator", "\n"));
    }

    /** Prints a field if it is wanted, and returns what separates it from the next. */
    private String print(String key, String separator, String field) {
        if (!isOn(key, false)) {
            return separator;
        }
        out.print(separator + field);
        return text("key.separator", "\t");
    }

    private void printHeaders(Incoming record) {
        if (record.headers().isEmpty()) {
            out.print("NO_HEADERS");
        }
        String separator = "";
        for (Header header : record.headers()) {
            out.print(separator);
            console.print((header.key() + ":").getBytes(StandardCharsets.UTF_8));
            printBytes(header.value());
            separator = text("headers.separator", ",");
        }
    }

    private void printBytes(byte @Nullable [] bytes) {
        console.print(bytes == null ? text("null.literal", "null").getBytes(StandardCharsets.UTF_8) : bytes);
    }

    private boolean isOn(String key, boolean otherwise) {
        return Boolean.parseBoolean(properties.getOrDefault(key, Boolean.toString(otherwise)));
    }

    private String text(String key, String otherwise) {
        return properties.getOrDefault(key, otherwise);
    }
}
