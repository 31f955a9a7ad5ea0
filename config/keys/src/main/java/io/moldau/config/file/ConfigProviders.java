package io.moldau.config.file;

import io.moldau.config.BrokerConfig;
import io.moldau.config.ConfigException;
import io.moldau.config.PluginConfig;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Resolves variables such as <code>${file:/etc/secrets.properties:password}</code> in a properties file (KIP-297):
 * a key of a properties file, a file of a directory, or an environment variable. The properties themselves map a
 * provider's name to its class; Kafka's three are built in. A variable with an unknown provider or key stays as it is.
 */
public final class ConfigProviders {

    private static final String PROVIDERS = "config.providers";
    private static final String PACKAGE = "org.apache.kafka.common.config.provider.";

    /** The provider, the path if there is one, and the key. */
    private static final Pattern VARIABLE = Pattern.compile("\\$\\{([^}:]*):(?:([^}:]*):)?([^}]*)}");

    private final Map<String, String> properties;
    private final Map<String, String> environment;
    private final ForeignProviders foreign;
    private final Map<String, Provider> providers = new HashMap<>();

    /** Looks up the values of variables. */
    private interface Provider {

        /** The value, or null; {@code path} is empty when the variable has none. */
        @Nullable
        String find(String path, String key) throws IOException;
    }

    private ConfigProviders(Map<String, String> properties, Map<String, String> environment, ForeignProviders foreign) {
        this.foreign = foreign;
        this.properties = properties;
        this.environment = environment;
        for (String name : properties.getOrDefault(PROVIDERS, "").split(",", -1)) {
            String type = properties.get(PROVIDERS + "." + name.trim() + ".class");
            if (type != null) {
                providers.put(name.trim(), provider(name.trim(), type.trim()));
            }
        }
    }

    /** The same as {@link #resolve(Map, Map, ForeignProviders)}, with the built-in providers alone. */
    public static Map<String, String> resolve(Map<String, String> properties, Map<String, String> environment) {
        return resolve(properties, environment, ForeignProviders.NONE);
    }

    /**
     * The properties with their variables resolved, and without the settings of the providers.
     *
     * @param foreign is asked only for providers that a variable names
     * @throws ConfigException when a file cannot be read, or when a provider is missing or fails
     */
    public static Map<String, String> resolve(
            Map<String, String> properties, Map<String, String> environment, ForeignProviders foreign) {
        ConfigProviders lookups = new ConfigProviders(properties, environment, foreign);
        Map<String, String> resolved = new TreeMap<>();
        properties.forEach((name, value) -> {
            if (!isOfProviders(name)) {
                resolved.put(name, lookups.resolve(name, value));
            }
        });
        return resolved;
    }

    private static boolean isOfProviders(String name) {
        return name.equals(PROVIDERS) || name.startsWith(PROVIDERS + ".");
    }

    private String resolve(String name, String value) {
        return VARIABLE.matcher(value).replaceAll(variable -> {
            Provider provider = providers.get(variable.group(1));
            String path = pathOf(variable);
            try {
                String found = provider == null ? null : provider.find(path, variable.group(3));
                return Matcher.quoteReplacement(found == null ? variable.group() : found);
            } catch (IOException e) {
                throw new ConfigException(
                        name + "=" + variable.group() + ": cannot read " + path
                                + (e instanceof FileSystemException ? "" : ": " + e.getMessage()),
                        e);
            }
        });
    }

    private Provider provider(String name, String type) {
        return switch (type) {
            case PACKAGE + "FileConfigProvider" -> within(allowedPaths(name), ConfigProviders::findInFile);
            case PACKAGE + "DirectoryConfigProvider" -> within(allowedPaths(name), ConfigProviders::findInDirectory);
            case PACKAGE + "EnvVarConfigProvider" -> environment(name);
            default -> foreign(name, type);
        };
    }

    private static String pathOf(MatchResult variable) {
        return variable.group(2) == null ? "" : variable.group(2);
    }

