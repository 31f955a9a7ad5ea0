package io.moldau.cli.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.cli.FakeConsole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class ConfigReferenceTest {

    @Test
    void thePageInTheRepositoryIsUpToDate() throws IOException {
        FakeConsole console = new FakeConsole();

        assertThat(console.run(ConfigReference::new)).isZero();

        assertThat(Files.readString(Path.of("../../docs/reference/keys.md")))
                .as("written by: bin/moldau config reference >docs/reference/keys.md")
                .isEqualTo(console.out());
    }
}
