package io.moldau.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.process.Limits;
import io.moldau.process.NativeCommand;
import io.moldau.process.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A shell runs the commands that a new user copies from the pages, through the launcher. */
class ManualIT {
    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();

    /** A block of commands, and the block of their output if one follows. */
    private static final Pattern STEP = Pattern.compile("(?s)```sh\n(.*?)```\n(?:\n```text\n(.*?)```)?");

    private static final Pattern PORT = Pattern.compile("\\b(909|964)\\d\\b");
    private static final String END_OF_STEP = "end of step";

    @TempDir
    Path directory;

    @Test
    void theReadmeLeadsToAFirstRecord() throws IOException {
        List<String> commands = Files.readAllLines(ROOT.resolve("README.md")).stream()
                .filter(line -> line.matches(" {4}.*bin/moldau .*"))
                .map(line -> line.replaceFirst("#.*", "").strip())
                .toList();
        int port = Ports.free();
        String otherTerminal = """
                %s --port %d --override moldau.http.port=%d >dev.out 2>&1 &
                until grep -s 'is ready' dev.out; do kill -0 $! || { cat dev.out; exit 1; }; sleep 0.1; done
                export MOLDAU_BOOTSTRAP=localhost:%2$d
                set -e
                """.formatted(commands.get(0), port, Ports.free());

        String output = run(otherTerminal + String.join("\n", commands.subList(1, commands.size())));

        assertShows(output, """
                Moldau is ready at localhost:...
                greetings-0@0 ...
                hello
                hello
                Group readers (Empty), no members, coordinator 0
                greetings  0          1          1    0    0            -
                """);
    }

    @Test
    void theTutorialPrintsWhatItShows() throws IOException {
        Map<String, Integer> ports = new HashMap<>();
        String page = PORT.matcher(Files.readString(ROOT.resolve("docs/three-brokers.md")))
                .replaceAll(port -> "" + ports.computeIfAbsent(port.group(), unused -> Ports.free()))
                // No broker may be replaced because the machine is busy.
                .replace(
                        "\nEND\n",
                        "\nmoldau.quorum.session.timeout.ms=" + Limits.HANG_MS
                                + "\nmoldau.broker.hang.timeout.ms=0\nEND\n");
        List<MatchResult> steps = STEP.matcher(page).results().toList();
        assertThat(steps).anyMatch(step -> step.group(2) != null);

        String[] outputs = run(steps.stream()
                        .map(step -> step.group(1) + "echo " + END_OF_STEP + "\n")
                        .collect(Collectors.joining()))
                .split(END_OF_STEP, -1);

        for (int i = 0; i < steps.size(); i++) {
            String shown = steps.get(i).group(2);
            if (shown == null) {
                assertThat(outputs[i]).as(steps.get(i).group(1)).isBlank();
            } else {
                assertShows(outputs[i], shown);
            }
        }
    }

    /** Runs a script as if in the checkout, and then kills what it has left in the background. */
    private String run(String script) throws IOException {
        assertThat(ROOT.resolve("bin/target/moldau.jar"))
                .as("without it, the launcher would start a build within this one")
                .exists();
        Files.createSymbolicLink(
                Files.createDirectory(directory.resolve("bin")).resolve("moldau"), ROOT.resolve("bin/moldau"));
        String prelude = """
                cd "$1" || exit
                trap 'set +e; jobs -p >pids; kill -9 $(cat pids) 2>/dev/null; wait' EXIT
                """;
        return NativeCommand.output(
                Map.of(
                        "LOG_DIR", directory.resolve("logs").toString(),
                        "KAFKA_JVM_PERFORMANCE_OPTS", System.getProperty("moldau.jvm.options", "")),
                "sh",
                "-c",
                prelude + script,
                "sh",
                directory.toString());
    }

    /** The output has the lines of the excerpt in their order; three dots stand for any text within a line. */
    private static void assertShows(String output, String excerpt) {
        assertThat(output)
                .containsPattern(excerpt.lines()
                        .map(line -> Arrays.stream(line.split("\\.{3}", -1))
                                .map(Pattern::quote)
                                .collect(Collectors.joining(".*", "^ *", "$")))
                        .collect(Collectors.joining("(?s:.*?)", "(?m)", "")));
    }
}
