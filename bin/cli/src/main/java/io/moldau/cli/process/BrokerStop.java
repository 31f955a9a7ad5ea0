package io.moldau.cli.process;

import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.cli.common.UnitConverters;
import io.moldau.report.Quantity;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code moldau broker stop}. */
@Command(description = "Stops the brokers that were started with this LOG_DIR, and waits until they have ended.")
public final class BrokerStop implements Callable<Integer> {

    /** The launcher gives every broker process this option. */
    private static final String LOG_DIRECTORY = "-Dkafka.logs.dir=";

    @Option(
            names = {"--id", "--node-id"},
            paramLabel = "<n>",
            description = "Only the broker with this id")
    private @Nullable String id;

    @Option(
            names = "--timeout",
            paramLabel = "<duration>",
            converter = UnitConverters.Seconds.class,
            description = "How long to wait for each; a number counts seconds (default: 60s)")
    private Duration timeout = Duration.ofMinutes(1);

    @Option(names = "--anywhere", description = "Also brokers of this machine that were started with another LOG_DIR")
    private boolean anywhere;

    private final Console console;

    /** A command that looks for pid files in the log directory that the environment of {@code console} names. */
    public BrokerStop(Console console) {
        this.console = console;
    }

    @Override
    public Integer call() throws IOException {
        Path here = BrokerRun.logDirectory(console);
        Set<Path> others = new TreeSet<>(logDirectories(ProcessHandle.allProcesses()
                .map(process -> process.info().arguments().orElse(new String[0]))));
        others.remove(here.toAbsolutePath().normalize());
        int stopped = stopIn(here);
        for (Path directory : anywhere ? others : Set.<Path>of()) {
            stopped += stopIn(directory);
        }
        if (stopped == 0) {
            throw new Failure("no broker" + (id == null ? "" : " " + id) + " to stop: there is no pid file in "
                    + here
                    + (anywhere || others.isEmpty()
                            ? ""
                            : "; brokers with another LOG_DIR are running, which " + "--anywhere stops: see "
                                    + others));
        }
        return 0;
    }

    /** The directories of running brokers' server.log, from their command lines. */
    static Set<Path> logDirectories(Stream<String[]> commandLines) {
        return commandLines
                .flatMap(Arrays::stream)
                .filter(argument -> argument.startsWith(LOG_DIRECTORY))
                .map(argument -> Path.of(argument.substring(LOG_DIRECTORY.length()))
                        .toAbsolutePath()
                        .normalize())
                .collect(Collectors.toSet());
    }

    private int stopIn(Path directory) throws IOException {
        int stopped = 0;
        for (PidFile file : PidFile.in(directory)) {
            if (id == null || file.brokerId().equals(id)) {
                Optional<ProcessHandle> process = file.process();
                if (process.isPresent()) {
                    stop(file, process.get());
                    stopped++;
                } else {
                    file.delete();
                }
            }
        }
        return stopped;
    }

    private void stop(PidFile file, ProcessHandle process) {
        process.destroy();
        try {
            process.onExit().get(timeout.toMillis(), TimeUnit.MILLISECONDS);
            console.out().println("Stopped broker " + file.brokerId() + ".");
        } catch (TimeoutException e) {
            throw new Failure(
                    "broker " + file.brokerId() + ", process " + process.pid() + ", is still running after "
                            + Quantity.duration(timeout.toMillis()) + "; it has received the signal and is stopping",
                    e);
        } catch (InterruptedException | ExecutionException e) {
            throw new Failure("gave up waiting for broker " + file.brokerId(), e);
        }
    }
}
