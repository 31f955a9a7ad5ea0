package io.moldau.plugins;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.plugin.AuthenticationPlugins.Served;
import io.moldau.broker.plugin.PrincipalPort;
import io.moldau.config.BrokerConfig;
import io.moldau.config.BrokerOverrides;
import io.moldau.config.ConfigException;
import io.moldau.protocol.security.AuthenticationException;
import io.moldau.protocol.security.Identity;
import io.moldau.protocol.security.Principal;
import io.moldau.protocol.security.ScramCredentials;
import io.moldau.protocol.security.ServerMechanism;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.security.auth.callback.Callback;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.auth.AuthenticationContext;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.KafkaPrincipalBuilder;
import org.apache.kafka.common.security.oauthbearer.internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler;
import org.apache.kafka.common.security.plain.PlainAuthenticateCallback;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

@NullUnmarked
public class AuthenticationAdapterTest {

    private static final String LISTENER = "SASL_PLAINTEXT";
    private static final String PREFIX = "listener.name.sasl_plaintext.plain.";
    private static final String HANDLER = "sasl.server.callback.handler.class";
    private static final ScramCredentials NO_USERS = null;
    private static final List<String> CALLS = new CopyOnWriteArrayList<>();
    private static volatile Object kinit;

    private final PluginHost host = new PluginHost();
    private final AuthenticationAdapter adapter = new AuthenticationAdapter(host);

    public static final class Directory implements AuthenticateCallbackHandler {
        @Override
        public void configure(Map<String, ?> configs, String mechanism, List<AppConfigurationEntry> entries) {
            CALLS.add("configure");
            kinit = configs.get("sasl.kerberos.kinit.cmd");
        }

        @Override
        public void handle(Callback[] callbacks) {
            var plain = (PlainAuthenticateCallback) callbacks[1];
            String password = new String(plain.password());
            if (password.equals("throw")) {
                throw new NoClassDefFoundError("hunter2");
            }
            plain.authenticated(password.equals("directory"));
        }

        @Override
        public void close() {
            CALLS.add("close");
        }
    }

    public static final class Anonymous implements KafkaPrincipalBuilder {
        @Override
        public KafkaPrincipal build(AuthenticationContext context) {
            return KafkaPrincipal.ANONYMOUS;
        }
    }

    @AfterEach
    void close() {
        adapter.stop();
        host.close();
        CALLS.clear();
    }

    private static BrokerConfig config(String key, String value) {
        Map<String, String> settings = new HashMap<>(Map.of(
                "listeners",
                LISTENER + "://localhost:0",
                "inter.broker.listener.name",
                LISTENER,
                "sasl.enabled.mechanisms",
                "PLAIN",
                "sasl.mechanism.inter.broker.protocol",
                "PLAIN"));
        settings.put(PREFIX + "sasl.jaas.config", PlainLoginModule.class.getName() + " required user_alice=jaas;");
        settings.put(key, value);
        return BrokerConfig.of(settings);
    }

    private Served plain(String key, String value) {
        return adapter.serverMechanisms(config(key, value), LISTENER, NO_USERS).get("PLAIN");
    }

    private static Identity login(Served served, String password) throws AuthenticationException {
        return served.server()
                .begin()
                .evaluate(("\0alice\0" + password).getBytes(UTF_8))
                .identity();
    }

    @Test
    void aHandlerTakesThePlaceOfTheUsersInTheJaas() throws Exception {
        Served served = plain(PREFIX + HANDLER, Directory.class.getName());

        assertThat(login(served, "directory")).isEqualTo(Identity.of(Principal.user("alice")));
        assertThatThrownBy(() -> login(served, "jaas")).isInstanceOf(AuthenticationException.class);
        assertThatThrownBy(() -> login(served, "throw")).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void aHandlerLivesOnceHoweverOftenItsListenerIsLoadedOrTried() {
        adapter.check(config(PREFIX + HANDLER, Directory.class.getName()), LISTENER, NO_USERS);
        assertThat(CALLS).isEmpty();

        plain(PREFIX + HANDLER, Directory.class.getName());
        plain(PREFIX + HANDLER, Directory.class.getName());
        adapter.stop();
        host.close();

        assertThat(CALLS).containsExactly("configure", "close");
    }

    @Test
    void aHandlerWithoutItsPrefixIsIgnoredAsInKafka() throws Exception {
        Served served = plain(HANDLER, Directory.class.getName());

        assertThat(served.plugin()).isNull();
        assertThat(login(served, "jaas").principal().name()).isEqualTo("alice");
    }

    @Test
    void whatCannotWorkOrChecksNothingIsRefusedByName() {
        for (String key : List.of(PREFIX + HANDLER, PREFIX + "sasl.login.class", PREFIX + "sasl.jaas.config")) {
            assertThatThrownBy(() -> plain(key, key.endsWith("config") ? "x.Missing required;" : "x.Missing"))
                    .isInstanceOf(ConfigException.class)
                    .hasMessageContaining(key + "=x.Missing");
        }
        assertThatThrownBy(() -> plain(PREFIX + HANDLER, OAuthBearerUnsecuredValidatorCallbackHandler.class.getName()))
                .hasMessageContaining("checks no signature");
        assertThatThrownBy(() -> adapter.validate(host, config("principal.builder.class", Directory.class.getName())))
                .hasMessageContaining("does not implement");
    }

    @Test
    void onlyTheFileChoosesTheProgramThatALoginRuns() {
        var stored = new BrokerOverrides(Map.of("sasl.kerberos.kinit.cmd", "/bin/false"), Map.of());

        adapter.serverMechanisms(
                config(PREFIX + HANDLER, Directory.class.getName()).withOverrides(stored, ignored -> {}),
                LISTENER,
                NO_USERS);

        assertThat(kinit).isEqualTo("/usr/bin/kinit");
    }

    /** CVE-2023-25194, CVE-2025-27818. */
    @Test
    void theModulesThatKafkaForbidsStayForbidden() {
        for (String name : List.of("Jndi", "Ldap")) {
            String jaas = "com.sun.security.auth.module." + name + "LoginModule required;";

            assertThatThrownBy(() -> plain(PREFIX + "sasl.jaas.config", jaas)).hasMessageContaining("is not allowed");
        }
    }

    @Test
    void aTokenStaysOneAndMarksNoSharedPrincipal() {
        BrokerConfig config = config("principal.builder.class", Anonymous.class.getName());
        ServerMechanism.Exchange complete = message -> null;
        var sasl = new PrincipalPort.Sasl("SCRAM-SHA-256", complete, new Identity(Principal.user("owner"), true, 42));

        Identity built = adapter.principalBuilder(
                        config, config.network().listeners().get(0))
                .port()
                .build(new PrincipalPort.Client(InetAddress.getLoopbackAddress(), null, sasl));

        assertThat(built).isEqualTo(new Identity(Principal.ANONYMOUS, true, 42, built.original()));
        assertThat(((KafkaPrincipal) built.original().value()).tokenAuthenticated())
                .isTrue();
        assertThat(KafkaPrincipal.ANONYMOUS.tokenAuthenticated()).isFalse();
    }
}
