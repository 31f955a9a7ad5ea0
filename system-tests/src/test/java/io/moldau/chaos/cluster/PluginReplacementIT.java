package io.moldau.chaos.cluster;

import static io.moldau.process.SecuredListeners.login;
import static org.assertj.core.api.Assertions.assertThat;

import com.example.plugins.Teams;
import io.moldau.chaos.traffic.Traffic;
import io.moldau.plugin.OwnPlugins;
import io.moldau.process.BrokerKind;
import io.moldau.process.BrokerProcess;
import io.moldau.process.Cluster;
import io.moldau.process.DirectConnection;
import io.moldau.process.SecuredListeners;
import io.moldau.process.SecuredListeners.Listener;
import io.moldau.protocol.runtime.TestSeed;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Moldau replaces a cluster of Apache Kafka 3.9.2 with an authorizer, a principal builder and a topic policy of its own,
 * broker by broker under load, and Kafka replaces Moldau again. After each replacement every decision is the same.
 */
@Tag("chaos")
class PluginReplacementIT {
    private static final String NAME = "PluginReplacementIT";
    private static final List<Integer> BROKERS = List.of(1, 2, 3);
    private static final List<String> USERS = List.of("red_ann", "blue_ann", "nobody");
    private static final String TOPIC = "red-load";
    private static final int PARTITIONS = 3;

    private final SecuredListeners listeners = new SecuredListeners(USERS.toArray(String[]::new));
    private final Cluster cluster = Cluster.start(NAME, broker -> {});
    private int steps;

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void decisionsStayTheSame() throws Exception {
        BROKERS.forEach(id -> start(BrokerKind.KAFKA, id));
        Traffic load = startLoad();
        try {
            assertDecisions();
            for (BrokerKind kind : List.of(BrokerKind.underTest(), BrokerKind.KAFKA)) {
                for (int id : BROKERS) {
                    cluster.broker(id).stop();
                    cluster.broker(id).assertNoDefect();
                    lead(start(kind, id));
                    assertDecisions();
                    load.awaitProgress();
                }
            }
        } finally {
            System.out.println(NAME + ": " + load.finish(bootstrap()));
        }
        assertThat(load.failures()).isEmpty();
    }

    private BrokerProcess start(BrokerKind kind, int id) {
        return cluster.add(
                kind,
                id,
                broker -> listeners
                        .configure(broker)
                        .withPlugins(OwnPlugins.jar())
                        .with("authorizer.class.name", Teams.Rights.class.getName())
                        .with("principal.builder.class", Teams.Principals.class.getName())
                        .with("create.topic.policy.class.name", Teams.Topics.class.getName()));
    }

    private String bootstrap() {
        return BROKERS.stream()
                .map(id -> listeners.address(cluster.broker(id), Listener.SASL_PLAINTEXT))
                .collect(Collectors.joining(","));
    }

    private Traffic startLoad() throws Exception {
        try (Admin admin = listeners.admin(cluster.broker(1))) {
            admin.createTopics(List.of(new NewTopic(TOPIC, PARTITIONS, (short) BROKERS.size())
                            .configs(Map.of("min.insync.replicas", "2"))))
                    .all()
                    .get();
        }
        lead(cluster.broker(1));
        Map<String, Object> settings = client(cluster.broker(1), "red_ann");
        settings.remove("bootstrap.servers");
        settings.putAll(
                Map.of("socket.connection.setup.timeout.ms", 30_000, "request.timeout.ms", 30_000, "linger.ms", 50));
        return Traffic.on(TOPIC, PARTITIONS, bootstrap(), settings, 50, TestSeed.get());
    }

    /** Gives each broker a partition of the load. */
    private void lead(BrokerProcess broker) throws Exception {
        try (ClusterView view = new ClusterView(NAME, listeners.admin(broker))) {
            view.awaitInSync(TOPIC, BROKERS.size());
            view.electPreferred(IntStream.range(0, PARTITIONS)
                    .mapToObj(partition -> new TopicPartition(TOPIC, partition))
                    .collect(Collectors.toSet()));
        }
    }

    private void assertDecisions() throws Exception {
        for (int id : BROKERS) {
            assertThat(visible(cluster.broker(id)))
                    .as("on %s", cluster.broker(id))
                    .containsExactly("red_ann red-load", "blue_ann blue-x");
        }
        steps++;
        try (Admin admin = Admin.create(client(cluster.broker(1), "blue_ann"))) {
            assertThat(List.of(
                            create(admin, "blue-" + steps, 1),
                            create(admin, "blue-large", 4),
                            create(admin, "red-" + steps, 1)))
                    .containsExactly(
                            "created",
                            "PolicyViolationException: at most three partitions",
                            "TopicAuthorizationException");
        }
    }

    private List<String> visible(BrokerProcess broker) throws IOException {
        List<String> visible = new ArrayList<>();
        for (String user : USERS) {
            try (DirectConnection connection = new DirectConnection(client(broker, user))) {
                for (String topic : List.of(TOPIC, "blue-x", "ann-x")) {
                    if (connection.mayDescribe(topic)) {
                        visible.add(user + " " + topic);
                    }
                }
            }
        }
        return visible;
    }

    private static String create(Admin admin, String topic, int partitions) throws InterruptedException {
        try {
            admin.createTopics(List.of(new NewTopic(topic, partitions, (short) 1)))
                    .all()
                    .get();
            return "created";
        } catch (ExecutionException e) {
            Throwable cause = Objects.requireNonNull(e.getCause());
            return cause.getClass().getSimpleName()
                    + (cause instanceof PolicyViolationException ? ": " + cause.getMessage() : "");
        }
    }

    private Map<String, Object> client(BrokerProcess broker, String user) {
        return listeners.client(broker, Listener.SASL_PLAINTEXT, login("PLAIN", user));
    }
}
