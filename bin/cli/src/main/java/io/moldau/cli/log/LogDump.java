package io.moldau.cli.log;

import io.moldau.broker.log.directory.PartitionDirectory;
import io.moldau.broker.log.file.FileDisk;
import io.moldau.broker.log.segment.SegmentFiles;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.cli.common.FormatOption;
import io.moldau.report.Format;
import io.moldau.report.Json;
import io.moldau.report.Untrusted;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code moldau log dump}. */
@Command(
        description = {
            "Prints what is in the files of a partition's log: batches of records, index entries,",
            "aborted transactions and producer snapshots. Needs no broker, and disturbs none.",
            "In __consumer_offsets and __transaction_state it also decodes the records."
        })
public final class LogDump implements Callable<Integer> {

    @Parameters(
            arity = "1..*",
            paramLabel = "<path>",
            description = "A file, or the directory of a partition for all its segments: data/orders-0")
    private List<Path> paths = List.of();

    @Option(
            names = {"-r", "--records"},
            description = "Print the records of each batch as well")
    private boolean records;

    @Option(
            names = {"-f", "--from"},
            paramLabel = "<offset>",
            description = "Skip the batches that end before this offset")
    private long from;

    @Mixin
    private FormatOption format = new FormatOption();

    private final Console console;

    /** The file whose entries were printed last, as text. */
    private String lastFile = "";

    /** A command that prints to {@code console}. */
    public LogDump(Console console) {
        this.console = console;
    }

    @Override
    public Integer call() throws IOException {
        boolean intact = true;
        for (Path path : paths) {
            Path found = path.toAbsolutePath().normalize();
            if (!Files.exists(found)) {
                throw new Failure("there is no " + path);
            }
            for (Path file : Files.isDirectory(found) ? segments(found) : List.of(found)) {
                intact &= dump(file);
            }
        }
        return intact ? 0 : 1;
    }

    private static List<Path> segments(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            List<Path> segments = files.filter(file -> file.toString().endsWith(SegmentFiles.LOG))
                    .sorted()
                    .toList();
            if (segments.isEmpty()) {
                throw new Failure(directory + " has no segments; name the directory of one partition, such as "
                        + directory.resolve("orders-0"));
            }
            return segments;
        }
    }

    /** Prints one file; returns whether it could be read to its end. */
    private boolean dump(Path file) throws IOException {
        Path directory = file.getParent();
        if (directory == null) {
            throw new Failure(file + " is no file of a log");
        }
        String name = directory.getFileName() + "/" + file.getFileName();
        var partition = PartitionDirectory.parse(String.valueOf(directory.getFileName()));
        var dump = new FileDump(
                FileDisk.at(directory),
                String.valueOf(file.getFileName()),
                new NamedFields(
                        partition == null ? "" : partition.topic(), (kind, fields) -> print(name, kind, fields)));
        String damage = dump.run(from, Long.MAX_VALUE, records);
        if (damage != null) {
            console.out().flush();
            console.err().println("moldau: " + name + " is damaged: " + damage);
        }
        return damage == null;
    }

    private void print(String file, String kind, Map<String, @Nullable Object> fields) {
        if (format.format() == Format.JSON) {
            Map<String, @Nullable Object> line = new LinkedHashMap<>();
            line.put("file", file);
            line.put("kind", kind);
            line.putAll(fields);
            Json.print(line, console.out());
            return;
        }
        if (!file.equals(lastFile)) {
            console.out().println(file);
            lastFile = file;
        }
        console.out()
                .println(fields.entrySet().stream()
                        .filter(field -> field.getValue() != null && !Boolean.FALSE.equals(field.getValue()))
                        .map(field -> field.getKey() + "=" + Untrusted.visible(text(field)))
                        .collect(Collectors.joining(" ", (kind.equals("record") ? "    " : "  ") + kind + " ", "")));
    }

    private static String text(Map.Entry<String, @Nullable Object> field) {
        return field.getKey().endsWith("timestamp") && field.getValue() instanceof Long ms && ms >= 0
                ? Instant.ofEpochMilli(ms).toString()
                : String.valueOf(field.getValue());
    }
}
