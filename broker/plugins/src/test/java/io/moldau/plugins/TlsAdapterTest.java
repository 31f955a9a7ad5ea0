package io.moldau.plugins;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.plugin.EngineFactory;
import io.moldau.config.BrokerConfig;
import java.security.KeyStore;
import java.security.Provider;
import java.security.Security;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLEngine;
import org.apache.kafka.common.security.auth.SecurityProviderCreator;
import org.apache.kafka.common.security.auth.SslEngineFactory;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

@NullUnmarked
public class TlsAdapterTest {
    private static final List<String> CALLS = new CopyOnWriteArrayList<>();

    private final PluginHost host = new PluginHost();
    private final TlsAdapter adapter = new TlsAdapter();

    @AfterEach
    void forget() {
        host.close();
        CALLS.clear();
        Security.removeProvider("Empty");
    }

    private static BrokerConfig config(String key, String value, String vault) {
        Map<String, String> all = new HashMap<>(Map.of(key, value, "vault", vault));
        all.put("listeners", "PLAINTEXT://localhost:1,SASL_SSL://localhost:2");
        all.put("ssl.client.auth", "required");
        return BrokerConfig.of(all);
    }

    private static BrokerConfig withEngines(String vault) {
        return config("listener.name.sasl_ssl.ssl.engine.factory.class", Engines.class.getName(), vault);
    }

    private EngineFactory open(BrokerConfig config) {
        host.use(config);
        return adapter.engines(host, config, config.network().listeners().get(1));
    }

    @Test
    void aChangeReplacesTheFactoryAndAPollDoesNot() {
        EngineFactory factory = open(withEngines("a"));
        factory.poll();
        assertThat(CALLS).containsExactly("configure a none");
        assertThatThrownBy(() -> host.validate(withEngines("sealed")))
                .hasMessageContainingAll(Engines.class.getName(), "is sealed");
        host.use(withEngines("b"));
        host.reconfigure();
        assertThat(CALLS).endsWith("close a");

        CALLS.clear();
        factory.create(true, "other", 9);
        factory.create(false, "10.0.0.1", 8);
        factory.reload();
        factory.close();
        host.close();
        assertThat(CALLS)
                .containsExactly(
                        "client b other 9 https", "server b 10.0.0.1 8", "configure b none", "close b", "close b");
    }

    @Test
    void aFactoryThatFailsIsNamed() {
        assertThatThrownBy(() -> open(withEngines("sealed")))
                .hasMessageContainingAll("ssl.engine.factory.class=" + Engines.class.getName(), "is sealed");
    }

    @Test
    void aProviderComesFirstAndAMissingOneIsRefused() {
        adapter.prepare(host, config("security.providers", Creator.class.getName(), "a"));
        assertThat(Security.getProviders()[0].getName()).isEqualTo("Empty");

        assertThatThrownBy(() -> adapter.prepare(host, config("security.providers", "x.Gone", "a")))
                .hasMessageContaining("security.providers=x.Gone");
    }

    public static final class Creator implements SecurityProviderCreator {
        @Override
        public Provider getProvider() {
            return new Provider("Empty", "1", "") {
                private static final long serialVersionUID = 1;
            };
        }
    }

    public static final class Engines implements SslEngineFactory {
        private Object vault;

        @Override
        public void configure(Map<String, ?> settings) {
            vault = settings.get("vault");
            CALLS.add("configure " + vault + " " + settings.get("ssl.client.auth"));
            if (vault.equals("sealed")) {
                throw new IllegalStateException("the vault is sealed");
            }
        }

        @Override
        public SSLEngine createClientSslEngine(String peer, int port, String identification) {
            CALLS.add("client " + vault + " " + peer + " " + port + " " + identification);
            return null;
        }

        @Override
        public SSLEngine createServerSslEngine(String peer, int port) {
            CALLS.add("server " + vault + " " + peer + " " + port);
            return null;
        }

        @Override
        public boolean shouldBeRebuilt(Map<String, Object> next) {
            return true;
        }

        @Override
        public Set<String> reconfigurableConfigs() {
            return Set.of("vault");
        }

        @Override
        public KeyStore keystore() {
            return null;
        }

        @Override
        public KeyStore truststore() {
            return null;
        }

        @Override
        public void close() {
            CALLS.add("close " + vault);
        }
    }
}
