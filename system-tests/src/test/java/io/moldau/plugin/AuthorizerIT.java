package io.moldau.plugin;

import static io.moldau.process.AccessRules.eventually;
import static io.moldau.process.SecuredListeners.login;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.example.plugins.NameAuthorizer;
import io.moldau.admin.Admin;
import io.moldau.admin.ClusterAdmin;
import io.moldau.admin.Probe;
import io.moldau.config.ClientConfig;
import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerKind;
import io.moldau.process.DirectConnection;
import io.moldau.process.MoldauCommand;
import io.moldau.process.Ports;
import io.moldau.process.SecuredListeners;
import io.moldau.process.SecuredListeners.Listener;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A broker whose authorizer is a plug-in. */
class AuthorizerIT {

    private static final SecuredListeners LISTENERS = new SecuredListeners("alice", "throwing", "hanging");
    private static final int HTTP_PORT = Ports.free();

    @RegisterExtension
    static final BrokerFixture BROKER = BrokerFixture.of(
            BrokerKind.MOLDAU,
            broker -> LISTENERS
                    .configure(broker)
                    .withPlugins(OwnPlugins.jar())
                    .with("authorizer.class.name", NameAuthorizer.class.getName())
                    .with("num.network.threads", "1")
                    .with("moldau.http.port", Integer.toString(HTTP_PORT))
                    .with("moldau.http.login.enable", "true")
                    .with("moldau.http.proxy.ends.tls", "true")
                    .with("moldau.plugin.timeout.ms", "600000"));

    @Test
    void allowsAndDenies() throws IOException {
        assertThat(mayDescribe("alice", "alice-orders")).isTrue();
        assertThat(mayDescribe("alice", "bob-orders")).isFalse();
    }

    @Test
    void deniesIfItThrows() throws IOException {
        assertThat(mayDescribe("throwing", "throwing-orders")).isFalse();
        assertThat(mayDescribe("alice", "alice-orders")).isTrue();
    }

    @Test
    void aProbeOnWhichItThrowsShowsAnAlarm() {
        Map<String, String> settings = new HashMap<>();
        LISTENERS
                .client(BROKER.broker(), Listener.SASL_PLAINTEXT, login("PLAIN", "throwing"))
                .forEach((key, value) -> settings.put(key, value.toString()));
        try (Admin admin = ClusterAdmin.of(ClientConfig.of(settings))) {
            assertThat(admin.probes()
                            .probe(admin.probes().bootstrapServers().get(0))
                            .join())
                    .isInstanceOfSatisfying(
                            Probe.Answered.class,
                            answer -> assertThat(answer.alarms())
                                    .extracting("name")
                                    .containsExactly("plugin-failing"));
        }
    }

    @Test
    void servesOthersOnTheSameLoopWhileItHangs() throws IOException {
        FutureTask<Boolean> hanging = new FutureTask<>(() -> mayDescribe("hanging", "hanging-orders"));
        Thread client = new Thread(hanging);
        client.setDaemon(true);
        client.start();
        eventually(
                () -> assertThat(OwnPlugins.calls(BROKER.broker(), "hanging")).isNotEmpty());

        assertThat(mayDescribe("alice", "alice-orders")).isTrue();
        assertThat(hanging).isNotDone();
        client.interrupt();
    }

    @Test
    void aclTestAsksIt() {
        assertThat(acl(0, "test --user alice --topic alice-orders --operation read"))
                .containsPattern("alice-orders +Read +true +" + NameAuthorizer.class.getName());
        assertThat(acl(1, "test --user only-read --host 10.0.0.1 --topic orders"))
                .containsPattern("Read +true")
                .containsPattern("Write +false");
        assertThat(acl(1, "test --user throwing --topic orders")).contains("NameAuthorizer has failed");
    }

    @Test
    void aQueryShowsItsCounts() {
        assertThat(MoldauCommand.run(BROKER.bootstrap(), 0, "query", "select * from plugins"))
                .contains(NameAuthorizer.class.getName());
    }

    @Test
    void keepsTheAcls() {
        acl(0, "add --user bob --topic kept --operation read");
        assertThat(acl(1, "add --user refused --topic kept --operation read")).contains("not for this user");
        assertThat(acl(0, "list")).contains("User:bob").doesNotContain("refused");
        acl(0, "remove --user bob --topic kept --operation read");
        assertThat(acl(0, "list")).doesNotContain("User:bob");
    }

    @Test
    void theConsoleAdmitsNobodyUnderItsOwnAddress() throws Exception {
        String credentials = "alice:" + SecuredListeners.password("alice");
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://localhost:" + HTTP_PORT + "/api/v1/topics"))
                .header("Authorization", "Basic " + Base64.getEncoder().encodeToString(credentials.getBytes(UTF_8)))
                .build();

        assertThat(HttpClient.newHttpClient()
                        .send(request, HttpResponse.BodyHandlers.ofString())
                        .body())
                .contains("the authorizer is a plug-in");
    }

    private static String acl(int status, String arguments) {
        return MoldauCommand.run(BROKER.bootstrap(), status, ("acl " + arguments).split(" ", -1));
    }

    private static boolean mayDescribe(String user, String topic) throws IOException {
        try (DirectConnection client = new DirectConnection(
                LISTENERS.client(BROKER.broker(), Listener.SASL_PLAINTEXT, login("PLAIN", user)))) {
            return client.mayDescribe(topic);
        }
    }
}
