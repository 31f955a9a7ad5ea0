package io.moldau.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AuthorizerConfigTest {

    @ParameterizedTest
    @CsvSource({"authorizer.zookeeper.url, other:2181", "super.users, admin", "allow.everyone.if.no.acl.found, yes"})
    void refusesWhatItCannotEnforce(String key, String value) {
        assertThatThrownBy(() -> with(key, value))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(key + "=" + value);
    }

    @Test
    void semicolonsSeparateSuperUsers() {
        assertThat(with("super.users", "User:CN=a,O=b; User:c;"))
                .isEqualTo(new AuthorizerConfig(true, Set.of("User:CN=a,O=b", "User:c"), false));
    }

    @Test
    void anotherClassIsAPlugin() {
        assertThat(with("authorizer.class.name", "com.example.Authorizer"))
                .isEqualTo(new AuthorizerConfig(true, Set.of(), false, "com.example.Authorizer"));
    }

    private static AuthorizerConfig with(String key, String value) {
        Map<String, String> properties =
                new HashMap<>(Map.of("authorizer.class.name", "kafka.security.authorizer.AclAuthorizer"));
        properties.put(key, value);
        return BrokerConfig.of(properties).authorizer();
    }
}
