package io.moldau.plugins;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.config.BrokerConfig;
import io.moldau.config.BrokerOverrides;
import io.moldau.config.ConfigException;
import io.moldau.config.PasswordEncoder;
import io.moldau.config.PluginConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import org.apache.kafka.common.Reconfigurable;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@NullUnmarked
@Timeout(60)
public class PluginHostTest {

    private static final BrokerConfig FILE = BrokerConfig.of(Map.of(
            "broker.id", "3",
            "password.encoder.secret", "a secret",
            "ssl.keystore.type", "JKS",
            "listener.name.inside.ssl.keystore.type", "PEM",
            "listener.name.inside.plain.sasl.jaas.config", "Module required;",
            "my.colour", "red",
            "my.password", "hunter2"));

    private final PluginHost host = new PluginHost();
    private final Semaphore gate = new Semaphore(0);

    @BeforeEach
    void useFile() {
        host.use(FILE);
    }

    @AfterEach
    void open() {
        gate.release(100);
    }

    private static BrokerConfig with(String key, String value) {
        return FILE.withOverrides(new BrokerOverrides(Map.of(key, value), Map.of()), ignored -> {});
    }

    private void beImpatient(int timeoutMs) {
        host.limit(new PluginConfig(List.of(), timeoutMs, 2, 0));
    }

    @Test
    void passesTheSettingsAsTextAndParsed() {
        BrokerConfig config = with("my.colour", "blue");

        assertThat(host.originals(config))
                .containsEntry("broker.id", "3")
                .containsEntry("my.colour", "blue")
                .containsEntry("my.password", "hunter2")
                .doesNotContainKey("num.partitions");
        assertThat(host.values(config))
                .containsEntry("broker.id", 3)
                .containsEntry("my.colour", "blue")
                .containsEntry("broker.rack", null)
                .containsEntry("sasl.kerberos.principal.to.local.rules", List.of("DEFAULT"))
                .containsEntry("principal.builder.class", DefaultKafkaPrincipalBuilder.class)
                .containsEntry("password.encoder.secret", new Password("a secret"));
    }

    @Test
    void aListenerSeesItsOwnValues() {
        assertThat(host.valuesOf(FILE, "INSIDE"))
                .containsEntry("ssl.keystore.type", "PEM")
                .containsEntry("plain.sasl.jaas.config", new Password("Module required;"))
                .containsEntry("sasl.jaas.config", null)
                .doesNotContainKey("listener.name.inside.ssl.keystore.type");
        assertThat(host.valuesOf(FILE, "INSIDE", "PLAIN"))
                .containsEntry("sasl.jaas.config", new Password("Module required;"));
        assertThat(host.valuesOf(FILE, "OUTSIDE")).containsEntry("ssl.keystore.type", "JKS");
    }

    @Test
    void decryptsAStoredPasswordAndKeepsAProposedOne() {
        String key = "listener.name.inside.ssl.key.password";
        String stored = new PasswordEncoder(FILE.settings()).encode("clear", new Random(1));

        assertThat(host.originals(with(key, stored))).containsEntry(key, "clear");
        assertThat(host.originals(with(key, "new"))).containsEntry(key, "new");
    }

    @Test
    void saysWhyAClassIsOfNoUse() {
        assertThatThrownBy(() -> host.create("k", "a.Missing", Runnable.class))
                .hasMessageStartingWith("k=a.Missing: loading failed: there is no such class in ");
        assertThatThrownBy(() -> host.create("k", "java.lang.String", Runnable.class))
                .hasMessage("k=java.lang.String: does not implement java.lang.Runnable");
        assertThatThrownBy(() -> host.create("k", "java.lang.Integer", Number.class))
                .hasMessageContaining("a public constructor without arguments");
        assertThatThrownBy(() -> host.create("k", Unborn.class.getName(), Object.class))
                .hasMessageEndingWith("its constructor failed: java.lang.AssertionError: not today");
    }

    @Test
    void namesWhatAPluginLacks() {
        assertThat(failureOf(lackOf("kafka.server.KafkaConfig")))
                .contains("needs the class kafka.server.KafkaConfig of Kafka's core");
        assertThat(failureOf(lackOf("scala.Option"))).contains("needs the class scala.Option, which is not in");
        assertThat(failureOf(new UnsupportedClassVersionError("version 99"))).contains("needs a newer Java");
        assertThat(failureOf(new NoSuchMethodError("x"))).contains("another version of Kafka than 3.9");
    }

    private static Error lackOf(String name) {
        return (Error) new NoClassDefFoundError(name).initCause(new ClassNotFoundException(name));
    }

