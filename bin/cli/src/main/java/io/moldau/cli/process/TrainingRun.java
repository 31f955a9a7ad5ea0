package io.moldau.cli.process;

import io.moldau.cli.common.Console;
import io.moldau.server.BrokerLauncher;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/**
 * {@code moldau rehearse}: a broker and the most common commands, once, in one process and a temporary directory. The
 * launcher records the classes that this loads, so that later starts find them parsed and verified.
 */
@Command(description = "Runs a short session, from which the launcher records the classes that a start needs.")
public final class TrainingRun implements Callable<Integer> {

    private static final String TOPIC = "rehearsal";

    private final Console console;
    private final BrokerLauncher launcher;
    private final ToIntFunction<List<String>> program;

    /** A training run that runs commands with {@code program}, which returns their exit codes. */
    public TrainingRun(Console console, BrokerLauncher launcher, ToIntFunction<List<String>> program) {
        this.console = console;
        this.launcher = launcher;
        this.program = program;
    }

    @Override
    public Integer call() throws IOException {
        Path directory = Files.createTempDirectory("moldau-rehearsal");
        try {
            StartedBrokers brokers = dev(directory).start();
            try {
                return perform(brokers.first().advertised().get(0).hostAndPort());
            } finally {
                brokers.stop();
            }
        } finally {
            delete(directory);
        }
    }

    private Dev dev(Path directory) {
        Map<String, String> environment =
                Map.of("LOG_DIR", directory.resolve("logs").toString());
        Dev dev = new Dev(new Console(console.in(), console.out(), console.err(), environment, false, false), launcher);
        return CommandLine.populateCommand(dev, "--port=0", "--data=" + directory.resolve("data"));
    }

    private int perform(String bootstrap) {
        for (String command : List.of(
                "topic create " + TOPIC,
                "topic list",
                "topic describe " + TOPIC,
                "produce " + TOPIC,
                "consume " + TOPIC + " --from beginning --exit",
                "consume " + TOPIC + " --from beginning --exit --format json",
                "kafka-topics --describe",
                "kafka-configs --describe --topic " + TOPIC,
                "kafka-consumer-groups --list --state",
                "topic delete " + TOPIC)) {
            int code = program.applyAsInt(List.of((command + " --bootstrap-server " + bootstrap).split(" ", -1)));
            if (code != 0) {
                console.err().println("moldau " + command + " failed in rehearsal");
                return code;
            }
        }
        return 0;
    }

    private static void delete(Path directory) throws IOException {
        try (Stream<Path> paths = Files.walk(directory)) {
            paths.sorted(Comparator.reverseOrder()).forEach(path -> {
                try {
                    Files.deleteIfExists(path);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        }
    }
}