    private Provider foreign(String name, String type) {
        String prefix = PROVIDERS + "." + name + ".param.";
        Map<String, String> parameters = new TreeMap<>();
        Map<String, Set<String>> keysByPath = new TreeMap<>();
        properties.forEach((key, value) -> {
            if (key.startsWith(prefix) && !key.equals(prefix)) {
                parameters.put(key.substring(prefix.length()), value);
            } else if (!isOfProviders(key)) {
                VARIABLE.matcher(value)
                        .results()
                        .filter(variable -> variable.group(1).equals(name))
                        .forEach(variable -> keysByPath
                                .computeIfAbsent(pathOf(variable), path -> new TreeSet<>())
                                .add(variable.group(3)));
            }
        });
        Map<String, Map<String, String>> values = keysByPath.isEmpty()
                ? Map.of()
                : foreign.ask(new ForeignProviders.Question(
                        PROVIDERS + "." + name + ".class", type, parameters, keysByPath, timeoutMs()));
        return (path, key) -> values.getOrDefault(path, Map.of()).get(key);
    }

    /** The other settings cannot be read before their variables are resolved. */
    private int timeoutMs() {
        Map<String, String> alone = new HashMap<>(properties);
        alone.keySet().retainAll(Set.of(PluginConfig.TIMEOUT));
        alone.values().removeIf(VARIABLE.asPredicate());
        return BrokerConfig.of(alone).settings().getInt(PluginConfig.TIMEOUT);
    }

    private @Nullable String parameter(String provider, String parameter) {
        return properties.get(PROVIDERS + "." + provider + ".param." + parameter);
    }

    private List<Path> allowedPaths(String provider) {
        String paths = parameter(provider, "allowed.paths");
        return paths == null || paths.isEmpty()
                ? List.of()
                : List.of(paths.split(",", -1)).stream().map(Path::of).toList();
    }

    /** @param allowed the directories that may be read, with their subdirectories; empty for all */
    private static Provider within(List<Path> allowed, Provider provider) {
        return (path, key) -> path.isEmpty() || !isAllowed(allowed, Path.of(path)) ? null : provider.find(path, key);
    }

    private static boolean isAllowed(List<Path> allowed, Path path) throws IOException {
        if (allowed.isEmpty()) {
            return true;
        }
        Path real = path.toRealPath();
        for (Path parent : allowed) {
            if (real.startsWith(parent.toRealPath())) {
                return true;
            }
        }
        return false;
    }

    private static @Nullable String findInFile(String path, String key) throws IOException {
        // Kafka reads these files as UTF-8.
        return PropertiesFile.read(existing(path), name -> false, warning -> {}).getProperty(key);
    }

    /** The key is a file name; one that leads out of the directory is refused. */
    private static @Nullable String findInDirectory(String path, String key) throws IOException {
        Path file = Path.of(path).resolve(key);
        return Path.of(path).equals(file.getParent()) && Files.isRegularFile(file) ? exactText(file) : null;
    }

    /** The whole content is the value, as in Kafka. */
    private static String exactText(Path file) throws IOException {
        String text = TextFile.utf8(TextFile.bytes(file, PropertiesFile.MAX_BYTES));
        if (text == null) {
            throw new IOException(file + " is not in UTF-8; save it so");
        }
        return text;
    }

    /** Fails so that the message names the variable. */
    private static Path existing(String path) throws IOException {
        Path file = Path.of(path);
        if (!Files.isReadable(file)) {
            throw new FileSystemException(path);
        }
        return file;
    }

    private Provider environment(String provider) {
        String allowed = parameter(provider, "allowlist.pattern");
        Pattern pattern = Pattern.compile(allowed == null ? ".*" : allowed);
        return (path, key) -> {
            if (!path.isEmpty()) {
                throw new ConfigException(
                        "${" + provider + ":" + path + ":" + key + "}: an environment variable has no path");
            }
            return pattern.matcher(key).matches() ? environment.get(key) : null;
        };
    }
}
