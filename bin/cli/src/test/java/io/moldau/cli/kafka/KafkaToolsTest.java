package io.moldau.cli.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.admin.ClusterDescription.BrokerDescription;
import io.moldau.admin.LogAdmin.ReplicaBatches;
import io.moldau.admin.LogAdmin.StoredBatch;
import io.moldau.admin.TopicDescription;
import io.moldau.admin.TopicDescription.PartitionDescription;
import io.moldau.cli.FakeConsole;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.wire.Uuid;
import io.moldau.report.FakeAdmin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What has no counterpart in Kafka's output, which ScriptsIT compares: refusals, and the properties of clients. */
class KafkaToolsTest {

    private interface Tool extends BiFunction<Console, AdminFactory, Callable<Integer>> {}

    private final FakeConsole console = new FakeConsole();
    private final Map<String, String> properties = new HashMap<>();
    private final FakeAdmin admin = new FakeAdmin();

    @Test
    void unsupportedOptionsAreRefused() {
        refuses(KafkaConfigs::new, "unknown option: '--force'", "--describe", "--topic", "orders", "--force");
        refuses(
                KafkaTopics::new,
                "takes the place of",
                "--create",
                "--topic",
                "t",
                "--partitions",
                "1",
                "--replica-assignment",
                "1");
    }

    @Test
    void contradictionsAreRefused() {
        refuses(
                KafkaConsumerGroups::new,
                "either --group or --all-groups",
                "--describe",
                "--group",
                "g",
                "--all-groups");
        refuses(
                KafkaConsumerGroups::new,
                "either --execute or --dry-run",
                "--reset-offsets",
                "--group",
                "g",
                "--topic",
                "t",
                "--to-latest",
                "--execute",
                "--dry-run");
        refuses(KafkaTopics::new, "--describe", "--list", "--describe");
        refuses(KafkaConfigs::new, "--alter needs", "--alter", "--topic", "orders");
    }

    @Test
    void theThrottleOfAnOperatorStaysAndIsSaidToStay(@TempDir Path directory) throws IOException {
        admin.topic("orders", 1).override("orders", "leader.replication.throttled.replicas", "*");
        Path file = Files.writeString(
                directory.resolve("moves.json"),
                "{\"version\":1,\"partitions\":[{\"topic\":\"orders\",\"partition\":0,\"replicas\":[1]}]}");

        run(KafkaReassignPartitions::new, "--verify", "--reassignment-json-file", file.toString());

        assertThat(console.out())
                .contains("orders-0 is completed.", "Keeping the broker-level throttles")
                .doesNotContain("Clearing");
    }

    @Test
    void aProposalUsesTheNamedBrokersOnly(@TempDir Path directory) throws IOException {
        admin.topic("orders", 2);
        admin.brokers.add(new BrokerDescription(2, "there", 9092, null));
        Path file = Files.writeString(directory.resolve("topics.json"), "{\"topics\":[{\"topic\":\"orders\"}]}");
        List<String> generate = List.of("--generate", "--topics-to-move-json-file", file.toString(), "--broker-list");

        assertThat(run(KafkaReassignPartitions::new, with(generate, "2"))).isZero();
        assertThat(console.out().lines().skip(1))
                .satisfiesExactly(
                        present ->
                                assertThat(present).contains("\"replicas\":[1]").doesNotContain("[2]"),
                        blank -> assertThat(blank).isEmpty(),
                        title -> assertThat(title).startsWith("Proposed"),
                        proposed -> assertThat(proposed)
                                .contains("\"replicas\":[2]")
                                .doesNotContain("[1]"));
        refuses(KafkaReassignPartitions::new, "larger than available brokers: 0", with(generate, "7"));
        refuses(KafkaReassignPartitions::new, "--topics-to-move-json-file", "--generate", "--broker-list", "1");
    }

    private static String[] with(List<String> arguments, String last) {
        return Stream.concat(arguments.stream(), Stream.of(last)).toArray(String[]::new);
    }

