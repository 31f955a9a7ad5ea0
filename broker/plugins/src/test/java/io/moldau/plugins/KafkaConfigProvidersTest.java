package io.moldau.plugins;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.config.BrokerConfig;
import io.moldau.config.BrokerOverrides;
import io.moldau.config.ConfigException;
import io.moldau.config.file.ConfigProviders;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.common.config.ConfigData;
import org.apache.kafka.common.config.provider.ConfigProvider;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class KafkaConfigProvidersTest {

    private static final List<String> CALLS = new CopyOnWriteArrayList<>();

    /** Has the key "k" under the path "p", and throws for other paths. */
    public static final class Vault implements ConfigProvider {
        private String token = "";

        @Override
        public void configure(Map<String, ?> settings) {
            token = String.valueOf(settings.get("token"));
            CALLS.add("configure " + settings);
        }

        @Override
        public ConfigData get(String path) {
            throw new UnsupportedOperationException();
        }

        @Override
        public ConfigData get(String path, Set<String> keys) {
            if (!path.equals("p")) {
                throw new AssertionError("denied for " + token);
            }
            return new ConfigData(Map.of("k", "value"));
        }

        @Override
        public void close() {
            CALLS.add("close");
        }
    }

    @BeforeEach
    void forget() {
        CALLS.clear();
    }

    private static Map<String, String> resolve(String className, String value) {
        return ConfigProviders.resolve(
                Map.of(
                        "config.providers",
                        "v",
                        "config.providers.v.class",
                        className,
                        "config.providers.v.param.token",
                        "hunter2",
                        "a",
                        value),
                Map.of(),
                new KafkaConfigProviders());
    }

    @Test
    void aProviderIsConfiguredAskedAndClosed() {
        assertThat(resolve(Vault.class.getName(), "${v:p:k}")).isEqualTo(Map.of("a", "value"));
        assertThat(CALLS).containsExactly("configure {token=hunter2}", "close");
    }

    @Test
    void oneThatThrowsIsClosedAndNamedWithoutItsSecret() {
        assertThatThrownBy(() -> resolve(Vault.class.getName(), "${v:other:k}"))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("config.providers.v.class=", "get('other')", "denied for")
                .hasMessageNotContaining("hunter2");
        assertThat(CALLS).endsWith("close");
    }

    @Test
    void aMissingOneMattersOnlyIfAVariableNamesIt() {
        assertThat(resolve("a.Missing", "plain")).isEqualTo(Map.of("a", "plain"));
        assertThatThrownBy(() -> resolve("a.Missing", "${v:k}")).hasMessageContaining("a.Missing");
    }

    @Test
    void noPluginSeesAProviderThatAClientHasNamed() {
        BrokerConfig config = BrokerConfig.of(Map.of("from.file.config.providers", "env"))
                .withOverrides(
                        new BrokerOverrides(
                                Map.of("config.providers", "file", "own.key", "1"),
                                Map.of("reporter.config.providers.file.class", "a.B")),
                        ignored -> {});

        assertThat(new PluginHost().originals(config)).containsOnlyKeys("from.file.config.providers", "own.key");
    }
}
