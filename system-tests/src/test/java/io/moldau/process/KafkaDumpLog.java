package io.moldau.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Apache Kafka's own tool for reading the files of a log. */
public final class KafkaDumpLog {

    /** Parts of its error messages; its exit status is 0 even after an error. */
    private static final List<String> ERRORS = List.of(
            "Mismatches in", "out of order", "Found invalid", "isvalid: false", "Exception", "Error", "Corrupt");

    private KafkaDumpLog() {}

    /**
     * Runs the tool on files, and fails if it reports an error.
     *
     * @param directory for its output, under {@code name}
     * @return its output
     */
    public static String read(Path directory, String name, List<Path> files, String... options) {
        List<String> command = new ArrayList<>(List.of(
                "kafka.tools.DumpLogSegments",
                "--files",
                files.stream().map(Path::toString).collect(Collectors.joining(","))));
        command.addAll(List.of(options));
        JavaProcess tool = JavaProcess.start(
                "kafka-dump-log " + name,
                directory.resolve("dump-" + name + ".out"),
                List.of("-Xmx256m", Log4j.option(directory)),
                ClassPaths.kafka(),
                command);
        assertThat(tool.awaitExit(Limits.HANG)).as(tool::tail).isZero();
        List<String> errors = tool.output()
                .lines()
                .filter(line -> !line.contains("payload"))
                .filter(line -> ERRORS.stream().anyMatch(line::contains))
                .toList();
        assertThat(errors).as(name).isEmpty();
        return tool.output();
    }
}
