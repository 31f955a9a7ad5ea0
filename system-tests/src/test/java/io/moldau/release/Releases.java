package io.moldau.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The directories of the releases. A text file there has a sorted line for each thing that its release was the first to
 * offer, so all files of one name together are what this build must offer.
 */
final class Releases {

    private static final Path DIRECTORY = Path.of("src/test/resources/releases");

    private Releases() {}

    /** The directory of the release that this run records, if the property {@code moldau.release} names one. */
    static Optional<Path> recording() {
        return Optional.ofNullable(System.getProperty("moldau.release")).map(DIRECTORY::resolve);
    }

    /** The files of this name, of each release that has one. */
    static List<Path> files(String name) throws IOException {
        try (Stream<Path> releases = Files.list(DIRECTORY)) {
            return releases.map(release -> release.resolve(name))
                    .filter(Files::exists)
                    .sorted()
                    .toList();
        }
    }

    /** Fails unless {@code offered} has each line of every release. */
    static void compare(String name, Set<String> offered) throws IOException {
        compare(name, offered, offered::contains);
    }

    /** @param isKept whether this build keeps what a line of a release promises */
    static void compare(String name, Collection<String> offered, Predicate<String> isKept) throws IOException {
        if (recording().isPresent()) {
            record(recording().get().resolve(name), offered);
        }
        SortedMap<String, Path> promised = promised(name);
        assertThat(promised).as("the lines of " + name).isNotEmpty();
        promised.keySet().removeIf(isKept);
        assertThat(promised.entrySet().stream().map(line -> "\n" + line.getKey() + "  (" + line.getValue() + ")"))
                .as("what a release offers and this build does not")
                .isEmpty();
    }

    private static SortedMap<String, Path> promised(String name) throws IOException {
        SortedMap<String, Path> promised = new TreeMap<>();
        for (Path file : files(name)) {
            Files.readAllLines(file).forEach(line -> promised.put(line, DIRECTORY.relativize(file)));
        }
        return promised;
    }

    /** Only adds lines: recording cannot withdraw a promise. */
    private static void record(Path file, Collection<String> offered) throws IOException {
        SortedSet<String> lines = new TreeSet<>(offered);
        lines.removeAll(promised(file.getFileName().toString()).keySet());
        if (!lines.isEmpty()) {
            lines.addAll(Files.exists(file) ? Files.readAllLines(file) : List.of());
            Files.createDirectories(file.getParent());
            Files.write(file, lines);
        }
    }
}
