package io.moldau.plugin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.example.plugins.MoodyPolicy;
import com.example.plugins.TunableAuthorizer;
import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerKind;
import io.moldau.process.BrokerProcess;
import io.moldau.process.MoldauCommand;
import io.moldau.process.Ports;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The life of a plug-in in a broker's process, whatever its kind. */
class LifecycleIT {

    private static final String POLICY = "create.topic.policy.class.name";
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private static BrokerProcess broker(BrokerKind kind) {
        return new BrokerProcess(kind, BrokerFixture.freshDirectory("LifecycleIT")).withPlugins(OwnPlugins.jar());
    }

    private static BrokerProcess moody() {
        return broker(BrokerKind.MOLDAU)
                .with(POLICY, MoodyPolicy.class.getName())
                .with("moody.password", "hunter2");
    }

    private static Admin admin(BrokerProcess broker) {
        return Admin.create(Map.of("bootstrap.servers", broker.bootstrap(), "retries", "0"));
    }

    private static void create(Admin admin, String topic) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all().get();
    }

    private static void alter(Admin admin, String broker, OpType type, String key, String value) throws Exception {
        admin.incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.BROKER, broker),
                        List.of(new AlterConfigOp(new ConfigEntry(key, value), type))))
                .all()
                .get();
    }

    @Test
    void aBrokerWithoutPluginsLoadsNoneOfThis() throws Exception {
        try (BrokerProcess broker = broker(BrokerKind.MOLDAU)) {
            Path loaded = broker.directory().resolve("classes.log");
            broker.with("authorizer.class.name", "kafka.security.authorizer.AclAuthorizer")
                    .with("super.users", "User:ANONYMOUS")
                    .withJvmOptions("-Xlog:class+load:file=" + loaded)
                    .start();
            try (Admin admin = admin(broker)) {
                create(admin, "t");
                alter(admin, "1", OpType.SET, "log.retention.ms", "100000");
            }
            broker.stop();

            assertThat(Files.readAllLines(loaded))
                    .anyMatch(line -> line.contains(" io.moldau.broker.Broker "))
                    .noneMatch(line -> line.matches(".* (io.moldau.plugins|org.apache.kafka)\\..*"));
        }
    }

    @Test
    @Tag("chaos")
    void aFailedStartNamesThePluginAndClosesIt() {
        try (BrokerProcess broker = moody().with("moody.start", "no")) {
            assertThat(broker.launch().awaitExit(PATIENCE)).isNotZero();

            assertThat(broker.output())
                    .contains(POLICY + "=" + MoodyPolicy.class.getName() + ": configure failed", "with [hidden]")
                    .doesNotContain("hunter2");
            assertThat(OwnPlugins.calls(broker, "moody")).containsExactly("configure true true false", "close true");

            assertThat(broker.with(POLICY, "a.Missing").launch().awaitExit(PATIENCE))
                    .isNotZero();
            assertThat(broker.output()).contains("no such class in CLASSPATH=" + OwnPlugins.jar());
        }
    }

    @Test
    @Tag("chaos")
    void anOperatorSeesAPluginThatFailsAndHangs() throws Exception {
        int http = Ports.free();
        try (BrokerProcess broker = moody().with("moldau.plugin.timeout.ms", "2000")
                        .with("moldau.http.port", Integer.toString(http))
                        .start();
                Admin admin = admin(broker)) {
            assertThatThrownBy(() -> create(admin, "throw")).isInstanceOf(ExecutionException.class);
            assertThatThrownBy(() -> create(admin, "hang")).isInstanceOf(ExecutionException.class);
            create(admin, "fine");

            await().atMost(PATIENCE)
                    .pollInterval(Duration.ofSeconds(1))
                    .untilAsserted(() -> assertThat(MoldauCommand.run(broker.bootstrap(), 1, "doctor"))
                            .contains("MoodyPolicy has not returned from a call", "java.lang.StackOverflowError"));
            String query = "select calls, errors, timeouts, in_flight from plugins";
            assertThat(MoldauCommand.run(broker.bootstrap(), 0, "query", query, "--format", "csv"))
                    .contains("3,1,1,1");
            try (InputStream in =
                    URI.create("http://localhost:" + http + "/metrics").toURL().openStream()) {
                assertThat(new String(in.readAllBytes(), StandardCharsets.UTF_8))
                        .containsPattern("moldau_plugins_callsinflight\\{.*MoodyPolicy.*} 1")
                        .containsPattern("moldau_plugins_errors_total\\{.*MoodyPolicy.*} 1");
            }
            ConfigResource own = new ConfigResource(ConfigResource.Type.BROKER, "1");
            assertThat(admin.describeConfigs(List.of(own)).all().get().toString())
                    .contains("moody.password")
                    .doesNotContain("hunter2");
            broker.stop();

            assertThat(OwnPlugins.calls(broker, "moody")).endsWith("validate fine true", "close true");
            assertThat(broker.output()).doesNotContain("hunter2", "not a known key");
        }
    }

    @ParameterizedTest
    @EnumSource(BrokerKind.class)
    @Tag("chaos")
    void aReconfigurablePluginSeesTheSameCallsAsOnKafka(BrokerKind kind) throws Exception {
        String key = TunableAuthorizer.KEY;
        try (BrokerProcess broker = broker(kind)
                .with("authorizer.class.name", TunableAuthorizer.class.getName())
                .with(key, "red")
                .start()) {
            try (Admin admin = admin(broker)) {
                alter(admin, "1", OpType.SET, "log.retention.ms", "100000");
                assertThatThrownBy(() -> alter(admin, "1", OpType.SET, key, "plaid"))
                        .hasCauseInstanceOf(InvalidRequestException.class);
                alter(admin, "", OpType.SET, key, "green");
                awaitColour(broker, "green", 1);
                alter(admin, "1", OpType.SET, key, "blue");
                awaitColour(broker, "blue", 1);
                alter(admin, "1", OpType.DELETE, key, "");
                awaitColour(broker, "green", 2);
            }
            broker.stop();
            broker.start().stop();

            // Kafka validates a change three times, and Moldau twice.
            assertThat(withoutRepeats(OwnPlugins.calls(broker, "tunable")))
                    .containsExactly(
                            "configure red String",
                            "start",
                            "validate plaid Integer",
                            "validate green Integer",
                            "reconfigure green Integer",
                            "validate blue Integer",
                            "reconfigure blue Integer",
                            "validate green Integer",
                            "reconfigure green Integer",
                            "close",
                            "configure green String",
                            "start",
                            "close");
        }
    }

    private static List<String> withoutRepeats(List<String> calls) {
        return IntStream.range(0, calls.size())
                .filter(i -> i == 0
                        || !calls.get(i).startsWith("validate")
                        || !calls.get(i).equals(calls.get(i - 1)))
                .mapToObj(calls::get)
                .toList();
    }

    private static void awaitColour(BrokerProcess broker, String colour, int times) {
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(OwnPlugins.calls(broker, "tunable"))
                        .filteredOn(call -> call.startsWith("reconfigure " + colour))
                        .hasSize(times));
    }
}
