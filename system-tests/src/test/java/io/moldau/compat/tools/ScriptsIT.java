package io.moldau.compat.tools;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.compat.tools.ToolRun.Result;
import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerKind;
import io.moldau.process.BrokerProcess;
import io.moldau.process.Cluster;
import io.moldau.process.SecuredListeners;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Apache's tools print the same for the broker under test as for Apache Kafka 3.9.2, and end with the same exit code.
 * So do Moldau's own commands of the same names. The table of both is in {@code scripts.txt} beside the brokers' files.
 * Every build runs each tool once or twice; the long scripts have the tag {@code chaos}.
 */
class ScriptsIT {

    private static final String OLD = "3.9.2";
    private static final String NEW = "4.3.1";

    /** The tools for which Moldau has commands of the same names. */
    private static final List<String> OWN = List.of(
            "kafka-acls",
            "kafka-broker-api-versions",
            "kafka-cluster",
            "kafka-configs",
            "kafka-console-consumer",
            "kafka-console-producer",
            "kafka-consumer-groups",
            "kafka-consumer-perf-test",
            "kafka-delegation-tokens",
            "kafka-delete-records",
            "kafka-dump-log",
            "kafka-features",
            "kafka-get-offsets",
            "kafka-leader-election",
            "kafka-log-dirs",
            "kafka-producer-perf-test",
            "kafka-reassign-partitions",
            "kafka-replica-verification",
            "kafka-topics",
            "kafka-transactions",
            "kafka-verifiable-consumer",
            "kafka-verifiable-producer");

    @RegisterExtension
    static final BrokerFixture KAFKA = BrokerFixture.shared(BrokerKind.KAFKA);

    @RegisterExtension
    static final BrokerFixture TESTED = BrokerFixture.shared(BrokerKind.underTest());

    /**
     * Where a script runs.
     *
     * @param name of the script's topic and group, where other scripts run as well
     */
    private record Target(BrokerProcess broker, String bootstrap, String name) {

        static Target of(BrokerFixture fixture, String name) {
            return new Target(fixture.broker(), fixture.bootstrap(), name);
        }

        static Target of(Cluster cluster) {
            return new Target(cluster.broker(1), cluster.bootstrap(), "");
        }
    }

    @Test
    void everyTool() throws Exception {
        ToolRun kafka = run("every-tool", OLD, Target.of(KAFKA, "scripts-1"), List.of());
        ToolRun tested = run("every-tool", OLD, Target.of(TESTED, "scripts-2"), List.of());
        ToolRun own = run("every-tool", OLD, Target.of(TESTED, "scripts-3"), OWN);
        assertSame(OLD, KAFKA.directory(), kafka.results(), tested.results(), own.results());
    }

    @Test
    @Tag("chaos")
    void oneBroker() throws Exception {
        compare(OLD, 1, "one-broker");
    }

    @Test
    @Tag("chaos")
    void oneBrokerWithTheNewestTools() throws Exception {
        compare(NEW, 1, "one-broker");
    }

    @ParameterizedTest
    @ValueSource(strings = {OLD, NEW})
    @Tag("chaos")
    void threeBrokers(String version) throws Exception {
        compare(version, 3, "three-brokers", "broker-down");
    }

    @Test
    @Tag("chaos")
    void security() throws Exception {
        compareSecured(OLD);
    }

    @Test
    @Tag("chaos")
    void securityWithTheNewestTools() throws Exception {
        compareSecured(NEW);
    }

    private static void compareSecured(String version) throws IOException {
        assertSame(
                version,
                KAFKA.directory(),
                runSecured(BrokerKind.KAFKA, version, List.of()),
                runSecured(BrokerKind.underTest(), version, List.of()),
                version.equals(OLD) ? runSecured(BrokerKind.MOLDAU, version, OWN) : List.of());
    }

    private static List<Result> runSecured(BrokerKind kind, String version, List<String> replaced) throws IOException {
        SecuredListeners listeners = new SecuredListeners("bob", "eve");
        try (BrokerProcess broker = new BrokerProcess(kind, BrokerFixture.freshDirectory("Scripts-" + kind))) {
            String address =
                    listeners.address(listeners.configure(broker).start(), SecuredListeners.Listener.SASL_PLAINTEXT);
            return run("security", version, new Target(broker, address, ""), replaced)
                    .results();
        }
    }

