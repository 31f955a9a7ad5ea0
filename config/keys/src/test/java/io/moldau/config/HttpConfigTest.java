package io.moldau.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class HttpConfigTest {

    private static HttpConfig http(String... settings) {
        Map<String, String> properties = new HashMap<>(Map.of("moldau.http.port", "9644"));
        for (String setting : settings) {
            properties.put("moldau.http." + setting.split("=", 2)[0], setting.split("=", 2)[1]);
        }
        return BrokerConfig.of(properties).http();
    }

    @Test
    void aPortForThisMachineNeedsNeitherTlsNorALogin() {
        for (String host : List.of("localhost", "127.0.0.1", "::1")) {
            assertThat(http("host=" + host, "actions.enable=true").allowsActions())
                    .isTrue();
            assertThat(http("host=" + host, "login.enable=true").protection().hasLogin())
                    .isTrue();
        }
    }

    @Test
    void aPortForOtherMachinesTakesPasswordsAndChangesOnlyIfItIsProtected() {
        for (String exposed : List.of("host=0.0.0.0", "host=::", "host=127.example", "names=proxy.example")) {
            assertThatThrownBy(() -> http(exposed, "login.enable=true")).hasMessageContaining("plain text");
            assertThatThrownBy(() -> http(exposed, "actions.enable=true", "ssl.enable=true"))
                    .hasMessageContaining("moldau.http.actions.without.login");
            assertThat(List.of(
                            http(exposed),
                            http(exposed, "login.enable=true", "ssl.enable=true", "actions.enable=true"),
                            http(exposed, "login.enable=true", "proxy.ends.tls=true"),
                            http(exposed, "actions.enable=true", "actions.without.login=true")))
                    .allMatch(HttpConfig::isExposed);
        }
    }

    @Test
    void thePortHasTheKeyStoreOfAListenerOrAWholeOneOfItsOwn() {
        Map<String, String> properties = new HashMap<>(Map.of(
                "listeners", "PLAINTEXT://:9092,SSL://:9093",
                "ssl.client.auth", "required",
                "ssl.keystore.password", "secret",
                "listener.name.ssl.ssl.keystore.location", "listener.jks"));
        SslConfig inherited = SslConfig.ofHttpPort(BrokerConfig.of(properties).settings());
        properties.put("moldau.http.ssl.keystore.location", "own.pem");
        SslConfig own = SslConfig.ofHttpPort(BrokerConfig.of(properties).settings());

        assertThat(inherited.keyStore().location()).isEqualTo("listener.jks");
        assertThat(inherited.clientAuth()).isEqualTo(SslConfig.ClientAuth.NONE);
        assertThat(own.keyStore().location()).isEqualTo("own.pem");
        assertThat(own.keyStore().password()).isNull();
    }
}
