package io.moldau.cli.process;

import io.moldau.cli.common.Console;
import io.moldau.config.BrokerConfig;
import io.moldau.protocol.api.ClientSoftware;
import io.moldau.server.BrokerLauncher;
import io.moldau.server.BrokerLauncher.RunningBroker;
import io.moldau.server.UnusablePath;
import io.moldau.server.logging.LogSetup;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs brokers as this process: sets up logging, prints warnings and the ready message, and stops the brokers
 * gracefully when the process gets a signal.
 */
final class BrokerRun {

    /** How long a start may continue after a signal to stop. */
    private static final Duration START_TIMEOUT = Duration.ofSeconds(10);

    private final Console console;
    private final BrokerLauncher launcher;
    private final LogSetup.Audience audience;

    BrokerRun(Console console, BrokerLauncher launcher, LogSetup.Audience audience) {
        this.console = console;
        this.launcher = launcher;
        this.audience = audience;
    }

    /** The directory of the log files and the pid files. */
    static Path logDirectory(Console console) {
        String home = console.environment().getOrDefault("MOLDAU_HOME", ".");
        return Path.of(console.environment().getOrDefault("LOG_DIR", home + "/logs"));
    }

    /** A warning when the environment configures logging in a way that Moldau does not support; empty otherwise. */
    static Optional<String> loggingIgnored(Map<String, String> environment) {
        String options = environment.getOrDefault("KAFKA_LOG4J_OPTS", "");
        return options.contains("log4j")
                ? Optional.of("KAFKA_LOG4J_OPTS=" + options + " has no effect: Moldau logs through Logback, into "
                        + "server.log unless KAFKA_LOG4J_OPTS=-Dlogback.configurationFile=FILE names a "
                        + "configuration for it")
                : Optional.empty();
    }

    /** Chooses the log output, which the first logger of the process fixes; returns the directory of its files. */
    Path setUpLogging() throws IOException {
        Path directory = logDirectory(console);
        requireWritable(directory);
        LogSetup.use(audience, directory);
        return directory;
    }

    /** Starts the first brokers of a process. */
    interface Start {
        List<RunningBroker> start(BrokerLauncher launcher) throws IOException;
    }

    /**
     * Runs a broker until the process gets a signal to stop.
     *
     * @param onReady receives the broker and the time since the JVM started
     */
    void run(BrokerConfig config, BiConsumer<RunningBroker, Duration> onReady) throws IOException {
        start(
                config,
                start -> List.of(start.start(config)),
                (brokers, startUp) -> onReady.accept(brokers.get(0), startUp));
        awaitEnd();
    }

    /**
     * Returns when the brokers are ready. A signal to the process stops them in the reverse order of their start.
     *
     * @param config its questionable settings are logged as warnings
     */
    StartedBrokers start(BrokerConfig config, Start start, BiConsumer<List<RunningBroker>, Duration> onReady)
            throws IOException {
        Path directory = setUpLogging();
        Logger log = LoggerFactory.getLogger(BrokerRun.class);
        log.info(
                "Moldau {} on Java {}; data in {}, log files in {}",
                ClientSoftware.VERSION,
                Runtime.version(),
                config.storage().directories().stream()
                        .map(data -> Path.of(data).toAbsolutePath().normalize().toString())
                        .collect(Collectors.joining(",")),
                directory.toAbsolutePath().normalize());
        config.warnings().forEach(log::warn);
        loggingIgnored(console.environment()).ifPresent(log::warn);
        StartedBrokers started = new StartedBrokers(launcher, directory);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(started), "shutdown"));
        onReady.accept(startAll(start, started), sinceStart());
        console.out().flush();
        return started;
    }

    /** Fails early: otherwise the broker would join the cluster, then exit when it writes its pid file. */
    private static void requireWritable(Path directory) throws IOException {
        try {
            Files.createDirectories(directory);
            if (!Files.isWritable(directory)) {
                throw new AccessDeniedException(directory.toString());
            }
        } catch (FileSystemException e) {
            throw UnusablePath.of("LOG_DIR names the directory of server.log", e);
        }
    }

    /** Starts all brokers; if one fails, stops the others. */
    private static List<RunningBroker> startAll(Start start, StartedBrokers started) throws IOException {
        try {
            return start.start(started);
        } catch (IOException | RuntimeException e) {
            started.stop();
            throw e;
        } finally {
            started.onStartFinished();
        }
    }

    private static void stop(StartedBrokers started) {
        try {
            started.stopAfterStart(START_TIMEOUT);
        } finally {
            LogSetup.close();
        }
    }

    private static Duration sinceStart() {
        // The start time in the process handle is up to a second off on kernels that report the boot time in whole
        // seconds.
        return Duration.ofMillis(ManagementFactory.getRuntimeMXBean().getUptime());
    }

    /** Waits forever: a signal ends the process, and the shutdown hook stops the brokers. */
    static void awaitEnd() {
        try {
            new CountDownLatch(1).await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
