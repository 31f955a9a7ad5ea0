package io.moldau.cli;

import static io.moldau.protocol.api.ClientSoftware.VERSION;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class VersionTest {

    private final FakeConsole console = new FakeConsole();

    @Test
    void theProgramAndKafkasToolsPrintIt() {
        assertThat(console.run(Commands.all(), List.of("--version"))).isZero();
        assertThat(console.run(Commands.all(), List.of("kafka-topics", "--version")))
                .isZero();

        assertThat(console.out()).isEqualTo("moldau " + VERSION + "\n" + VERSION + " (Moldau)\n");
    }

    @Test
    void theBuildAndTheChangelogHaveTheSame() throws IOException {
        assertThat(Files.readString(Path.of("pom.xml"))).contains("<version>" + VERSION + "</version>");
        assertThat(Files.readAllLines(Path.of("../../CHANGELOG.md")))
                .filteredOn(line -> line.startsWith("## "))
                .startsWith("## " + VERSION);
    }
}
