package io.moldau.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.config.BrokerConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HoldsTest {

    @TempDir
    Path root;

    private List<String> holds(String bootId, String directory, int port) throws IOException {
        return Holds.of(
                BrokerConfig.of(Map.of(
                        "zookeeper.connect",
                        "localhost:2181",
                        "log.dirs",
                        Files.createDirectories(root.resolve(directory)).toString(),
                        "listeners",
                        "PLAINTEXT://localhost:" + port,
                        "advertised.listeners",
                        "PLAINTEXT://b1:9092")),
                bootId);
    }

    @Test
    void aRestartHoldsTheSameDirectory() throws IOException {
        assertThat(holds("boot", "a", 0)).containsAnyElementsOf(holds("boot", "a", 0));
    }

    @Test
    void aCloneHoldsNothingOfItsOriginal() throws IOException {
        assertThat(holds("boot", "a", 9092))
                .doesNotContainAnyElementsOf(holds("boot of another machine", "a", 9092))
                .doesNotContainAnyElementsOf(holds("boot", "copy", 9093));
    }
}
