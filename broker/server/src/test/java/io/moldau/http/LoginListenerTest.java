package io.moldau.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.config.BrokerConfig;
import io.moldau.http.Login.Credentials;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LoginListenerTest {

    private static LoginListener choose(String listeners, String mechanisms, Map<String, String> file) {
        BrokerConfig config = BrokerConfig.of(Map.of(
                "listeners",
                "PLAINTEXT://localhost:9092" + listeners,
                "sasl.enabled.mechanisms",
                mechanisms,
                "ssl.truststore.location",
                "trust.jks"));
        return new LoginListener(config.settings(), config.network().advertised(), file);
    }

    @Test
    void aListenerWithAnEngineFactoryNeedsATrustStoreInTheClientFile() {
        BrokerConfig config = BrokerConfig.of(Map.of(
                "listeners", "PLAINTEXT://localhost:9092,SASL_SSL://localhost:9094",
                "sasl.enabled.mechanisms", "PLAIN",
                "listener.name.sasl_ssl.ssl.engine.factory.class", "x.Engines"));
        var advertised = config.network().advertised();

        assertThatThrownBy(() -> new LoginListener(config.settings(), advertised, Map.of()))
                .hasMessageContainingAll("SASL_SSL", "x.Engines", "ssl.truststore.*", "moldau.http.client.config");
        assertThat(new LoginListener(config.settings(), advertised, Map.of("ssl.truststore.location", "own.jks"))
                        .clientProperties(new Credentials("PLAIN", "alice", "secret")))
                .containsEntry("ssl.truststore.location", "own.jks");
    }

    /** A listener without SASL would accept every password. */
    @Test
    void visitorsUseASaslListenerWhateverTheClientFileSays() {
        Map<String, String> file = Map.of(
                "security.protocol", "PLAINTEXT",
                "bootstrap.servers", "localhost:9092",
                "sasl.jaas.config", "of the console",
                "sasl.password", "of the console");

        assertThat(choose(",SASL_PLAINTEXT://localhost:9093,SASL_SSL://localhost:9094", "SCRAM-SHA-256", file)
                        .clientProperties(new Credentials("SCRAM-SHA-256", "alice", "secret")))
                .containsEntry("security.protocol", "SASL_SSL")
                .containsEntry("bootstrap.servers", "localhost:9094")
                .containsEntry("ssl.truststore.location", "trust.jks")
                .doesNotContainValue("of the console");
        assertThatThrownBy(() -> choose("", "SCRAM-SHA-256", file)).hasMessageContaining("needs a listener");
    }

    @Test
    void plainWithoutTlsIsOfferedOnlyIfTheClientFileAsksForIt() {
        String listener = ",SASL_PLAINTEXT://localhost:9093";

        assertThat(choose(listener, "PLAIN,GSSAPI,SCRAM-SHA-256", Map.of()).mechanisms())
                .containsExactly("SCRAM-SHA-256");
        assertThat(choose(listener, "PLAIN", Map.of("security.protocol", "SASL_PLAINTEXT"))
                        .mechanisms())
                .containsExactly("PLAIN");
    }
}
