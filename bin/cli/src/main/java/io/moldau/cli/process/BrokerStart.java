package io.moldau.cli.process;

import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.config.BrokerConfig;
import io.moldau.config.file.ConfigProviders;
import io.moldau.config.file.LogDirDefault;
import io.moldau.config.file.PropertiesFile;
import io.moldau.server.BrokerLauncher;
import io.moldau.server.BrokerLauncher.RunningBroker;
import io.moldau.server.PluginLoader;
import io.moldau.server.logging.LogSetup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code moldau broker start}. */
@Command(description = "Runs a broker in this process until it is stopped.")
public final class BrokerStart implements Callable<Integer> {

    @Parameters(paramLabel = "<server.properties>", description = "Its configuration")
    private Path file = Path.of("");

    @Option(names = "--override", paramLabel = "<key=value>", description = "Overrides the file; may be repeated")
    private List<String> overrides = new ArrayList<>();

    @Option(
            names = "--container",
            description = "Also read the KAFKA_* variables, and the settings of a KRaft node, as Apache's image does")
    private boolean container;

    private final Console console;
    private final BrokerLauncher launcher;

    /** A command that starts brokers with {@code launcher}. */
    public BrokerStart(Console console, BrokerLauncher launcher) {
        this.console = console;
        this.launcher = launcher;
    }

    @Override
    public Integer call() throws IOException {
        Properties properties = read(file, console::warn);
        if (container) {
            properties.putAll(ContainerVariables.settings(
                    console.environment(), properties.stringPropertyNames(), console::warn));
        }
        BrokerRun run = new BrokerRun(console, launcher, LogSetup.Audience.BROKER);
        Map<String, String> written = BrokerConfig.merged(properties, overrides);
        if (written.containsKey("config.providers")) {
            run.setUpLogging(); // a provider may create the first logger
        }
        Map<String, String> settings =
                ConfigProviders.resolve(written, console.environment(), PluginLoader.CONFIG_PROVIDERS);
        BrokerConfig config = BrokerConfig.of(
                LogDirDefault.apply(container ? ContainerSettings.of(settings, console::warn) : settings));
        HeapReturn.start();
        run.run(config, (broker, startUp) -> announce(config, broker, startUp));
        return 0;
    }

    private void announce(BrokerConfig config, RunningBroker broker, Duration startUp) {
        Logger log = LoggerFactory.getLogger(BrokerStart.class);
        if (config.isQuorumOnly()) {
            log.info(
                    "voter {} is ready after {} ms; it has no partitions and serves no clients",
                    broker.id(),
                    startUp.toMillis());
        } else {
            log.info(
                    "broker {} is ready after {} ms; advertised listeners: {}",
                    broker.id(),
                    startUp.toMillis(),
                    broker.advertised());
        }
        if (container) {
            // Testcontainers and many scripts wait for these words of Kafka's.
            log.info("Transitioning from RECOVERY to RUNNING. Kafka Server started");
        }
    }

    /** Reads the file of a broker: see {@link PropertiesFile#ofBroker}. */
    public static Properties read(Path file, Consumer<String> warnings) {
        if (Files.notExists(file)) {
            throw new Failure("there is no file " + file + "; config/server.properties is an example");
        }
        return PropertiesFile.ofBroker(file, warnings);
    }
}
