package io.moldau.compat.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerKind;
import io.moldau.process.BrokerProcess;
import io.moldau.process.ClassPaths;
import io.moldau.process.JavaProcess;
import io.moldau.process.KraftBroker;
import io.moldau.process.Limits;
import io.moldau.process.Log4j;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Apache Kafka 4.3.1 and Moldau give the same answers to the same requests about groups of the consumer protocol, right
 * and wrong. The scripts hold Kafka's answers; {@code -Dmoldau.write.answers} writes them again.
 *
 * <p>These differences are intended, and the answers leave them out:
 *
 * <ul>
 *   <li>Heartbeat intervals: Moldau's are shorter while a group changes.
 *   <li>Which partitions an assignor picks. An answer has their number for each topic, how many came and went, and
 *       whether another member still holds one.
 *   <li>When a change of topics or a pattern takes effect: both learn of it in the background. Such steps are
 *       repeated until they have their answer, and scenarios with patterns hide the epochs.
 *   <li>The wording of error messages, and the order of groups in a response.
 * </ul>
 *
 * <p>Any other has a line {@code moldau => answer} in its script, and the reason.
 */
class GroupScriptsIT {
    private static final boolean WRITES = System.getProperty("moldau.write.answers") != null;

    /** The settings of a broker, and the scripts that need them. */
    private enum Setup {
        USUAL(
                Map.of("group.consumer.max.size", "4"),
                "heartbeats",
                "topics",
                "patterns",
                "offsets",
                "migration",
                "acls"),
        SHORT_SESSIONS(
                Map.of("group.consumer.session.timeout.ms", "4000", "group.consumer.heartbeat.interval.ms", "1000"),
                "timeouts"),
        UPGRADE(Map.of("group.consumer.migration.policy", "upgrade"), "policy-upgrade"),
        DOWNGRADE(Map.of("group.consumer.migration.policy", "downgrade"), "policy-downgrade"),
        DISABLED(
                Map.of("group.consumer.migration.policy", "disabled", "group.consumer.assignors", "range"),
                "policy-disabled");

        @SuppressWarnings("ImmutableEnumChecker")
        private final Map<String, String> own;

        @SuppressWarnings("ImmutableEnumChecker")
        private final List<String> scripts;

        Setup(Map<String, String> own, String... scripts) {
            this.own = own;
            this.scripts = List.of(scripts);
        }

        Map<String, String> settings() {
            Map<String, String> settings = new HashMap<>(own);
            settings.put("allow.everyone.if.no.acl.found", "true");
            settings.put("group.initial.rebalance.delay.ms", "0");
            settings.put("group.min.session.timeout.ms", "1000");
            settings.put("group.consumer.min.session.timeout.ms", "1000");
            settings.put("group.consumer.min.heartbeat.interval.ms", "500");
            settings.put("group.consumer.assignment.interval.ms", "0");
            return settings;
        }
    }

    @Test
    void moldauGivesTheAnswersOfKafka() throws Exception {
        playOnMoldau(Setup.USUAL, broker -> {});
    }

    @Tag("chaos")
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "USUAL")
    void moldauGivesThemWithOtherSettings(Setup setup) throws Exception {
        playOnMoldau(setup, broker -> {});
    }

    @Tag("chaos")
    @ParameterizedTest
    @EnumSource
    void kafkaGivesTheAnswersOfTheScripts(Setup setup) throws Exception {
        Map<String, String> settings = setup.settings();
        settings.put("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        settings.put("group.consumer.assignor.offload.enable", "false");
        List<String> differences = new ArrayList<>();
        try (KraftBroker kafka = KraftBroker.start(BrokerFixture.freshDirectory("GroupScriptsIT-kafka"), settings);
                Stage stage = new Stage(kafka.bootstrap())) {
            for (String name : setup.scripts) {
                Script script = Script.read(name);
                Map<Step, String> answers = stage.play(script, Step::kafka);
                if (WRITES) {
                    script.write(answers);
                }
                differences.addAll(differences(script, answers, Step::kafka));
            }
        }
        assertThat(differences).isEmpty();
    }

    @Tag("chaos")
    @Test
    void kafkaDecodesTheRecordsOfMoldau() throws Exception {
        playOnMoldau(Setup.USUAL, broker -> {
            String dump = dumpOffsets(broker);
            assertThat(dump).doesNotContain("Error", "Exception", "Unknown record type");
            for (int type : List.of(1, 2, 3, 5, 6, 7, 8, 16)) {
                assertThat(dump.lines().filter(line -> line.contains("key: {\"type\":\"" + type + "\"")))
                        .as("values of type " + type)
                        .anyMatch(line -> line.contains("payload: {\"version\""));
            }
        });
    }

    private static String dumpOffsets(BrokerProcess broker) {
        String segments = IntStream.range(0, 5)
                .mapToObj(number -> broker.data() + "/__consumer_offsets-" + number + "/00000000000000000000.log")
                .collect(Collectors.joining(","));
        JavaProcess tool = JavaProcess.start(
                "kafka-dump-log-4",
                broker.directory().resolve("dump.out"),
                List.of("-Xmx256m", Log4j.warnings(broker.directory())),
                ClassPaths.kafkaTools("4.3.1"),
                List.of("org.apache.kafka.tools.DumpLogSegments", "--offsets-decoder", "--files", segments));
        assertThat(tool.awaitExit(Limits.HANG)).as(tool::tail).isZero();
        return tool.output();
    }

    private static void playOnMoldau(Setup setup, Consumer<BrokerProcess> afterwards) throws Exception {
        List<String> differences = new ArrayList<>();
        try (BrokerProcess broker =
                new BrokerProcess(BrokerKind.MOLDAU, BrokerFixture.freshDirectory("GroupScriptsIT"))) {
            setup.settings().forEach(broker::with);
            broker.with("authorizer.class.name", "kafka.security.authorizer.AclAuthorizer")
                    .with("moldau.group.version", "1")
                    .start();
            try (Stage stage = new Stage(broker.bootstrap())) {
                for (String name : setup.scripts) {
                    Script script = Script.read(name);
                    differences.addAll(differences(script, stage.play(script, Step::moldau), Step::moldau));
                }
            }
            differences.forEach(System.out::println);
            broker.assertNoDefect();
            afterwards.accept(broker);
        }
        assertThat(differences).isEmpty();
    }

    private static List<String> differences(Script script, Map<Step, String> answers, Function<Step, String> expected) {
        List<String> differences = new ArrayList<>();
        answers.forEach((step, answer) -> {
            if (!answer.equals(expected.apply(step))) {
                differences.add("%s.txt:%d %s%n    expected %s%n    received %s"
                        .formatted(script.name(), step.line() + 1, step.request(), expected.apply(step), answer));
            }
        });
        return differences;
    }
}
