package io.moldau.cli.kafka;

import io.moldau.admin.Admin;
import io.moldau.cli.common.ClusterCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.config.file.ClientFile;
import io.moldau.server.PluginLoader;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The base of the tools that send requests to a cluster: as {@code AdminCommand}, with exit codes. */
abstract class KafkaCommand extends ClusterCommand {

    KafkaCommand(Console console, AdminFactory admins) {
        super(console, admins);
    }

    @Override
    public final Integer call() {
        Map<String, String> properties = clientProperties();
        addTo(properties, console);
        try (Admin admin = connect(properties)) {
            return run(admin, console);
        }
    }

    /** Adds the client properties that have options of their own. */
    void addTo(Map<String, String> properties, Console console) {}

    /** Returns the exit code. */
    abstract int run(Admin admin, Console console);

    /** The value of a required option. */
    static <T> T required(@Nullable T value, String option) {
        if (value == null) {
            throw new Failure("Missing required argument \"" + option + "\"");
        }
        return value;
    }

    /** The client properties in a file, to which the caller may add; none without a file. */
    static Map<String, String> read(@Nullable String file, Console console) {
        return file == null
                ? new TreeMap<>()
                : new TreeMap<>(ClientFile.read(
                        Path.of(file), console.environment(), console::warn, PluginLoader.CONFIG_PROVIDERS));
    }
}
