package io.moldau.plugin;

import static org.assertj.core.api.Assertions.assertThat;

import com.example.plugins.RecordingPolicy;
import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerKind;
import io.moldau.process.BrokerProcess;
import io.moldau.process.KafkaClients;
import io.moldau.process.Limits;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A policy sees the same calls on Kafka and on Moldau, and clients get the same errors. */
@Tag("chaos")
class PoliciesIT {

    private static final List<String> THROWING = List.of("forbidden", "request", "config", "argument", "error");

    @ParameterizedTest(name = "as with KRaft: {0}")
    @ValueSource(booleans = {false, true})
    void bothBrokersAskAndAnswerAlike(boolean asWithKraft) throws Exception {
        List<String> expected = session(BrokerKind.KAFKA, asWithKraft);
        assertThat(expected).contains("create new-forbidden: not new-forbidden", "automatic: not created");
        assertThat(session(BrokerKind.MOLDAU, asWithKraft)).containsExactlyElementsOf(expected);
    }

    private static List<String> session(BrokerKind kind, boolean asWithKraft) throws Exception {
        List<String> seen = new ArrayList<>();
        try (BrokerProcess broker = new BrokerProcess(kind, BrokerFixture.freshDirectory("PoliciesIT"))
                .withPlugins(OwnPlugins.jar())
                .with("create.topic.policy.class.name", RecordingPolicy.class.getName())
                .with("alter.config.policy.class.name", RecordingPolicy.class.getName())
                .with("alter.config.policy.kraft.compatibility.enable", Boolean.toString(asWithKraft))
                .with("auto.create.topics.enable", "true")
                .with("example.owner", "us")
                .start()) {
            try (Admin admin = Admin.create(Map.of("bootstrap.servers", broker.bootstrap()))) {
                createTopics(admin, seen);
                alterSettings(admin, seen);
                admin.listConsumerGroupOffsets("g").all().get();
                produceToNewTopics(broker, seen);
                seen.add("topics "
                        + admin.listTopics().names().get().stream().sorted().toList());
            }
            broker.stop();
            broker.assertNoDefect();
            // How often a client's Metadata asks for a missing topic depends on timing.
            OwnPlugins.calls(broker, "policy").stream().distinct().forEach(seen::add);
        }
        return seen;
    }

    private static void createTopics(Admin admin, List<String> seen) throws InterruptedException {
        List<NewTopic> topics = new ArrayList<>(List.of(
                new NewTopic("t", 2, (short) 1).configs(Map.of("retention.ms", "5000000")),
                new NewTopic("t", 1, (short) 1),
                new NewTopic("defaults", -1, (short) -1),
                new NewTopic("assigned", Map.of(0, List.of(1), 1, List.of(1))),
                new NewTopic("new-forbidden", 1, (short) 2),
                new NewTopic("new-forbidden", 1, (short) 1).configs(Map.of("retention.ms", "long"))));
        for (String name : THROWING) {
            topics.add(new NewTopic(name, 1, (short) 1));
            topics.add(new NewTopic("new-" + name, 1, (short) 1));
        }
        for (NewTopic topic : topics) {
            seen.add("create " + topic.name() + ": "
                    + outcome(admin.createTopics(List.of(topic)).all()));
        }
        seen.add("trial: "
                + outcome(admin.createTopics(
                                List.of(new NewTopic("tried", 3, (short) 1)),
                                new CreateTopicsOptions().validateOnly(true))
                        .all()));
    }

    @SuppressWarnings("deprecation") // AlterConfigs
    private static void alterSettings(Admin admin, List<String> seen) throws InterruptedException {
        for (String name : THROWING) {
            seen.add("alter " + name + ": " + alter(admin, topic(name), OpType.SET, "retention.ms", "7"));
        }
        ConfigResource all = new ConfigResource(ConfigResource.Type.BROKER, "");
        seen.add(alter(admin, topic("forbidden"), OpType.SET, "retention.ms", "long"));
        seen.add(alter(admin, topic("missing"), OpType.SET, "retention.ms", "7"));
        seen.add(alter(admin, topic("t"), OpType.APPEND, "cleanup.policy", "compact"));
        seen.add(alter(admin, topic("t"), OpType.SUBTRACT, "cleanup.policy", "delete"));
        seen.add(alter(admin, topic("t"), OpType.DELETE, "retention.ms", null));
        seen.add(alter(admin, all, OpType.SET, "log.retention.ms", "9000000"));
        seen.add(alter(admin, all, OpType.DELETE, "log.retention.ms", null));
        seen.add(alter(
                admin,
                new ConfigResource(ConfigResource.Type.BROKER, "1"),
                OpType.SET,
                "log.cleaner.backoff.ms",
                "9000"));
        Config whole = new Config(List.of(new ConfigEntry("segment.ms", "8000000")));
        seen.add(outcome(admin.alterConfigs(Map.of(topic("t"), whole)).all()));
        seen.add(outcome(
                admin.alterConfigs(Map.of(topic("forbidden"), whole), new AlterConfigsOptions().validateOnly(true))
                        .all()));
    }

    private static void produceToNewTopics(BrokerProcess broker, List<String> seen) throws InterruptedException {
        try (var producer = KafkaClients.at(broker.bootstrap())
                .with("max.block.ms", Limits.HANG_MS)
                .producer()) {
            seen.add("automatic: " + outcome(producer.send(new ProducerRecord<>("automatic", "v"))));
        }
        try (var producer =
                KafkaClients.at(broker.bootstrap()).with("max.block.ms", 2_000).producer()) {
            seen.add("automatic: "
                    + (outcome(producer.send(new ProducerRecord<>("new-forbidden", "v")))
                                    .equals("done")
                            ? "created"
                            : "not created"));
        }
    }

    private static ConfigResource topic(String name) {
        return new ConfigResource(ConfigResource.Type.TOPIC, name);
    }

    private static String alter(
            Admin admin, ConfigResource resource, OpType operation, String key, @Nullable String value)
            throws InterruptedException {
        return outcome(admin.incrementalAlterConfigs(
                        Map.of(resource, List.of(new AlterConfigOp(new ConfigEntry(key, value), operation))))
                .all());
    }

    private static String outcome(Future<?> future) throws InterruptedException {
        try {
            future.get();
            return "done";
        } catch (ExecutionException e) {
            return e.getCause() instanceof PolicyViolationException violation
                    ? String.valueOf(violation.getMessage())
                    : String.valueOf(e.getCause()).replaceAll("(?s):.*", "");
        }
    }
}
