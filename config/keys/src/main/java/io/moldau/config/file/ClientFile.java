package io.moldau.config.file;

import io.moldau.config.ConfigException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A file of client properties, as Kafka's tools take it. A password means what it means to them and to a broker's
 * file; any other value, such as a path, has the letters that an editor shows.
 */
public final class ClientFile {

    private static final Pattern SECRET = Pattern.compile("password$|secret|sasl\\.jaas\\.config$|^SCRAM-");

    private ClientFile() {}

    /** The same as {@link #read(Path, Map, Consumer)}, without its warnings. */
    public static Map<String, String> read(Path file, Map<String, String> environment) {
        return read(file, environment, warning -> {});
    }

    /**
     * The settings in a file of client properties, with the variables of its {@link ConfigProviders} resolved.
     *
     * @param warnings gets what may not be meant as it is read, without the values
     * @throws ConfigException if a file cannot be read
     */
    public static Map<String, String> read(Path file, Map<String, String> environment, Consumer<String> warnings) {
        return read(file, environment, warnings, ForeignProviders.NONE);
    }

    /** The same as {@link #read(Path, Map, Consumer)}, also with providers that are not built in. */
    public static Map<String, String> read(
            Path file, Map<String, String> environment, Consumer<String> warnings, ForeignProviders foreign) {
        return ConfigProviders.resolve(asWritten(file, warnings), environment, foreign);
    }

    /**
     * The settings in a file of properties, with their variables unresolved.
     *
     * @throws ConfigException if it cannot be read
     */
    public static Map<String, String> asWritten(Path file, Consumer<String> warnings) {
        Properties properties = PropertiesFile.read(file, SECRET.asPredicate(), warnings);
        return properties.stringPropertyNames().stream().collect(Collectors.toMap(key -> key, properties::getProperty));
    }
}
