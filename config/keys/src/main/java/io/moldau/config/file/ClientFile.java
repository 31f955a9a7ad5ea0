package io.moldau.config.file;

import io.moldau.config.ConfigException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Collectors;

/** A file of client properties, as Kafka's tools take it. */
public final class ClientFile {

    private ClientFile() {}

    /**
     * The settings in a file of client properties, with the variables of its {@link ConfigProviders} resolved.
     *
     * @throws ConfigException if a file cannot be read
     */
    public static Map<String, String> read(Path file, Map<String, String> environment) {
        return ConfigProviders.resolve(read(file), environment);
    }

    /**
     * The settings in a file of properties, as they are written.
     *
     * @throws ConfigException if it cannot be read
     */
    public static Map<String, String> read(Path file) {
        Properties properties;
        try {
            properties = PropertiesFile.read(file, StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new ConfigException("cannot read the client properties in " + file + ": " + e, e);
        }
        return properties.stringPropertyNames().stream().collect(Collectors.toMap(key -> key, properties::getProperty));
    }
}
