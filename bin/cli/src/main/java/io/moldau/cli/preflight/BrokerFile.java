package io.moldau.cli.preflight;

import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.cli.process.BrokerStart;
import io.moldau.config.BrokerConfig;
import io.moldau.config.ConfigException;
import io.moldau.config.KeyTable;
import io.moldau.config.file.ConfigProviders;
import io.moldau.config.file.LogDirDefault;
import io.moldau.server.PluginLoader;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A broker's properties as its start reads them. The start ends at the first stage that finds problems; here the keys
 * with a problem are left out and the rest is read again, so that one run names all.
 *
 * @param written the settings in the file and the overrides, with their variables resolved
 * @param problems why a start would refuse them
 * @param config without the keys that have problems; null if the broker's id, directories or store are among those
 * @param isWhole false if {@code config} has only the id, the directories and the store
 */
record BrokerFile(
        Path path,
        Map<String, String> written,
        List<Problem> problems,
        @Nullable BrokerConfig config,
        boolean isWhole) {

    private static final String PROVIDERS = "config.providers";

    /** The keys that say which broker this is, and where its data and its metadata are. */
    private static final Pattern PLACE = Pattern.compile(
            "(broker|node)\\.id|reserved\\.broker\\.max\\.id|log\\.dirs?|zookeeper\\.(connect|set\\.acl|ssl\\..*)");

    /** Without one of these keys the others would get problems that the file does not have. */
    private static final Pattern LISTENERS = Pattern.compile(
            "(advertised\\.)?listeners|listener\\.security\\.protocol\\.map|.*\\.listener\\.name|security\\.inter\\.broker\\.protocol");

    /** A line of the broker's validation, which begins with its key. */
    record Problem(String key, String text) {

        static Problem of(String text) {
            return new Problem(text.split("[=: ]", 2)[0], text);
        }
    }

    /** @throws Failure if the file cannot be read */
    static BrokerFile read(Path path, List<String> overrides, Console console) {
        Set<Problem> problems = new LinkedHashSet<>();
        Map<String, String> written = resolved(
                BrokerConfig.merged(BrokerStart.read(path, console::warn), overrides), console.environment(), problems);
        if (written.keySet().stream().allMatch(key -> KeyTable.broker().find(key) == null)) {
            throw new Failure(path + " has no key of a broker: name the broker's server.properties");
        }
        boolean isResolved = problems.stream().noneMatch(problem -> isNeeded(problem.key()));
        BrokerConfig whole = isResolved ? withoutProblems(written, problems) : null;
        if (whole != null
                || problems.stream()
                        .anyMatch(problem -> PLACE.matcher(problem.key()).matches())) {
            return new BrokerFile(path, written, List.copyOf(problems), whole, whole != null);
        }
        Map<String, String> place = new TreeMap<>(written);
        place.keySet().removeIf(PLACE.asMatchPredicate().negate());
        BrokerConfig partial = withoutProblems(place, problems);
        return new BrokerFile(path, written, List.copyOf(problems), partial, false);
    }

    private static Map<String, String> resolved(
            Map<String, String> properties, Map<String, String> environment, Set<Problem> problems) {
        Map<String, String> providers = new TreeMap<>(properties);
        providers.keySet().removeIf(key -> !key.startsWith(PROVIDERS));
        Map<String, String> resolved = new TreeMap<>();
        properties.forEach((key, value) -> {
            Map<String, String> one = new TreeMap<>(providers);
            one.put(key, value);
            try {
                resolved.putAll(ConfigProviders.resolve(one, environment, PluginLoader.CONFIG_PROVIDERS));
            } catch (ConfigException e) {
                e.problems()
                        .forEach(text ->
                                problems.add(new Problem(key, text.startsWith(key) ? text : key + ": " + text)));
            }
        });
        return resolved;
    }

    private static @Nullable BrokerConfig withoutProblems(Map<String, String> properties, Set<Problem> problems) {
        Map<String, String> rest = new TreeMap<>(properties);
        while (true) {
            try {
                return BrokerConfig.of(LogDirDefault.apply(rest));
            } catch (ConfigException e) {
                List<Problem> found = e.problems().stream().map(Problem::of).toList();
                problems.addAll(found);
                if (!rest.keySet()
                        .removeAll(found.stream()
                                .map(Problem::key)
                                .filter(key -> !isNeeded(key))
                                .toList())) {
                    return null;
                }
            }
        }
    }

    private static boolean isNeeded(String key) {
        return PLACE.matcher(key).matches() || LISTENERS.matcher(key).matches();
    }

    /** The value of a key in the file; empty if it is not set. */
    String value(String key) {
        return written.getOrDefault(key, "").strip();
    }

    /** The log directories, as a broker that starts in this working directory would find them. */
    List<Path> directories() {
        return config == null
                ? List.of()
                : config.storage().directories().stream()
                        .map(name -> Path.of(name).toAbsolutePath().normalize())
                        .toList();
    }
}
