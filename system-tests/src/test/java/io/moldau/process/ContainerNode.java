package io.moldau.process;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.awaitility.Awaitility;

/** Runs the command of the container image on this machine. */
public final class ContainerNode {
    private ContainerNode() {}

    /** Passes the settings as {@code KAFKA_*} variables, and does not wait. */
    public static JavaProcess launch(Path output, Map<String, String> settings) {
        Map<String, String> variables = new HashMap<>();
        settings.forEach((key, value) -> variables.put(
                "KAFKA_" + key.replace("-", "___").replace('.', '_').toUpperCase(Locale.ROOT), value));
        return JavaProcess.start(
                Host.LOCAL,
                "Moldau",
                output,
                List.of("-Xmx256m"),
                ClassPaths.moldau(),
                "",
                variables,
                List.of("io.moldau.cli.Moldau", "broker", "start", "--container", "/dev/null"));
    }

    /** Waits for the words that scripts wait for. */
    public static void awaitStarted(JavaProcess node) {
        Awaitility.await("the start in " + node.outputFile())
                .atMost(Limits.HANG)
                .until(() -> !node.isAlive() || node.output().contains("Kafka Server started"));
        if (!node.isAlive()) {
            throw new AssertionError(node.tail());
        }
    }
}
