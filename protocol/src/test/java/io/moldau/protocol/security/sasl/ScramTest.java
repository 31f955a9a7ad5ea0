package io.moldau.protocol.security.sasl;

import static io.moldau.protocol.security.sasl.SaslFixture.assertRefused;
import static io.moldau.protocol.security.sasl.SaslFixture.authenticate;
import static io.moldau.protocol.security.sasl.SaslFixture.bytes;
import static io.moldau.protocol.security.sasl.SaslFixture.fuzz;
import static io.moldau.protocol.security.sasl.SaslFixture.login;
import static io.moldau.protocol.security.sasl.SaslFixture.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.protocol.security.ClientMechanism;
import io.moldau.protocol.security.Identity;
import io.moldau.protocol.security.Principal;
import io.moldau.protocol.security.ScramCredential;
import io.moldau.protocol.security.ScramCredentials;
import io.moldau.protocol.security.ScramMechanism;
import io.moldau.protocol.security.ServerMechanism;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The constants are the example of RFC 7677, section 3. */
class ScramTest {
    private static final ScramMechanism SHA_256 = ScramMechanism.SCRAM_SHA_256;
    private static final String CLIENT_NONCE = "rOprNGfwEbeRWgbNEkqO";
    private static final String SERVER_NONCE = "%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0";
    private static final String NONCE = CLIENT_NONCE + SERVER_NONCE;
    private static final String BARE = "n=user,r=" + CLIENT_NONCE;
    private static final String SERVER_FIRST = "r=" + NONCE + ",s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096";
    private static final String CLIENT_FINAL = "c=biws,r=" + NONCE + ",p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=";
    private static final String SERVER_FINAL = "v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=";
    private static final byte[] SALT = Base64.getDecoder().decode("W22ZaJ0SNY7soEsUEjb6gQ==");
    private static final byte[] SALTED = SHA_256.saltedPassword("pencil", SALT, 4096);
    private static final ScramCredential CREDENTIAL = SHA_256.credential(SALTED, SALT, 4096);
    private static final Identity USER = Identity.of(Principal.user("user"));
    private static final String WRONG = "Authentication failed: invalid username or password";

    private final SaslFixture sasl = new SaslFixture();
    private final ServerMechanism server = new ScramServer(SHA_256, sasl, () -> SERVER_NONCE, "secret");
    private final ClientMechanism client =
            new ScramClient(SHA_256, Jaas.parse("jaas", login(Jaas.SCRAM, "user", "pencil")), () -> CLIENT_NONCE);

    ScramTest() {
        sasl.users.put("user", CREDENTIAL);
    }

    @Test
    void bothEndsFollowTheExample() throws Exception {
        assertThat(toClient("")).isEqualTo(bytes("n,," + BARE));
        assertThat(text(toServer("n,," + BARE).challenge())).isEqualTo(SERVER_FIRST);
        assertThat(toClient("", SERVER_FIRST)).isEqualTo(bytes(CLIENT_FINAL));
        assertThat(text(toServer("n,," + BARE, CLIENT_FINAL).challenge())).isEqualTo(SERVER_FINAL);
        assertThat(authenticate(client, server)).isEqualTo(USER);
    }

    /** CVE-2024-56128. */
    @Test
    void aCorrectProofOverAnotherNonceIsRefused() {
        for (String nonce : List.of(CLIENT_NONCE, SERVER_NONCE, NONCE + "x", "x" + NONCE)) {
            assertRefused(() -> prove("n,,", "n,,", nonce)).hasMessageContaining("nonce");
        }
    }

    @Test
    void eachExchangeHasItsOwnNonce() throws Exception {
        ServerMechanism real = sasl.server("SCRAM-SHA-256");

        assertThat(real.begin().evaluate(bytes("n,," + BARE)).challenge())
                .isNotEqualTo(real.begin().evaluate(bytes("n,," + BARE)).challenge());
    }

    @Test
    void oldLibrdkafkaMayRepeatItsNonce() throws Exception {
        assertThat(prove("n,,", "n,,", CLIENT_NONCE + NONCE)).isEqualTo(USER);
    }

    @Test
    void theChannelBindingRepeatsTheHeader() throws Exception {
        assertThat(prove("y,,", "y,,", NONCE)).isEqualTo(USER);
        assertRefused(() -> prove("n,,", "y,,", NONCE)).hasMessageContaining("channel binding");
        assertRefused(() -> toServer("p=tls-unique,," + BARE)).hasMessageContaining("channel binding");
    }

    /** CVE-2017-12610. */
    @Test
    void aUserActsUnderItsOwnNameOnly() throws Exception {
        assertThat(prove("n,a=user,", "n,a=user,", NONCE)).isEqualTo(USER);
        assertRefused(() -> prove("n,a=admin,", "n,a=admin,", NONCE)).hasMessageContaining("authorization id");
    }