    private String failureOf(Error thrown) {
        try {
            host.run("k", "a.B", "configure", () -> {
                throw thrown;
            });
            return "no failure";
        } catch (ConfigException e) {
            return e.getMessage();
        }
    }

    @Test
    void hidesTheSecretsInAPluginsMessage() {
        assertThatThrownBy(() -> host.run("k", "a.B", "configure", () -> {
                    throw new IllegalArgumentException("red and hunter2 do not match");
                }))
                .hasMessageEndingWith("red and [hidden] do not match")
                .cause()
                .hasMessageNotContaining("hunter2");
    }

    @Test
    void givesUpOnAStepThatHangs() {
        beImpatient(1);

        assertThatThrownBy(() -> host.run("k", "a.B", "configure", gate::acquireUninterruptibly))
                .hasMessageStartingWith("k=a.B: configure has not returned after 6 ms");
    }

    @Test
    void closesTheLastFirstAndOnceWhateverTheOthersDo() {
        List<String> closed = new CopyOnWriteArrayList<>();
        List<Closing> all = new ArrayList<>();
        for (String name : List.of("first", "throws", "released", "hangs")) {
            Closing instance = host.create("k", Closing.class.getName(), Closing.class);
            instance.onClose = () -> {
                closed.add(name);
                if (name.equals("throws")) {
                    throw new AssertionError();
                } else if (name.equals("hangs")) {
                    gate.acquireUninterruptibly();
                }
            };
            all.add(instance);
        }
        host.release(all.get(2));
        beImpatient(1_000);
        host.close();
        host.close();

        assertThat(closed).containsExactly("released", "hangs", "throws", "first");
    }

    @Test
    void aPluginValidatesAndFollowsOnlyItsOwnKeys() {
        Coloured plugin = new Coloured();
        host.reconfigurable(plugin, null);

        host.validate(with("my.size", "1"));
        follow(with("my.size", "1"));
        assertThat(plugin.calls).isEmpty();

        assertThatThrownBy(() -> host.validate(with("my.colour", "plaid"))).hasMessageContaining("no colour");
        follow(with("my.colour", "plaid"));
        follow(with("my.colour", "blue"));
        follow(FILE);
        host.release(plugin);
        follow(with("my.colour", "green"));
        assertThat(plugin.calls).containsExactly("plaid?", "plaid?", "blue?", "blue!", "red?", "red!");
    }

    @Test
    void aListenersPluginFollowsTheListenersValue() {
        Coloured plugin = new Coloured();
        plugin.key = "ssl.keystore.type";
        host.reconfigurable(plugin, "INSIDE");

        follow(with("listener.name.outside.ssl.keystore.type", "PKCS12"));
        follow(with("listener.name.inside.ssl.keystore.type", "PKCS12"));

        assertThat(plugin.calls).containsExactly("PKCS12?", "PKCS12!");
    }

    @Test
    void aPluginThatHangsInAChangeHoldsUpNoOtherChange() {
        Coloured plugin = new Coloured();
        host.reconfigurable(plugin, null);
        host.validate(with("my.colour", "blue"));
        beImpatient(50);

        assertThatThrownBy(() -> host.validate(with("my.colour", "slow")))
                .hasMessageContaining("has not returned after");
        assertThatThrownBy(() -> host.validate(with("my.colour", "green"))).hasMessageContaining("an earlier change");
        host.validate(with("my.size", "1"));
        assertThat(plugin.calls).doesNotContain("green?");
    }

    private void follow(BrokerConfig config) {
        host.use(config);
        host.reconfigure();
    }

    /** A plug-in whose constructor throws. */
    public static final class Unborn {
        public Unborn() {
            throw new AssertionError("not today");
        }
    }

    /** A plug-in that does what the test says when it is closed. */
    public static final class Closing implements AutoCloseable {
        volatile Runnable onClose;

        @Override
        public void close() {
            onClose.run();
        }
    }

    private final class Coloured implements Reconfigurable {
        final List<String> calls = new CopyOnWriteArrayList<>();
        String key = "my.colour";

        @Override
        public void configure(Map<String, ?> configs) {}

        @Override
        public Set<String> reconfigurableConfigs() {
            return Set.of(key);
        }

        @Override
        public void validateReconfiguration(Map<String, ?> configs) {
            calls.add(configs.get(key) + "?");
            if ("plaid".equals(configs.get(key))) {
                throw new IllegalArgumentException("no colour");
            } else if ("slow".equals(configs.get(key))) {
                gate.acquireUninterruptibly();
            }
        }

        @Override
        public void reconfigure(Map<String, ?> configs) {
            calls.add(configs.get(key) + "!");
        }
    }
}