    @Test
    void aGroupIsResetToTheOffsetsInAFile(@TempDir Path directory) throws IOException {
        admin.topic("orders", 2).groups.group("app").group("other");
        admin.logs.log("orders", 0, 0, 1, 2, 3).log("orders", 1, 0, 1, 2, 3);
        Path file = Files.writeString(directory.resolve("offsets.csv"), "app,orders,0,2\napp,orders,1,9\n");
        String[] reset = {"--reset-offsets", "--group", "app", "--from-file", file.toString(), "--execute"};

        assertThat(run(KafkaConsumerGroups::new, reset)).isZero();
        assertThat(admin.groups.offsets("app"))
                .isEqualTo(Map.of(new TopicPartition("orders", 0), 2L, new TopicPartition("orders", 1), 3L));

        reset[2] = "other";
        assertThat(run(KafkaConsumerGroups::new, reset)).isOne();
        assertThat(console.out()).contains("No reset plan for group other found");
        Files.writeString(file, "orders,zero,2\n");
        refuses(KafkaConsumerGroups::new, "line 1: the partition 'zero' must be", reset);
        Files.writeString(file, "orders,2\n");
        refuses(KafkaConsumerGroups::new, "line 1 does not have the form topic,partition,offset", reset);
    }

    @Test
    void nothingIsCalledCompletedBeforeTheFileIsRead(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("delete.json"), "{\"partitions\":[{\"topic\":\"orders\"}]}");

