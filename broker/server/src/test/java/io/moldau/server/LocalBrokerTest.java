package io.moldau.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.config.BrokerConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalBrokerTest {

    @Test
    void theDirectoryOfAKraftNodeIsRefusedAndLeftAsItIs(@TempDir Path logs) throws IOException {
        Files.writeString(logs.resolve("meta.properties"), "version=1\nnode.id=1\ncluster.id=4L6g3nShT-eMCtK--X86sw\n");
        BrokerConfig config =
                BrokerConfig.of(Map.of("log.dirs", logs.toString(), "listeners", "PLAINTEXT://localhost:0"));

        assertThatThrownBy(() -> LocalBroker.start(config)).hasMessageContaining("KRaft");
        assertThat(logs.toFile().list()).containsExactly("meta.properties");
    }
}
