package io.moldau.protocol.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.config.ConfigException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import javax.security.auth.x500.X500Principal;
import org.apache.kafka.common.security.ssl.SslPrincipalMapper;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SslPrincipalRulesTest {
    private static final List<String> SUBJECTS = List.of(
            "CN=Alice",
            "CN=Bob, OU=Shop, O=Example",
            "CN=a/b\\,c,OU=$1",
            "O=Example",
            "EMAILADDRESS=a@example.org,CN=x",
            "");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "DEFAULT",
                " RULE:^CN=(.*?),OU=Shop.*$/$1/L , DEFAULT,",
                "RULE:^CN=([^,]*),OU=([^,]*).*/$2@$1/U,\nRULE:^O=.*//",
                "RULE:CN=(a)\\/(b).*/$1\\/$2$3$21/",
                "RULE:(.*)/<$1>/",
                "RULE:CN=(.*?)/$1-/",
                "RULE:^CN=(\\w{1,5})$/$0/,DEFAULT"
            })
    void theUserIsTheOneThatKafkaFinds(String rules) {
        for (String subject : SUBJECTS) {
            X500Principal name = new X500Principal(subject);
            assertThat(new SslPrincipalRules(rules).map(name).map(Principal::name))
                    .as(subject)
                    .isEqualTo(byKafka(rules, name));
        }
    }

    @Test
    void aSubjectThatOverflowsTheStackOfARuleHasNoUser() {
        SslPrincipalRules rules = new SslPrincipalRules("RULE:CN=((?:a|bc)+)/$1/,DEFAULT");

        assertThat(rules.map(new X500Principal("CN=" + "a".repeat(200_000)))).isEmpty();
    }

    private static Optional<String> byKafka(String rules, X500Principal subject) {
        try {
            return Optional.of(SslPrincipalMapper.fromRules(rules).getName(subject.getName()));
        } catch (IOException noRuleMatches) {
            return Optional.empty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"default", "RULE:a/b", "DEFAULT DEFAULT", "RULE:(/b/", "RULE:a/$x/", "RULE:a/b/l"})
    void aMalformedRuleIsNamed(String rules) {
        assertThatThrownBy(() -> new SslPrincipalRules(rules))
                .isInstanceOf(ConfigException.class)
                .hasMessageStartingWith("ssl.principal.mapping.rules=" + rules);
    }
}