        refuses(KafkaDeleteRecords::new, "line 1: \"partition\" is missing", "--offset-json-file", file.toString());
        assertThat(console.out()).isEmpty();
    }

    /** Kafka's tool quotes names of more than 24 characters, and those with a character that CSV may need. */
    @Test
    void aFileWithOffsetsIsCsv(@TempDir Path directory) throws IOException {
        String topic = "orders-of-all-countries-but-one";
        String group = "the \"big\", slow app";
        admin.topic(topic, 1).logs.log(topic, 0, 0, 1, 2, 3);
        admin.groups.group(group).group("app");
        String quoted = "\"the \"\"big\"\", slow app\",\"" + topic + "\",0,2\n";
        Path file = Files.writeString(directory.resolve("offsets.csv"), quoted + "app," + topic + ",0,1\n");

        assertThat(run(
                        KafkaConsumerGroups::new,
                        "--reset-offsets",
                        "--group",
                        group,
                        "--group",
                        "app",
                        "--from-file",
                        file.toString(),
                        "--execute",
                        "--export"))
                .isZero();

        assertThat(admin.groups.offsets(group)).containsValue(2L);
        assertThat(admin.groups.offsets("app")).containsValue(1L);
        assertThat(console.out()).isEqualTo(quoted + "app,\"" + topic + "\",0,1\n\n");
    }

    @Test
    void aGroupThatCannotBeResetStopsNoOther() {
        admin.topic("orders", 1).logs.log("orders", 0, 0, 1, 2, 3);
        admin.groups.group("idle").group("app").offsets("app").put(new TopicPartition("orders", 0), 0L);

        assertThat(run(
                        KafkaConsumerGroups::new,
                        "--reset-offsets",
                        "--all-groups",
                        "--all-topics",
                        "--to-latest",
                        "--execute"))
                .isOne();
        assertThat(run(
                        KafkaConsumerGroups::new,
                        "--reset-offsets",
                        "--group",
                        "idle",
                        "--group",
                        "app",
                        "--all-topics",
                        "--to-offset",
                        "1",
                        "--execute"))
                .isOne();

        assertThat(admin.groups.offsets("app")).containsValue(1L);
        assertThat(console.out())
                .contains("Error: group idle has no committed offsets")
                .containsPattern("app +orders +0 +3")
                .containsPattern("app +orders +0 +1");
    }

    @Test
    void groupsAreListedWithTheirTypes() {
        admin.groups.group("app");

        assertThat(run(KafkaConsumerGroups::new, "--list", "--type", "--state")).isZero();
        assertThat(run(KafkaConsumerGroups::new, "--list", "--type", "consumer"))
                .isZero();

        assertThat(console.out().lines())
                .satisfiesExactly(
                        titles -> assertThat(titles).matches("GROUP +TYPE +STATE *"),
                        group -> assertThat(group).matches("app +Classic +Empty *"),
                        titles -> assertThat(titles).matches("GROUP +TYPE *"));
        refuses(KafkaConsumerGroups::new, "--type clasic is not", "--list", "--type", "clasic");
    }

    @Test
    void transactionsAreLookedForWhereTheyCanBe() {
        Tool tool = (c, admins) -> new KafkaTransactions(c, admins, InstantSource.system());
        admin.topic("orders", 1);

        refuses(tool, "there is no topic ordres; did you mean orders?", "find-hanging", "--topic", "ordres");
        refuses(tool, "orders has no partition 7", "find-hanging", "--topic", "orders", "--partition", "7");
        assertThat(run(tool, "find-hanging", "--topic", "orders", "--partition", "0"))
                .isZero();
    }

    /** Options with the same meaning, or none, are still options of their own. */
    @Test
    void optionsMayBeUsedTogether() {
        refuses(
                (c, admins) -> new KafkaTransactions(c, admins, InstantSource.system()),
                "producer 7 has no open transaction in orders-0",
                "abort",
                "--topic",
                "orders",
                "--partition",
                "0",
                "--producer-id",
                "7",
                "--producer-epoch",
                "0",
                "--coordinator-epoch",
                "3");
        refuses(
                (c, admins) -> new KafkaConsumerPerfTest(c),
                "--date-format { is not valid",
                "--topic",
                "orders",
                "--messages",
                "1",
                "--threads",
                "1",
                "--num-fetch-threads",
                "1",
                "--broker-list",
                "there:9092",
                "--date-format",
                "{");
    }

    @Test
    void replicasThatDifferAreFound() {
        admin.topics.put(
                "orders",
                new TopicDescription(
                        "orders",
                        new Uuid(0, 1),
                        false,
                        List.of(new PartitionDescription(0, 1, 7, List.of(1, 2), List.of(1, 2)))));
        admin.logs.log("orders", 0, 0, 1, 2, 3);
        TopicPartition partition = new TopicPartition("orders", 0);
        admin.logs.batches.put(1, Map.of(partition, new ReplicaBatches(3, List.of(batch(0, 7), batch(2, 8)))));
        admin.logs.batches.put(2, Map.of(partition, new ReplicaBatches(3, List.of(batch(0, 9), batch(1, 8)))));

        assertThat(console.run(
                        c -> new KafkaReplicaVerification(c, with -> admin),
                        "--broker-list",
                        "here:9092",
                        "--topic-white-list",
                        "orders"))
                .isOne();

        assertThat(console.out())
                .contains("partition orders-0 has unmatched checksum at offset 0; replica 1's checksum 7")
                .contains("replica 1's offset 2 doesn't match replica 2's offset 1");
    }

    private static StoredBatch batch(long lastOffset, long checksum) {
        return new StoredBatch(lastOffset, checksum);
    }

    @Test
    void aTerminalSeesNoControlCharactersOfGroups() {
        admin.groups.group("\u001b[2J");

        run(KafkaConsumerGroups::new, "--list");
        run(KafkaConsumerGroups::new, "--list", "--state");
        run(KafkaConsumerGroups::new, "--describe", "--all-groups");
        run(KafkaConsumerGroups::new, "--delete", "--all-groups");

        assertThat(console.out())
                .contains("\\x1b[2J\n", "\\x1b[2J  ", "('\\x1b[2J')")
                .doesNotContain("\u001b");
        assertThat(console.err()).contains("'\\x1b[2J' has no active members").doesNotContain("\u001b");
    }

    private void refuses(Tool tool, String reason, String... arguments) {
        assertThat(run(tool, arguments)).isNotZero();
        assertThat(console.err()).contains(reason);
    }

    private int run(Tool tool, String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--bootstrap-server", "here:9092"));
        return console.run(
                c -> tool.apply(c, with -> {
                    properties.putAll(with);
                    return admin;
                }),
                all.toArray(String[]::new));
    }

    @Test
    void theClientHasTheFilesProperties(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("client.properties"), "request.timeout.ms=800\nclient.id=me\n");

        assertThat(run(KafkaTopics::new, "--list", "--command-config", file.toString()))
                .isZero();

        assertThat(properties)
                .containsEntry("request.timeout.ms", "800")
                .containsEntry("client.id", "me")
                .containsEntry("bootstrap.servers", "here:9092");
    }
}