    /** Runs scripts on clusters of both kinds. Before the second script, the last broker is stopped. */
    private static void compare(String version, int brokers, String... scripts) throws IOException {
        try (Cluster kafka = start(BrokerKind.KAFKA, brokers);
                Cluster tested = start(BrokerKind.underTest(), brokers)) {
            List<Result> expected = new ArrayList<>();
            List<Result> results = new ArrayList<>();
            List<Result> ownResults = new ArrayList<>();
            try (Cluster own = version.equals(OLD) ? start(BrokerKind.MOLDAU, brokers) : null) {
                for (String script : scripts) {
                    if (!expected.isEmpty()) {
                        Stream.of(kafka, tested, own)
                                .filter(Objects::nonNull)
                                .forEach(cluster -> cluster.broker(brokers).stop());
                    }
                    ToolRun first = run(script, version, Target.of(kafka), List.of());
                    ToolRun second = run(script, version, Target.of(tested), List.of());
                    if (own != null) {
                        ownResults.addAll(
                                run(script, version, Target.of(own), OWN).results());
                    }
                    expected.addAll(first.results());
                    results.addAll(second.results());
                }
            }
            assertSame(version, kafka.broker(1).directory().resolve(".."), expected, results, ownResults);
        }
    }

    /** @param ownResults those of Moldau's commands; empty if they did not run */
    private static void assertSame(
            String version, Path directory, List<Result> expected, List<Result> results, List<Result> ownResults)
            throws IOException {
        List<Comparison> comparisons = new ArrayList<>(List.of(Comparison.of(version, expected, results)));
        if (!ownResults.isEmpty()) {
            comparisons.add(Comparison.ofOwnTools("Moldau's", OWN, expected, ownResults));
        }
        String tables = comparisons.stream().map(Comparison::toString).collect(Collectors.joining("\n"));
        System.out.println(tables);
        Files.writeString(directory.resolve("scripts.txt"), tables);
        assertThat(comparisons).flatMap(Comparison::differences).isEmpty();
    }

    private static Cluster start(BrokerKind kind, int brokers) {
        Cluster cluster = Cluster.start("Scripts-" + kind, ScriptsIT::settings);
        try {
            for (int id = 1; id <= brokers; id++) {
                cluster.add(kind, id, ScriptsIT::settings);
            }
            return cluster;
        } catch (RuntimeException | Error e) {
            cluster.close();
            throw e;
        }
    }

    private static void settings(BrokerProcess broker) {
        broker.with("log.retention.minutes", "9000")
                .with("log.roll.ms", "600000000")
                .with("replica.fetch.max.bytes", "20000") // so that a throttle has something to delay
                .with("group.initial.rebalance.delay.ms", "0")
                .with("offsets.topic.num.partitions", "3")
                .with("transaction.state.log.num.partitions", "3")
                .with("transaction.state.log.replication.factor", "1")
                .with("transaction.state.log.min.isr", "1");
    }

    private static ToolRun run(String script, String version, Target target, List<String> replaced) throws IOException {
        Path directory = Files.createDirectories(
                target.broker().directory().resolve("tools-" + version).resolve(target.name()));
        try (InputStream steps =
                Objects.requireNonNull(ScriptsIT.class.getResourceAsStream("/tools/" + script + ".steps"))) {
            List<String> lines = new String(steps.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> replaced.isEmpty()
                            || line.startsWith("cat ")
                            || replaced.contains(Step.of(line).tool()))
                    .map(line -> line.replace("# differs with " + version + ":", "# differs:")
                            .replaceFirst(" # differs with .*", ""))
                    .map(ScriptsIT::withServer)
                    .map(line -> line.replace("SERVER", target.bootstrap())
                            .replace("DIR", relative(directory))
                            .replace("DATA", relative(target.broker().data()))
                            .replace("NAME", target.name()))
                    .toList();
            return ToolRun.start(version, directory, script, lines, replaced);
        }
    }

    /** A step splits at blanks, which the path of the checkout may have. */
    private static String relative(Path path) {
        return Path.of("").toAbsolutePath().relativize(path).toString();
    }

    private static String withServer(String step) {
        boolean isComplete = step.contains("SERVER") || !step.startsWith("kafka-") || step.startsWith("kafka-dump-log");
        return isComplete ? step : step.replaceFirst("(?= |$)", " --bootstrap-server SERVER");
    }
}
