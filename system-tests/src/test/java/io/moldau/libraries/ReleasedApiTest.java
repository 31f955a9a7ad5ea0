package io.moldau.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The libraries offer all that a release offers, except what that release's {@code breaks.txt} lists with a reason. */
class ReleasedApiTest {

    /** Has a directory for each release, with its {@link ApiJar}. */
    static final Path RELEASES = Path.of("src/test/resources/io/moldau/libraries");

    static List<Path> releases() throws IOException {
        try (Stream<Path> directories = Files.list(RELEASES)) {
            return directories.sorted().toList();
        }
    }

    @ParameterizedTest
    @MethodSource("releases")
    void nothingElseBreaks(Path release) throws IOException {
        Path api = release.resolve("api.jar");
        Path breaks = release.resolve("breaks.txt");
        List<String> known = Files.exists(breaks) ? Files.readAllLines(breaks) : List.of();

        assertThat(ApiJar.classesIn(api))
                .contains("io/moldau/producer/Producer", "io/moldau/consumer/Consumer", "io/moldau/admin/Admin");
        assertThat(ApiChanges.since(api))
                .as("what breaks a program of %s", release.getFileName())
                .containsExactlyInAnyOrderElementsOf(known.stream()
                        .filter(line -> !line.isBlank() && !line.startsWith("#"))
                        .toList());
    }
}
