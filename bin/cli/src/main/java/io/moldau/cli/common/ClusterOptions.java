package io.moldau.cli.common;

import io.moldau.admin.Admin;
import io.moldau.config.file.ClientFile;
import io.moldau.server.PluginLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/**
 * The options of every command that connects to a cluster. Later ones win: $MOLDAU_PROFILE, $MOLDAU_BOOTSTRAP, {@code
 * --profile}, {@code --command-config}, {@code --bootstrap}.
 */
public final class ClusterOptions {

    private static final String SERVERS = "bootstrap.servers";
    private static final String DEFAULT_SERVERS = "localhost:9092";
    private static final String FILE = "--command-config";
    private static final String SHORT_FILE = "--config";

    @Option(
            names = {"-b", "--bootstrap", "--bootstrap-server"},
            paramLabel = "<host:port>",
            description = "Bootstrap servers, separated by commas (default: $MOLDAU_BOOTSTRAP or localhost:9092)")
    private @Nullable String bootstrap;

    @Option(
            names = "--profile",
            paramLabel = "<name>",
            description = "Take bootstrap servers and client settings from ~/.config/moldau/<name>.properties"
                    + " (default: $MOLDAU_PROFILE)")
    private @Nullable String profile;

    @Option(
            names = FILE,
            paramLabel = "<file>",
            description = "Take bootstrap servers and client settings from this file, as Kafka's tools do; "
                    + SHORT_FILE + " <file> is the same")
    private @Nullable Path file;

    /** A command asks several times, but a pipe can be read only once, and one warning is enough. */
    private final Map<Path, Map<String, String>> files = new HashMap<>();

    /**
     * Replaces each {@code --config} that names a file with {@code --command-config}. The parser cannot have
     * both names, as the commands for topics take {@code --config key=value}, too.
     */
    public static List<String> expanded(List<String> arguments, CommandSpec command) {
        List<String> all = new ArrayList<>(arguments);
        for (int i = 0;
                i < all.size()
                        && command.findOption(FILE) != null
                        && !all.get(i).equals("--");
                i++) {
            String[] option = all.get(i).split("=", 2);
            String value = option.length == 2 ? option[1] : all.get(Math.min(i + 1, all.size() - 1));
            if (option[0].equals(SHORT_FILE) && (command.findOption(SHORT_FILE) == null || !value.contains("="))) {
                all.set(i, FILE + all.get(i).substring(SHORT_FILE.length()));
            }
        }
        return all;
    }

    /** The bootstrap servers. */
    public String bootstrap(Console console) {
        return properties(console).getOrDefault(SERVERS, DEFAULT_SERVERS);
    }

    /**
     * The settings of a client of the cluster, the bootstrap servers among them. A new map, which the caller may
     * change.
     *
     * @throws Failure if a file cannot be read
     */
    public Map<String, String> properties(Console console) {
        Map<String, String> environment = console.environment();
        Map<String, String> all = new LinkedHashMap<>(Map.of(SERVERS, DEFAULT_SERVERS));
        String defaultProfile = environment.getOrDefault("MOLDAU_PROFILE", "");
        if (profile == null && !defaultProfile.isEmpty()) {
            all.putAll(read(Profiles.file(defaultProfile, environment), console));
        }
        if (environment.containsKey("MOLDAU_BOOTSTRAP")) {
            all.put(SERVERS, environment.get("MOLDAU_BOOTSTRAP"));
        }
        if (profile != null) {
            all.putAll(read(Profiles.file(profile, environment), console));
        }
        if (file != null) {
            all.putAll(read(file, console));
        }
        if (bootstrap != null) {
            all.put(SERVERS, bootstrap);
        }
        return all;
    }

    private Map<String, String> read(Path path, Console console) {
        return files.computeIfAbsent(
                path,
                unread -> ClientFile.read(unread, console.environment(), console::warn, PluginLoader.CONFIG_PROVIDERS));
    }

    /** Creates the client of a command from its settings: a real one for users, a fake in tests. */
    public interface AdminFactory extends Function<Map<String, String>, Admin> {}
}
