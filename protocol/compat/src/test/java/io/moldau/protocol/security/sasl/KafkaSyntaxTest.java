package io.moldau.protocol.security.sasl;

import static io.moldau.protocol.security.sasl.SaslFixture.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.config.ConfigException;
import io.moldau.protocol.security.AuthenticationException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Callable;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.kerberos.KerberosName;
import org.apache.kafka.common.security.kerberos.KerberosShortNamer;
import org.junit.jupiter.api.Test;

/** JAAS strings and Kerberos rules mean what they mean to Kafka's own parsers. */
class KafkaSyntaxTest {
    private final Random random = new Random(1);

    @Test
    void jaasStrings() {
        int accepted = 0;
        for (int i = 0; i < 1_000; i++) {
            String text = any("", " ", "/* c */")
                    + Jaas.PLAIN
                    + any(" required", "\nOPTIONAL", " sufficient", " requisite", "")
                    + option()
                    + option()
                    + any(";", ";", " ; // c", "", ";;");
            Optional<?> expected = attempt(
                    IllegalArgumentException.class,
                    () -> JaasContext.loadClientContext(Map.of("sasl.jaas.config", new Password(text)))
                            .configurationEntries()
                            .get(0)
                            .getOptions());

            assertThat(attempt(
                            ConfigException.class,
                            () -> Jaas.parse("jaas", text).options(Jaas.PLAIN)))
                    .as(text)
                    .isEqualTo(expected);
            accepted += expected.isPresent() ? 1 : 0;
        }
        assertThat(accepted).isBetween(100, 900);
    }

    private String option() {
        return any(" ", "\n\t")
                + any("password", "user_a-b.c$1", "\"user_a@b\"", "user_é")
                + any("=", " = ")
                + any(
                        "word",
                        "a1",
                        "-a",
                        "\"\"",
                        "\"a b;=\"",
                        "'a\"b'",
                        "\"a\\\"b\\\\\\n\\101\\q\"",
                        "\"//${user.name}\"",
                        "密码",
                        "12",
                        "a/b",
                        "\"open");
    }

    @Test
    void kerberosRules() {
        int mapped = 0;
        for (int i = 0; i < 1_000; i++) {
            List<String> rules = List.of(rule(), any("DEFAULT", rule()));
            String principal =
                    any("Anna", "app-a", "a$1") + any("", "", "/host.a", "/admin", "/a/b") + any("@HOME", "@AWAY");
            Optional<?> expected = attempt(
                    Exception.class,
                    () -> KerberosShortNamer.fromUnparsedRules("HOME", rules).shortName(KerberosName.parse(principal)));

            assertThat(attempt(AuthenticationException.class, () -> new KerberosRules(rules, "HOME").userOf(principal)))
                    .as("%s by %s", principal, rules)
                    .isEqualTo(expected);
            mapped += expected.isPresent() ? 1 : 0;
        }
        assertThat(mapped).isBetween(100, 900);
    }

    @Test
    void malformedKerberosRules() {
        for (String rule :
                List.of("default", "DEFAULT/L", "RULE:[:$1]", "RULE:[1:$1]([)", "RULE:[1:$1]s/a/b", "RULE:[1:$1]/X")) {
            assertThatThrownBy(() -> KerberosShortNamer.fromUnparsedRules("HOME", List.of(rule)))
                    .isInstanceOf(IllegalArgumentException.class);
            assertThatThrownBy(() -> new KerberosRules(List.of(rule), "HOME")).isInstanceOf(ConfigException.class);
        }
    }

    private String rule() {
        return "RULE:[" + any("1:$1", "1:$1@$0", "2:$1", "2:$1%$2@$0", "1:$2", "2:fixed") + "]"
                + any("", "", "(.*@HOME)", "(app.*)", "(n)")
                + any("", "s/@.*//", "s/a/x/", "s/a/x/g", "s/(.*)@.*/$1/", "s/a/$3/") + any("", "/L", "/U", "L", "/");
    }

    private String any(String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private static Optional<Object> attempt(Class<?> refusal, Callable<?> parser) {
        try {
            return Optional.of(parser.call());
        } catch (Exception e) {
            assertThat(e).isInstanceOf(refusal);
            return Optional.empty();
        }
    }
}
