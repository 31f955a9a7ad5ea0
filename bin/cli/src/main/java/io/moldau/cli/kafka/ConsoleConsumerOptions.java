package io.moldau.cli.kafka;

import io.moldau.cli.common.Console;
import io.moldau.report.records.RecordReader.Incoming;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that Kafka's two console consumers have in common. */
final class ConsoleConsumerOptions {
    @Option(
            names = "--bootstrap-server",
            required = true,
            paramLabel = "<host:port>",
            description = "Bootstrap servers, separated by commas")
    private String bootstrap = "";

    @Option(
            names = {"--property", "--formatter-property"},
            paramLabel = "<key=value>",
            description =
                    "print.timestamp, print.partition, print.offset, print.headers, print.key, print.value,"
                            + " print.delivery (of a queue), key.separator, line.separator, headers.separator or null.literal; may be repeated")
    private Map<String, String> format = new LinkedHashMap<>();

    @Option(
            names = "--formatter",
            paramLabel = "<class>",
            description = "DefaultMessageFormatter or NoOpMessageFormatter, with or without its package")
    private String formatter = "DefaultMessageFormatter";

    @Option(
            names = {"--consumer-property", "--command-property"},
            paramLabel = "<key=value>",
            description = "A consumer property; may be repeated")
    private Map<String, String> properties = new LinkedHashMap<>();

    /** Prints a record with its delivery count. */
    ObjIntConsumer<Incoming> printer(Console console) {
        return MessageFormat.of(formatter, format, console);
    }

    /** The consumer's properties, on top of those in {@code file}; the caller may change them. */
    Map<String, String> properties(@Nullable String file, String clientId, Console console) {
        Map<String, String> all = KafkaCommand.read(file, console);
        all.putAll(properties);
        all.put("bootstrap.servers", bootstrap);
        all.putIfAbsent("client.id", clientId);
        return all;
    }
}
