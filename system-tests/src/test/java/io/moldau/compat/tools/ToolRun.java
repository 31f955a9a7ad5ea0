package io.moldau.compat.tools;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.process.ClassPaths;
import io.moldau.process.JavaProcess;
import io.moldau.process.Limits;
import io.moldau.process.Log4j;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A run of steps with the tools of one version against one cluster, in a process of its own. */
public final class ToolRun {

    private final JavaProcess process;

    private ToolRun(JavaProcess process) {
        this.process = process;
    }

    /**
     * What one step printed.
     *
     * @param step the line of the script
     * @param output with {@link ToolRunner#ERROR} before each line of standard error
     */
    public record Result(String step, List<String> output, int exitCode) {}

    /**
     * Starts to run steps, and returns at once.
     *
     * @param version of the tools
     * @param directory for the output, under {@code name}
     */
    public static ToolRun start(String version, Path directory, String name, List<String> steps) throws IOException {
        return start(version, directory, name, steps, List.of());
    }

    /** The same with Moldau's commands in place of some tools. */
    public static ToolRun start(String version, Path directory, String name, List<String> steps, List<String> replaced)
            throws IOException {
        Path script = Files.write(directory.resolve(name + ".steps"), steps);
        List<String> command = new ArrayList<>(List.of(ToolRunner.class.getName(), script.toString()));
        if (!replaced.isEmpty()) {
            command.addAll(List.of(ClassPaths.moldau(), String.join(",", replaced)));
        }
        return new ToolRun(JavaProcess.start(
                "tools " + version,
                directory.resolve(name + ".out"),
                List.of(
                        "-Xmx256m",
                        "--add-opens=java.base/java.lang=ALL-UNNAMED",
                        "-Duser.timezone=UTC",
                        Log4j.errors(directory)),
                ClassPaths.kafkaTools(version),
                command));
    }

    /** Waits for the end of all steps. */
    public List<Result> results() {
        // The longest script has two hundred steps.
        assertThat(process.awaitExit(Limits.HANG.multipliedBy(3)))
                .as(process::tail)
                .isZero();
        assertThat(process.output()).as("a class path that lacks a library").doesNotContain("NoClassDefFoundError");
        List<Result> results = new ArrayList<>();
        String step = "";
        List<String> output = new ArrayList<>();
        for (String line : process.output().lines().toList()) {
            if (line.startsWith(ToolRunner.PROMPT)) {
                step = line.substring(ToolRunner.PROMPT.length());
                output = new ArrayList<>();
            } else if (line.startsWith(ToolRunner.EXIT)) {
                results.add(new Result(step, output, Integer.parseInt(line.substring(ToolRunner.EXIT.length()))));
            } else {
                output.add(line);
            }
        }
        return results;
    }
}
