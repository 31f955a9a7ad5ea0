package io.moldau.compat;

import static io.moldau.protocol.security.sasl.SaslFixture.assertRefused;
import static io.moldau.protocol.security.sasl.SaslFixture.authenticate;
import static io.moldau.protocol.security.sasl.SaslFixture.fuzz;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.security.auth.module.Krb5LoginModule;
import io.moldau.process.Kdc;
import io.moldau.protocol.security.ClientMechanism;
import io.moldau.protocol.security.Identity;
import io.moldau.protocol.security.Principal;
import io.moldau.protocol.security.ServerMechanism;
import io.moldau.protocol.security.sasl.SaslFixture;
import java.io.IOException;
import java.nio.file.Path;
import java.security.PrivilegedExceptionAction;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import javax.security.auth.Subject;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslClient;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** Both ends of GSSAPI with tickets from MIT's KDC, without a broker. */
@Tag("chaos")
@EnabledIf("io.moldau.process.Kdc#isInstalled")
class KerberosIT {
    private static final String KRB5_CONF = "java.security.krb5.conf";
    private static final String SERVICE = "kafka/localhost";
    private static final Identity ALICE = Identity.of(Principal.user("alice"));

    private final SaslFixture sasl = new SaslFixture();
    private final Kdc kdc;
    private final String ticketCache;
    private final ServerMechanism server;
    private final ClientMechanism alice;

    KerberosIT(@TempDir Path directory) throws IOException {
        kdc = new Kdc(directory, "alice", SERVICE);
        ticketCache = directory.resolve("tickets").toString();
        System.setProperty(KRB5_CONF, directory.resolve("krb5.conf").toString());
        sasl.clock.jump(System.currentTimeMillis() - sasl.clock.wallMs());
        server = server("DEFAULT");
        alice = client(kdc.jaas("alice"));
    }

    @AfterEach
    void stop() {
        kdc.close();
        System.clearProperty(KRB5_CONF);
    }

    @Test
    void clientsLogInFromAKeytabOrTheTicketCacheAndRulesNameThem() throws Exception {
        String cached =
                Krb5LoginModule.class.getName() + " required useTicketCache=true ticketCache='" + ticketCache + "';";

        assertThat(authenticate(alice, server)).isEqualTo(ALICE);
        assertThat(authenticate(client(cached), server)).isEqualTo(ALICE);
        assertThat(authenticate(client(kdc.jaas(SERVICE)), server("RULE:[2:$1-$2]/U"))
                        .principal()
                        .name())
                .isEqualTo("KAFKA-LOCALHOST");
        assertRefused(() -> authenticate(alice, server("RULE:[2:$1]"))).hasMessageContaining("no user name");
        assertRefused(() -> authenticate(client(kdc.jaas("eve")), server)).hasMessageContaining("keytab");
        assertRefused(() -> alice.begin("127.0.0.2").evaluate(new byte[0])).hasMessageContaining("Server not found");
    }

    /** CVE-2017-12610. */
    @Test
    void anAuthorizationIdDoesNotChangeTheIdentity() throws Exception {
        Subject subject = new Subject();
        Krb5LoginModule module = new Krb5LoginModule();
        module.initialize(subject, null, new HashMap<>(), Map.of("useTicketCache", "true", "ticketCache", ticketCache));
        module.login();
        module.commit();
        PrivilegedExceptionAction<Identity> asAdmin = () -> {
            SaslClient client = Sasl.createSaslClient(
                    new String[] {"GSSAPI"}, "admin@MOLDAU.TEST", "kafka", "localhost", Map.of(), null);
            return authenticate(
                    challenge -> client.isComplete() ? null : client.evaluateChallenge(challenge), server.begin());
        };

        assertThat(Subject.doAs(subject, asAdmin)).isEqualTo(ALICE);
    }

    @Test
    void onlyAClientWhoseTicketHasExpiredNeedsTheKdc() throws Exception {
        authenticate(alice, server);
        kdc.close();

        assertThat(authenticate(alice, server("DEFAULT"))).isEqualTo(ALICE);
        sasl.clock.advance(Duration.ofDays(2).toMillis());
        assertThatThrownBy(() -> authenticate(alice, server)).isInstanceOf(IOException.class);
    }

    @Test
    void replayedAndDamagedTokensCauseNothingButRefusals() throws Exception {
        byte[] token = Objects.requireNonNull(alice.begin("localhost").evaluate(new byte[0]));
        byte[] challenge = server.begin().evaluate(token).challenge();

        assertRefused(() -> server.begin().evaluate(token)).cause().hasMessageContaining("replay");
        fuzz(
                token,
                message ->
                        assertThat(server.begin().evaluate(message).identity()).isNull());
        fuzz(challenge, message -> {
            ClientMechanism.Exchange client = alice.begin("localhost");
            client.evaluate(new byte[0]);
            assertThat(client.evaluate(message))
                    .as("neither complete nor signed")
                    .isEmpty();
        });
        // DER that claims 2 GB, and DER of indefinite length that is nested 15,000 deep.
        for (String der :
                List.of("6e847ffffff0", "6e80".repeat(15_000), "6e80".repeat(15_000) + "0000".repeat(15_000))) {
            String kerberos = "06092a864886f7120102020100" + der;
            byte[] hostile = HexFormat.of().parseHex("6082%04x%s".formatted(kerberos.length() / 2, kerberos));
            assertRefused(() -> server.begin().evaluate(hostile));
        }
    }

    private ServerMechanism server(String rules) {
        return sasl.server(
                "GSSAPI",
                "sasl.jaas.config",
                kdc.jaas(SERVICE).replace(";", " refreshKrb5Config=true;"),
                "sasl.kerberos.principal.to.local.rules",
                rules);
    }

    private ClientMechanism client(String jaas) {
        return sasl.client("GSSAPI", jaas, "sasl.kerberos.service.name", "kafka");
    }
}
