package io.moldau.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogMoveConfigTest {

    private static BrokerConfig cordoning(String directories) {
        return BrokerConfig.of(Map.of("log.dirs", "/a,b,/c", LogMoveConfig.CORDONED, directories));
    }

    @Test
    void aCordonNamesDirectoriesAsLogDirsDoes() {
        LogMoveConfig config = LogMoveConfig.of(cordoning("/c/../a/, ./b").settings());

        assertThat(List.of("/a", Path.of("b").toAbsolutePath().toString())).allMatch(config::isCordoned);
        assertThat(config.isCordoned("/c")).isFalse();
        assertThat(config.concurrency()).isEqualTo(3);
        assertThat(config.bytesPerSecond()).isEqualTo(ThrottleConfig.UNLIMITED);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /a,/d   | /d is not in log.dirs=/a,b,/c
            *       | one log directory must stay open
            /a,b,/c | one log directory must stay open
            """)
    void aCordonThatCannotApplyIsRefused(String directories, String problem) {
        assertThatThrownBy(() -> cordoning(directories)).hasMessageContaining(problem);
    }

    @Test
    void aStoredCordonMayOutliveItsDirectory() {
        List<String> ignored = new ArrayList<>();
        var stored = new BrokerOverrides(Map.of(LogMoveConfig.CORDONED, "/gone,/c", LogMoveConfig.RATE, "5"), Map.of());

        LogMoveConfig config = LogMoveConfig.of(
                cordoning("").withOverrides(stored, ignored::add).settings());

        assertThat(ignored).isEmpty();
        assertThat(config.isCordoned("/c")).isTrue();
        assertThat(config.bytesPerSecond()).isEqualTo(5);
    }
}
