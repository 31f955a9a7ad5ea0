package io.moldau.cli.common;

import io.moldau.config.Spelling;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The clusters to which a user has given names. Each has a file of client properties with {@code bootstrap.servers},
 * such as {@code ~/.config/moldau/staging.properties}: the form that Kafka's tools take as well.
 */
public final class Profiles {

    private static final String SUFFIX = ".properties";
    private static final int MAX_TYPOS = 3;

    private Profiles() {}

    /**
     * The file of a profile.
     *
     * @throws Failure if there is none of this name
     */
    static Path file(String name, Map<String, String> environment) {
        Path directory = directory(environment);
        Path file = directory.resolve(name + SUFFIX);
        if (!Files.exists(file)) {
            String hint = Spelling.nearest(name, names(environment), MAX_TYPOS)
                    .map(near -> "did you mean " + near + "?")
                    .orElse("write bootstrap.servers=host:9092 into " + file);
            throw new Failure("there is no profile " + name + "; " + hint);
        }
        return file;
    }

    /** The names of all profiles. */
    public static List<String> names(Map<String, String> environment) {
        try (Stream<Path> files = Files.list(directory(environment))) {
            return files.map(file -> String.valueOf(file.getFileName()))
                    .filter(name -> name.endsWith(SUFFIX))
                    .map(name -> name.substring(0, name.length() - SUFFIX.length()))
                    .sorted()
                    .toList();
        } catch (IOException e) {
            return List.of(); // no directory, no profiles
        }
    }

    private static Path directory(Map<String, String> environment) {
        String configured = environment.getOrDefault("XDG_CONFIG_HOME", "");
        Path base =
                configured.isEmpty() ? Path.of(environment.getOrDefault("HOME", ""), ".config") : Path.of(configured);
        return base.resolve("moldau");
    }
}
