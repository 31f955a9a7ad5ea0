package io.moldau.plugin;

import static io.moldau.process.AccessRules.allow;
import static io.moldau.process.SecuredListeners.login;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerKind;
import io.moldau.process.BrokerProcess;
import io.moldau.process.ClassPaths;
import io.moldau.process.Cluster;
import io.moldau.process.DirectConnection;
import io.moldau.process.MoldauCommand;
import io.moldau.process.SecuredListeners;
import io.moldau.process.SecuredListeners.Listener;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.spi.ToolProvider;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An authorizer that extends Kafka's AclAuthorizer, with all of Kafka's jars in CLASSPATH. */
@Tag("chaos")
class ExtendedAclAuthorizerIT {

    /** Kafka's core is not on the class path of the tests, so this is compiled when they run. */
    private static final String SOURCE = """
            import java.util.List;
            import org.apache.kafka.server.authorizer.*;

            public class Extended extends kafka.security.authorizer.AclAuthorizer {
                @Override
                public List<AuthorizationResult> authorize(AuthorizableRequestContext context, List<Action> actions) {
                    return context.principal().getName().equals("guest")
                            ? actions.stream().map(action -> AuthorizationResult.ALLOWED).toList()
                            : super.authorize(context, actions);
                }
            }
            """;

    private final SecuredListeners listeners = new SecuredListeners("alice", "guest");

    @Test
    void keepsItsAclsInZooKeeperWhereTheBuiltInOneFindsThem() throws Exception {
        String classes = compile();
        try (Cluster cluster = Cluster.start("ExtendedAclAuthorizerIT", broker -> {})) {
            BrokerProcess broker = cluster.add(
                    BrokerKind.MOLDAU,
                    1,
                    added -> listeners
                            .configure(added)
                            .withPlugins(classes, ClassPaths.kafka())
                            .with("super.users", "User:admin;User:broker;User:ANONYMOUS")
                            .with("authorizer.class.name", "Extended"));
            assertThat(whoMayDescribe(broker)).containsExactly(false, true);
            try (Admin admin = listeners.admin(broker)) {
                admin.createAcls(List.of(allow("alice", AclOperation.READ, ResourceType.TOPIC, "orders")))
                        .all()
                        .get();
            }
            assertThat(whoMayDescribe(broker)).containsExactly(true, true);
            assertThat(MoldauCommand.run(broker.bootstrap(), 1, "acl test --user alice --topic orders".split(" ", -1)))
                    .containsPattern("Read +true +Extended")
                    .containsPattern("Write +false +Extended");

            broker.stop();
            broker.with("authorizer.class.name", "kafka.security.authorizer.AclAuthorizer")
                    .start();
            assertThat(whoMayDescribe(broker)).containsExactly(true, false);
        }
    }

    private List<Boolean> whoMayDescribe(BrokerProcess broker) throws IOException {
        try (DirectConnection alice = connect(broker, "alice");
                DirectConnection guest = connect(broker, "guest")) {
            return List.of(alice.mayDescribe("orders"), guest.mayDescribe("orders"));
        }
    }

    private DirectConnection connect(BrokerProcess broker, String user) throws IOException {
        return new DirectConnection(listeners.client(broker, Listener.SASL_PLAINTEXT, login("PLAIN", user)));
    }

    private static String compile() throws IOException {
        Path directory = Files.createDirectories(BrokerFixture.freshDirectory("Extended"));
        Path source = Files.writeString(directory.resolve("Extended.java"), SOURCE);
        int exit = ToolProvider.findFirst("javac")
                .orElseThrow()
                .run(System.out, System.err, "-proc:none", "-cp", ClassPaths.kafkaJars(".*"), source.toString());
        assertThat(exit).isZero();
        return directory.toString();
    }
}
