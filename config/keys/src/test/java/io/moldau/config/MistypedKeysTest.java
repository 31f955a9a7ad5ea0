package io.moldau.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A key that is meant as a known one is refused, because the broker would run without it. */
class MistypedKeysTest {

    @ParameterizedTest
    @CsvSource({
        "AUTHORIZER.CLASS.NAME,authorizer.class.name",
        "Authorizer.Class.Name,authorizer.class.name",
        "AUTHORISER.CLASS.NAME,authorizer.class.name",
        "KAFKA_AUTHORIZER_CLASS_NAME,authorizer.class.name",
        "KAFKA_CFG_AUTHORIZER_CLASS_NAME,authorizer.class.name",
        "\u00ef\u00bb\u00bfauthorizer.class.name,authorizer.class.name",
        "\u00e2\u0080\u008bauthorizer.class.name,authorizer.class.name",
        "LOG.RETENTION.HOURS,log.retention.hours",
        "LISTENER.NAME.SSL.SSL.CLIENT.AUTH,listener.name.ssl.ssl.client.auth",
        "listener.name.SSL.ssl.client.auth,listener.name.ssl.ssl.client.auth",
        "listener.name.ssl.ssl.clinet.auth,listener.name.ssl.ssl.client.auth"
    })
    void theErrorNamesTheKeyThatIsMeant(String typed, String meant) {
        assertThatThrownBy(() -> BrokerConfig.of(Map.of(typed, "required")))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(" " + meant);
    }

    @ParameterizedTest
    @ValueSource(strings = {"My.Plugin.Setting", "KAFKA_HEAP_OPTS", "listener.name.ssl.my.plugin.setting"})
    void theKeyOfAPlugInIsOnlyAWarning(String name) {
        assertThat(BrokerConfig.of(Map.of(name, "1")).warnings()).containsExactly(name + " is not a known key");
    }

    @Test
    void aFileThatKafkaRunsWithStartsUnlessTheKeyProtects() {
        assertThat(BrokerConfig.of(Map.of("zookeeper.connect", "z:2181", "delete.topic.enabled", "true"))
                        .warnings())
                .containsExactly("delete.topic.enabled is not a known key; did you mean delete.topic.enable?");
        for (String typed : List.of("authoriser.class.name", "ssl.clinet.auth", "super.user", "quorum.voter")) {
            assertThatThrownBy(() -> BrokerConfig.of(Map.of("zookeeper.connect", "z:2181", typed, "x")))
                    .hasMessageContaining(typed + " is not a known key");
        }
    }
}
