package io.moldau.cli.preflight;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Finds the jars of the Kafka broker that is to be replaced. */
final class KafkaClassPath {
    private KafkaClassPath() {}

    /**
     * The class path of the process that runs with this file; else the {@code libs} in {@code KAFKA_HOME}, or beside the
     * file's directory. Empty if there is none of them.
     *
     * @param processes Linux's {@code /proc}
     */
    static List<Path> of(Path file, Map<String, String> environment, Path processes) {
        List<List<Path>> found = new ArrayList<>();
        list(processes).stream()
                .filter(process -> process.toString().matches(".*/\\d+"))
                .forEach(process -> found.add(ofProcess(process, file)));
        String home = environment.get("KAFKA_HOME");
        if (home != null) {
            found.add(installed(Path.of(home, "libs")));
        }
        found.add(installed(file.toAbsolutePath().resolveSibling("../libs").normalize()));
        return found.stream().filter(jars -> !jars.isEmpty()).findFirst().orElse(List.of());
    }

    /** {@link ProcessHandle} would cut off a command line as long as Kafka's. */
    private static List<Path> ofProcess(Path process, Path file) {
        try {
            List<String> words = List.of(new String(Files.readAllBytes(process.resolve("cmdline")), UTF_8).split("\0"));
            int main = words.indexOf("kafka.Kafka");
            int option = Math.max(words.indexOf("-cp"), words.indexOf("-classpath"));
            if (option < 0 || main <= option || main + 1 == words.size()) {
                return List.of();
            }
            Path directory = process.resolve("cwd").toRealPath();
            if (!Files.isSameFile(directory.resolve(words.get(main + 1)), file)) {
                return List.of();
            }
            return Stream.of(words.get(option + 1).split(File.pathSeparator))
                    .filter(entry -> !entry.isEmpty())
                    .map(entry -> directory.resolve(entry).normalize())
                    .flatMap(
                            entry -> entry.endsWith("*") ? jarsIn(entry.resolveSibling("")).stream() : Stream.of(entry))
                    .toList();
        } catch (IOException | InvalidPathException e) {
            return List.of(); // it has ended, or belongs to another user
        }
    }

    /** Moldau's installation has a directory of this name, too. */
    private static List<Path> installed(Path libs) {
        List<Path> jars = jarsIn(libs);
        return jars.stream().anyMatch(jar -> jar.toString().matches(".*/kafka_2[^/]*")) ? jars : List.of();
    }

    private static List<Path> jarsIn(Path directory) {
        return list(directory).stream()
                .filter(file -> file.toString().endsWith(".jar"))
                .toList();
    }

    private static List<Path> list(Path directory) {
        try (Stream<Path> files = Files.list(directory)) {
            return files.sorted().toList();
        } catch (IOException e) {
            return List.of();
        }
    }
}
