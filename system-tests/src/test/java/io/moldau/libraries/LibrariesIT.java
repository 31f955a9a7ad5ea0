package io.moldau.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The examples of the manual and programs of earlier releases run, with only the dependencies that the manual lists. */
@Timeout(300)
class LibrariesIT {

    private static final Path PAGE = Path.of("../docs/clients.md");

    /** Source code with the name of its class, and what it prints. */
    private static final Pattern EXAMPLE =
            Pattern.compile("```java\n([^`]*public class (\\w+)[^`]*)```\n[^`]*```text\n([^`]*)```");

    @RegisterExtension
    static final BrokerFixture BROKER =
            BrokerFixture.underTest(broker -> broker.with("group.initial.rebalance.delay.ms", "0")
                    .with("offsets.topic.num.partitions", "4")
                    .with("moldau.share.version", "1"));

    private static LibraryPrograms programs;

    @BeforeAll
    static void readDependencies() throws IOException {
        String section = Files.readString(PAGE).split("\n## Dependencies\n", 2)[1];
        String table = section.substring(section.indexOf("\n|")).split("\n\n", 2)[0];
        programs = new LibraryPrograms(Pattern.compile("`([\\w-]+)`")
                .matcher(table)
                .results()
                .map(match -> match.group(1))
                .toList());
    }

    @Test
    void eachExamplePrintsWhatThePageSays(@TempDir Path directory) throws Exception {
        String page = Files.readString(PAGE);
        List<MatchResult> examples = EXAMPLE.matcher(page).results().toList();
        assertThat(examples).isNotEmpty().hasSize(page.split("```java", -1).length - 1);
        for (MatchResult example : examples) {
            Files.writeString(directory.resolve(example.group(2) + ".java"), example.group(1));
        }

        programs.compile(directory, directory, "-Xlint:all,-path", "-Werror");

        for (MatchResult example : examples) {
            if (BrokerKind.underTest() != BrokerKind.MOLDAU && example.group(1).contains("ShareConsumer")) {
                continue; // Kafka 3.9 has no share groups
            }
            assertThat(programs.run(directory, example.group(2), BROKER.bootstrap()))
                    .as(example.group(2))
                    .isEqualTo(example.group(3));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"f035483", "98dde87f"})
    void aProgramOfAReleaseRunsAndCompiles(String name, @TempDir Path then, @TempDir Path now) throws Exception {
        Path release = ReleasedApiTest.RELEASES.resolve(name);
        String printed = Files.readString(release.resolve("Program.out"));

        // Under another suffix, because the build's analysis compiles every Java file.
        Files.copy(release.resolve("Program.txt"), now.resolve("Program.java"));

        LibraryPrograms.compileAgainst(release.resolve("api.jar").toString(), now, then);
        programs.compile(now, now);

        assertThat(programs.run(then, "Program", BROKER.bootstrap(), "compiled-" + name))
                .isEqualTo(printed);
        assertThat(programs.run(now, "Program", BROKER.bootstrap(), "source-" + name))
                .isEqualTo(printed);
    }
}
