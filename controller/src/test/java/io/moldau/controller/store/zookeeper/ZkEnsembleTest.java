package io.moldau.controller.store.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.config.BrokerConfig;
import io.moldau.config.ConfigException;
import io.moldau.config.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Stream;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.client.ZKClientConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ZkEnsembleTest {
    private static final ZkAddress ADDRESS = ZkAddress.parse("zk:2181/kafka");
    private static final String TLS = "ssl.client.enable=true";

    private static Settings settings(String... pairs) {
        return BrokerConfig.of(
                        new Properties(),
                        Stream.concat(Stream.of("connect=" + ADDRESS), Stream.of(pairs))
                                .map(pair -> "zookeeper." + pair)
                                .toList())
                .settings();
    }

    @Test
    void everyClientMayReadAllButSecrets() {
        ZkEnsemble secured = ZkEnsemble.ofCommand(ADDRESS, settings("set.acl=true"), null);
        for (String path : List.of("/config/users", "/config/brokers/1", "/delegation_token/tokens/x")) {
            assertThat(secured.aclsOf(path)).isEqualTo(Ids.CREATOR_ALL_ACL);
        }
        assertThat(secured.aclsOf("/config/topics/users"))
                .containsExactly(Ids.CREATOR_ALL_ACL.get(0), Ids.READ_ACL_UNSAFE.get(0));
        assertThat(secured.aclsOf("/consumers")).isEqualTo(Ids.OPEN_ACL_UNSAFE);
        assertThat(ZkEnsemble.ofBroker(ADDRESS, settings()).aclsOf("/config/users"))
                .isEqualTo(Ids.OPEN_ACL_UNSAFE);
    }

    @Test
    void refusesProtectionsThatCannotWork() {
        Map.of(
                        settings("set.acl=true"),
                        "has no identity",
                        settings(TLS, "clientCnxnSocket=org.apache.zookeeper.ClientCnxnSocketNIO"),
                        "TLS needs",
                        settings(TLS, "ssl.keystore.location=/missing.jks"),
                        "zookeeper.ssl.keystore.*: /missing.jks")
                .forEach((settings, problem) -> assertThatThrownBy(() -> ZkEnsemble.ofBroker(ADDRESS, settings))
                        .isInstanceOf(ConfigException.class)
                        .hasMessageContaining(problem));
    }

    @Test
    void keysOverrideSystemPropertiesAndDefaultsDoNot() {
        ZKClientConfig client = new ZKClientConfig();
        client.setProperty("zookeeper.client.secure", "true");
        client.setProperty("zookeeper.ssl.protocol", "TLSv1.3");
        client.setProperty("zookeeper.ssl.enabledProtocols", "TLSv1.1");
        assertThat(ZkTls.configure(client, settings("ssl.enabled.protocols=TLSv1.2, TLSv1.3")))
                .isFalse();
        assertThat(client.getProperty("zookeeper.ssl.protocol")).isEqualTo("TLSv1.3");
        assertThat(client.getProperty("zookeeper.ssl.enabledProtocols")).isEqualTo("TLSv1.2,TLSv1.3");
        assertThat(client.getProperty("zookeeper.clientCnxnSocket")).endsWith("Netty");
    }

    @ParameterizedTest
    @CsvSource({
        "Client { com.sun.security.auth.module.JndiLoginModule required; };, has the login module",
        "Client { org.apache.zookeeper.server.auth.DigestLoginModule required password=hidden; };, username",
        "Client { com.sun.security.auth.module.Krb5LoginModule required doNotPrompt=true; };, cannot log in",
        "Other { a.Module required; };, is missing",
        "Client { a.Module hidden, not a readable JAAS file"
    })
    void refusesALoginThatCannotWork(String jaas, String problem, @TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("jaas"), jaas);
        assertThatThrownBy(() -> ZkEnsemble.ofCommand(ADDRESS, settings(), file))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(problem)
                .hasMessageNotContaining("hidden");
    }
}