    @Test
    void optionalExtensionsAreIgnoredAndMandatoryOnesRefused() throws Exception {
        assertThat(text(toServer("n,," + BARE + ",colour=red").challenge())).isEqualTo(SERVER_FIRST);
        assertThat(prove("n,,", "n,,", NONCE + ",x=1")).isEqualTo(USER);
        assertRefused(() -> toServer("n,,m=x," + BARE));
    }

    @Test
    void anUnknownUserReceivesAStableSaltAndFailsLikeAWrongPassword() throws Exception {
        String eve = "n,,n=eve,r=" + CLIENT_NONCE;

        assertThat(text(toServer(eve).challenge()))
                .endsWith(",i=4096")
                .isEqualTo(text(toServer(eve).challenge()))
                .isNotEqualTo(text(toServer(eve.replace("eve", "bob")).challenge()));
        assertRefused(() -> toServer(eve, CLIENT_FINAL)).hasMessage(WRONG);
        assertRefused(() -> toServer("n,," + BARE, CLIENT_FINAL.replace("dHzb", "AAAA")))
                .hasMessage(WRONG);
    }

    @Test
    void aUserWhoIsDeletedBeforeTheProofIsRefused() throws Exception {
        ServerMechanism.Exchange exchange = server.begin();
        exchange.evaluate(bytes("n,," + BARE));
        sasl.users.clear();

        assertRefused(() -> exchange.evaluate(bytes(CLIENT_FINAL))).hasMessage(WRONG);
    }

    @Test
    void aTokenAuthenticatesItsOwnerWhileItExists() throws Exception {
        sasl.tokens.put("id", new ScramCredentials.Token(Principal.user("owner"), "hmac", 42));
        ClientMechanism holder = withToken("id", "hmac");

        assertThat(authenticate(holder, server)).isEqualTo(new Identity(Principal.user("owner"), true, 42));
        assertRefused(() -> authenticate(withToken("id", "guess"), server)).hasMessage(WRONG);
        assertRefused(() -> authenticate(withToken("user", "pencil"), server)).hasMessage(WRONG);
        assertRefused(() -> authenticate(sasl.client("SCRAM-SHA-256", login(Jaas.SCRAM, "id", "hmac")), server));
        sasl.tokens.clear();
        assertRefused(() -> authenticate(holder, server)).hasMessage(WRONG);
    }

    @Test
    void theClientChecksTheBroker() {
        for (String count : List.of("4095", "100001", "-1", "99999999999")) {
            assertRefused(() -> toClient("", SERVER_FIRST.replace("4096", count)))
                    .hasMessageContaining("iterations");
        }
        for (String part : List.of(CLIENT_NONCE, SERVER_NONCE)) {
            assertRefused(() -> toClient("", SERVER_FIRST.replace(part, ""))).hasMessageContaining("nonce");
        }
        assertRefused(() -> toClient("", SERVER_FIRST, SERVER_FINAL.replace("6rri", "AAAA")))
                .hasMessageContaining("signature");
        assertRefused(() -> toClient("", SERVER_FIRST, "e=invalid-proof")).hasMessageEndingWith("invalid-proof");
        assertRefused(() -> toClient("", SERVER_FIRST, ""));
    }

    @Test
    void damagedMessagesCauseNothingButRefusals() throws Exception {
        fuzz(
                bytes("n,a=a=2Cb,n=a=2Cb,r=x,tokenauth=true"),
                message -> server.begin().evaluate(message));
        fuzz(bytes(CLIENT_FINAL), message -> toServer("n,," + BARE, text(message)));
        fuzz(bytes("r=" + NONCE + ",s=AA==,i=0"), message -> toClient("", text(message)));
        fuzz(bytes(SERVER_FINAL), message -> toClient("", SERVER_FIRST, text(message)));
    }

    private ClientMechanism withToken(String id, String password) {
        return sasl.client("SCRAM-SHA-256", login(Jaas.SCRAM, id, password).replace(";", " tokenauth=true;"));
    }

    /** Sends a correct proof of the password over a final message with this binding and nonce. */
    private @Nullable Identity prove(String header, String binding, String nonce) throws Exception {
        String start = "c=" + ScramMessage.base64(bytes(binding)) + ",r=" + nonce;
        byte[] signature = SHA_256.hmac(CREDENTIAL.storedKey(), BARE + "," + SERVER_FIRST + "," + start);
        String proof = ScramMessage.base64(ScramMessage.xor(SHA_256.clientKey(SALTED), signature));
        return toServer(header + BARE, start + ",p=" + proof).identity();
    }

    private ServerMechanism.Step toServer(String first, String... more) throws Exception {
        ServerMechanism.Exchange exchange = server.begin();
        ServerMechanism.Step step = exchange.evaluate(bytes(first));
        for (String message : more) {
            step = exchange.evaluate(bytes(message));
        }
        return step;
    }

    private byte @Nullable [] toClient(String... challenges) throws Exception {
        ClientMechanism.Exchange exchange = client.begin("host");
        byte[] response = null;
        for (String challenge : challenges) {
            response = exchange.evaluate(bytes(challenge));
        }
        return response;
    }
}
