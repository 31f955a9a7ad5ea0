package io.moldau.protocol.security.sasl;

import static io.moldau.protocol.security.sasl.SaslFixture.assertRefused;
import static io.moldau.protocol.security.sasl.SaslFixture.authenticate;
import static io.moldau.protocol.security.sasl.SaslFixture.bytes;
import static io.moldau.protocol.security.sasl.SaslFixture.fuzz;
import static io.moldau.protocol.security.sasl.SaslFixture.login;
import static io.moldau.protocol.security.sasl.SaslFixture.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.protocol.security.AuthenticationException;
import io.moldau.protocol.security.ClientMechanism;
import io.moldau.protocol.security.Identity;
import io.moldau.protocol.security.Principal;
import io.moldau.protocol.security.ServerMechanism;
import java.util.List;
import org.junit.jupiter.api.Test;

class PlainTest {
    private final SaslFixture sasl = new SaslFixture();
    private final ServerMechanism server = new PlainServer(
            Jaas.parse(
                    "jaas",
                    Jaas.PLAIN
                            + " required username=own password=own user_tim=tanstaaftanstaaf user_Kurt=xipj3plmq user_blank='';"));

    @Test
    void bothEndsFollowTheExampleOfRfc4616() throws Exception {
        ClientMechanism client = sasl.client("PLAIN", login(Jaas.PLAIN, "tim", "tanstaaftanstaaf"));

        assertThat(text(client.begin("host").evaluate(new byte[0]))).isEqualTo("\0tim\0tanstaaftanstaaf");
        assertThat(authenticate(client, server)).isEqualTo(Identity.of(Principal.user("tim")));
    }

    /** CVE-2017-12610. */
    @Test
    void aUserActsUnderItsOwnNameOnly() throws Exception {
        assertThat(send("Kurt|Kurt|xipj3plmq").identity()).isEqualTo(Identity.of(Principal.user("Kurt")));
        assertRefused(() -> send("tim|Kurt|xipj3plmq")).hasMessageContaining("authorization id");
    }

    @Test
    void anUnknownUserReceivesTheAnswerToAWrongPassword() {
        for (String message : List.of("|tim|tanstaaf", "|tim|xipj3plmq", "|eve|tanstaaftanstaaf", "|own|own")) {
            assertRefused(() -> send(message)).hasMessage("Authentication failed: invalid username or password");
        }
    }

    @Test
    void noDamagedMessageIsAdmitted() throws Exception {
        assertRefused(() -> send("|blank|"));
        assertRefused(() -> send("|Kurt|xipj3plmq|"));
        fuzz(
                bytes("\0Kurt\0xipj3plmq"),
                message -> assertThat(server.begin().evaluate(message)).isNull());
    }

    private ServerMechanism.Step send(String message) throws AuthenticationException {
        return server.begin().evaluate(bytes(message.replace('|', '\0')));
    }
}
