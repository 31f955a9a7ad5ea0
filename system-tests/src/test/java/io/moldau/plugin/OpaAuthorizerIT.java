package io.moldau.plugin;

import static io.moldau.process.AccessRules.eventually;
import static io.moldau.process.SecuredListeners.login;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerKind;
import io.moldau.process.BrokerProcess;
import io.moldau.process.ClassPaths;
import io.moldau.process.CondaProgram;
import io.moldau.process.DirectConnection;
import io.moldau.process.KafkaClients;
import io.moldau.process.Limits;
import io.moldau.process.MoldauCommand;
import io.moldau.process.NativeProgram;
import io.moldau.process.Ports;
import io.moldau.process.SecuredListeners;
import io.moldau.process.SecuredListeners.Listener;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownServerException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The unchanged authorizer of Open Policy Agent asks a real {@code opa}. */
@Tag("chaos")
class OpaAuthorizerIT {

    /** Reads the parts of the request's context that the authorizer writes as JSON. */
    private static final String POLICY = """
            package kafka.authz

            default allow := false

            context := input.requestContext

            allow if {
                context.principal.principalType == "User"
                context.listenerName == "SASL_PLAINTEXT"
                context.securityProtocol == "SASL_PLAINTEXT"
                context.clientAddress == "/127.0.0.1"
                context.clientInformation.softwareName == "apache-kafka-java"
                is_number(context.header.name.requestApiKey)
                input.action.resourcePattern.resourceType == "TOPIC"
                input.action.operation in data.rights[context.principal.name]
                input.action.resourcePattern.name in {"orders", ""}
            }

            allow if context.principal.name == "carol"
            """;

    private static final String RIGHTS = """
            {"rights": {"alice": ["DESCRIBE", "WRITE"], "bob": ["DESCRIBE"]}}""";

    private final SecuredListeners listeners = new SecuredListeners("alice", "bob");

    @ParameterizedTest
    @EnumSource(BrokerKind.class)
    void decidesByThePolicyAndDeniesWithoutIt(BrokerKind kind) throws Exception {
        Path directory = Files.createDirectories(BrokerFixture.freshDirectory("OpaAuthorizerIT-" + kind));
        int port = Ports.free();
        try (NativeProgram opa = startOpa(directory, port);
                BrokerProcess broker = new BrokerProcess(kind, directory)) {
            listeners
                    .configure(broker)
                    .withPlugins(
                            ClassPaths.plugin("opa"),
                            ClassPaths.kafkaJars(
                                    "(scala-(library|logging)|paranamer|jackson-(core|databind|annotations|module-scala))[-_].*"))
                    .with("authorizer.class.name", "org.openpolicyagent.kafka.OpaAuthorizer")
                    .with("opa.authorizer.url", "http://127.0.0.1:" + port + "/v1/data/kafka/authz/allow")
                    .with("opa.authorizer.cache.maximum.size", "0")
                    .with("super.users", "User:admin;User:broker;User:ANONYMOUS")
                    .start();
            try (Admin admin = listeners.admin(broker)) {
                admin.createTopics(List.of(new NewTopic("orders", 1, (short) 1)))
                        .all()
                        .get();
                assertThat(admin.describeAcls(AclBindingFilter.ANY).values())
                        .failsWithin(Limits.HANG)
                        .withThrowableOfType(ExecutionException.class)
                        .withCauseInstanceOf(UnknownServerException.class);
            }

            assertThat(produce(broker, "alice")).isEqualTo("offset 0");
            assertThat(produce(broker, "bob")).isEqualTo(TopicAuthorizationException.class.getName());
            assertThat(mayDescribe(broker, "orders")).isTrue();
            assertThat(mayDescribe(broker, "secret")).isFalse();
            if (kind == BrokerKind.MOLDAU) {
                MoldauCommand.run(broker.bootstrap(), 0, "acl test --user carol --topic orders".split(" ", -1));
                MoldauCommand.run(broker.bootstrap(), 1, "acl test --user dave --topic orders".split(" ", -1));
            }

            opa.terminate(Limits.HANG);
            assertThat(mayDescribe(broker, "orders")).isFalse();
            broker.assertNoDefect();
        }
    }

    private static NativeProgram startOpa(Path directory, int port) throws IOException {
        NativeProgram opa = NativeProgram.start(
                "opa",
                directory.resolve("opa.out"),
                List.of(
                        CondaProgram.find("opa", "opa=1.17.0").toString(),
                        "run",
                        "--server",
                        "--skip-version-check",
                        "--addr=127.0.0.1:" + port,
                        Files.writeString(directory.resolve("policy.rego"), POLICY)
                                .toString(),
                        Files.writeString(directory.resolve("data.json"), RIGHTS)
                                .toString()));
        eventually(() -> new Socket(InetAddress.getLoopbackAddress(), port).close());
        return opa;
    }

    private String produce(BrokerProcess broker, String user) throws InterruptedException {
        try (var producer = KafkaClients.of(client(broker, user))
                .with("enable.idempotence", user.equals("alice"))
                .producer()) {
            return "offset "
                    + producer.send(new ProducerRecord<>("orders", "one")).get().offset();
        } catch (ExecutionException e) {
            return e.getCause() == null ? e.toString() : e.getCause().getClass().getName();
        }
    }

    private boolean mayDescribe(BrokerProcess broker, String topic) throws IOException {
        try (DirectConnection client = new DirectConnection(client(broker, "bob"))) {
            return client.mayDescribe(topic);
        }
    }

    private Map<String, Object> client(BrokerProcess broker, String user) {
        return listeners.client(broker, Listener.SASL_PLAINTEXT, login("PLAIN", user));
    }
}
