package io.moldau.cli.kafka;

import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code kafka-console-producer}: {@code moldau produce} under Kafka's options. */
@Command(description = "Writes each line of standard input to a topic, with the options of Kafka's tool.")
public final class KafkaConsoleProducer implements Callable<Integer> {

    private static final Set<String> READER_PROPERTIES =
            Set.of("parse.key", "key.separator", "parse.headers", "null.marker");

    @Option(names = "--topic", required = true, paramLabel = "<topic>", description = "Topic to write to")
    private String topic = "";

    @Mixin
    private ServerOption server = new ServerOption();

    @Option(
            names = {"--property", "--reader-property"},
            paramLabel = "<key=value>",
            description = "parse.key, key.separator (default: a tab), parse.headers or null.marker; may be repeated")
    private Map<String, String> reader = new LinkedHashMap<>();

    @Option(
            names = {"--producer-property", "--command-property"},
            paramLabel = "<key=value>",
            description = "A producer property; may be repeated")
    private Map<String, String> properties = new LinkedHashMap<>();

    @Option(
            names = {"--producer.config", "--command-config"},
            paramLabel = "<file>",
            description = "A file of producer properties")
    private @Nullable String file;

    @Option(names = "--raw", description = "Keep every byte of a line but its LF, as moldau produce --raw does")
    private boolean raw;

    @SuppressWarnings("UnusedVariable") // has no effect that a user could see
    @Option(names = "--sync", description = "Accepted: the command ends when all records are acknowledged")
    private boolean sync;

    @Option(names = "--request-required-acks", paramLabel = "<acks>", description = "0, 1 or all (default: all)")
    private @Nullable String acks;

    @Option(
            names = "--compression-codec",
            paramLabel = "<codec>",
            arity = "0..1",
            fallbackValue = "gzip",
            description = "none, gzip, snappy, lz4 or zstd; gzip if the name is missing")
    private @Nullable String compression;

    @Option(names = "--batch-size", paramLabel = "<bytes>", description = "The property batch.size")
    private @Nullable String batchSize;

    @Option(names = "--timeout", paramLabel = "<ms>", description = "The property linger.ms")
    private @Nullable String lingerMs;

    @Option(names = "--request-timeout-ms", paramLabel = "<ms>", description = "The property request.timeout.ms")
    private @Nullable String requestTimeoutMs;

    @Option(names = "--max-block-ms", paramLabel = "<ms>", description = "The property max.block.ms")
    private @Nullable String maxBlockMs;

    @Option(names = "--max-memory-bytes", paramLabel = "<bytes>", description = "The property buffer.memory")
    private @Nullable String bufferMemory;

    private final Console console;
    private final ToIntFunction<List<String>> moldau;

    /** A command that runs {@code moldau produce}. */
    public KafkaConsoleProducer(Console console, ToIntFunction<List<String>> moldau) {
        this.console = console;
        this.moldau = moldau;
    }

    @Override
    public Integer call() {
        List<String> arguments = new ArrayList<>(List.of("produce", topic, "--quiet"));
        server.addTo(arguments);
        addReader(arguments);
        if (raw) {
            arguments.add("--raw");
        }
        Map<String, String> all = KafkaCommand.read(file, console);
        putIfSet(all, "acks", acks == null || !acks.equals("-1") ? acks : "all");
        putIfSet(all, "compression.type", compression);
        putIfSet(all, "batch.size", batchSize);
        putIfSet(all, "linger.ms", lingerMs);
        putIfSet(all, "request.timeout.ms", requestTimeoutMs);
        putIfSet(all, "max.block.ms", maxBlockMs);
        putIfSet(all, "buffer.memory", bufferMemory);
        all.putAll(properties);
        all.forEach((key, value) -> arguments.addAll(List.of("--property", key + "=" + value)));
        return moldau.applyAsInt(arguments);
    }

    private void addReader(List<String> arguments) {
        reader.forEach((key, value) -> {
            if (!READER_PROPERTIES.contains(key)) {
                throw new Failure("--property " + key
                        + " is not supported, only parse.key, key.separator, parse.headers and" + " null.marker");
            }
        });
        if (Boolean.parseBoolean(reader.getOrDefault("parse.headers", "false"))) {
            arguments.add("--line-headers");
        }
        if (Boolean.parseBoolean(reader.getOrDefault("parse.key", "false"))) {
            arguments.addAll(List.of("--key-separator", reader.getOrDefault("key.separator", "\t")));
        }
        if (reader.containsKey("null.marker")) {
            arguments.addAll(List.of("--null", reader.get("null.marker")));
        }
    }

    private static void putIfSet(Map<String, String> all, String key, @Nullable String value) {
        if (value != null) {
            all.put(key, value);
        }
    }
}
