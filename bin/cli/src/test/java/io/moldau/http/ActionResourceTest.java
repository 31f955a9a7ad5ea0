package io.moldau.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.moldau.admin.ClusterDescription.BrokerDescription;
import io.moldau.admin.ConfigResource;
import io.moldau.admin.GroupDescription.MemberDescription;
import io.moldau.admin.LogDirDescription;
import io.moldau.admin.TopicDescription;
import io.moldau.admin.TopicDescription.PartitionDescription;
import io.moldau.cli.FakeAdmin;
import io.moldau.cli.FakeConsole;
import io.moldau.cli.common.Console;
import io.moldau.cli.config.ConfigSet;
import io.moldau.cli.group.GroupReset;
import io.moldau.cli.job.JobCancel;
import io.moldau.cli.placement.BrokerDrain;
import io.moldau.cli.placement.PartitionElect;
import io.moldau.cli.records.Produce;
import io.moldau.cli.topic.TopicCreate;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.wire.Uuid;
import io.moldau.report.Json;
import io.moldau.report.Pause;
import io.moldau.report.records.RecordWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

@NullUnmarked
class ActionResourceTest {

    private static final Instant NOW = Instant.parse("2026-11-01T10:00:00Z");
    private static final long LARGE = 1_234_567_890_123_456_789L;
    private static final String HOSTILE = "-it's \"$(a)\" `b` \\ * ! \r\n\t\u001b[31m \u202e é 😀 %s\n";

    private final Cluster cluster = new Cluster();

    /** A cluster of three brokers, with the port and the commands on it. */
    private static final class Cluster implements RecordWriter {
        final FakeAdmin admin = new FakeAdmin();
        final List<String> written = new ArrayList<>();
        Pause pause = duration -> {};
        final ActionResource resource = resource(true);

        Cluster() {
            admin.brokers.add(new BrokerDescription(2, "here", 9093, null));
            admin.brokers.add(new BrokerDescription(3, "here", 9094, null));
            admin.topic("t", 2).topic("-dash", 1).override("t", "flush.ms", "5");
            admin.topics.put(
                    "t",
                    new TopicDescription(
                            "t",
                            new Uuid(0, 1),
                            false,
                            List.of(
                                    new PartitionDescription(0, 2, 7, List.of(1, 2), List.of(1, 2)),
                                    new PartitionDescription(1, 2, 7, List.of(2, 1), List.of(1, 2)))));
            long now = NOW.toEpochMilli();
            admin.logs.log("t", 0, LARGE, now - 7_200_000, now - 60_000, now).log("t", 1, 0, now);
            admin.groups.group(HOSTILE).offsets(HOSTILE).put(new TopicPartition("t", 0), LARGE + 3);
            admin.jobs.relations.put(
                    "jobs", List.of(Map.of("state", "running", "description", "t", "percent_done", 4)));
        }

        ActionResource resource(boolean isEnabled) {
            return new ActionResource(
                    isEnabled,
                    properties -> this,
                    new LastingActions(properties -> admin, duration -> pause.sleep(duration)),
                    InstantSource.fixed(NOW));
        }

        Map<?, ?> post(String path, Object arguments) throws IOException {
            String body = arguments instanceof String text ? text.replace('\'', '"') : Json.text(arguments);
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            resource.get(Query.parse("/api/v1/actions/" + path)
                            .with("POST", body)
                            .from(new FakeVisitor(admin)))
                    .body()
                    .writeTo(out);
            return (Map<?, ?>) Json.read(out.toString(StandardCharsets.UTF_8));
        }

        /** Lets a real shell split the command. */
        void runInShell(String command) throws Exception {
            Process shell = new ProcessBuilder("sh").start();
            try (OutputStream script = shell.getOutputStream()) {
                script.write(
                        ("moldau() { printf '%s\\0' \"$@\"; }\n" + command + "\n").getBytes(StandardCharsets.UTF_8));
            }
            String printed = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(shell.waitFor()).isZero();
            String[] words = printed.split("\0", -1);
            boolean isOneWord = words[0].equals("produce");
            FakeConsole console = new FakeConsole();
            int code = console.run(
                    c -> command(isOneWord ? words[0] : words[0] + " " + words[1], c),
                    Arrays.copyOfRange(words, isOneWord ? 1 : 2, words.length - 1));
            assertThat(code).as("%s: %s", command, console.err()).isZero();
        }

        private Callable<Integer> command(String name, Console console) {
            InstantSource later = InstantSource.fixed(NOW.plusSeconds(86_400));
            return switch (name) {
                case "topic create" -> new TopicCreate(console, any -> admin);
                case "config set" -> new ConfigSet(console, any -> admin);
                case "produce" -> new Produce(console, any -> admin, any -> this);
                case "group reset" -> new GroupReset(console, any -> admin, later);
                case "partition elect" -> new PartitionElect(console, any -> admin);
                case "broker drain" -> new BrokerDrain(console, any -> admin, later, pause);
                case "job cancel" -> new JobCancel(console, any -> admin);
                default -> throw new AssertionError(name);
            };
        }

        String state() {
            return List.of(
                            admin.topics,
                            admin.topics.keySet().stream()
                                    .map(topic -> admin.configs.of(ConfigResource.topic(topic)))
                                    .toList(),
                            Stream.of(1, 2, 3)
                                    .map(id -> admin.configs.of(ConfigResource.broker(id)))
                                    .toList(),
                            admin.groups.offsets(HOSTILE),
                            admin.partitions.calls,
                            admin.jobs.cancelled,
                            written)
                    .toString();
        }

        @Override
        public CompletableFuture<Stored> send(Outgoing record) {
            written.add(record.topic()
                    + record.partition()
                    + Arrays.toString(record.key())
                    + Arrays.toString(record.value())
                    + record.headers().stream()
                            .map(header -> header.key() + Arrays.toString(header.value()))
                            .toList());
            return CompletableFuture.completedFuture(new Stored(record.topic(), 0, LARGE));
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    }

    static Stream<Arguments> actions() {
        return Stream.of(
                arguments(
                        "create-topic",
                        "{'topic': '-new', 'partitions': 2, 'configs': {'retention.ms': '7d', 'cleanup.policy': 'compact,delete'}}"),
                arguments(
                        "configure-topic",
                        "{'topic': 't', 'set': {'retention.bytes': -1, 'preallocate': true}, 'delete': ['flush.ms']}"),
                arguments("configure-topic", "{'topic': '-dash', 'set': {'segment.bytes': '1GB'}}"),
                arguments(
                        "produce",
                        Map.of(
                                "topic",
                                "t",
                                "partition",
                                1,
                                "key",
                                HOSTILE,
                                "value",
                                HOSTILE,
                                "headers",
                                List.of(Map.of("key", HOSTILE, "value", "a=b,c"), Map.of("key", "", "value", "")))),
                arguments("produce", "{'topic': '-dash', 'key': '', 'value': null}"),
                arguments("produce", "{'topic': '-dash', 'key': '--help', 'value': '--'}"),
                arguments("produce", "{'topic': 't', 'key': '-v', 'value': '--config=x'}"),
                arguments("produce", "{'topic': 't', 'value': ''}"),
                arguments("reset-group", Map.of("group", HOSTILE, "to", "1h")),
                arguments("reset-group", Map.of("group", HOSTILE, "to", "2026-11-01T09:30", "topic", "t")),
                arguments(
                        "reset-group",
                        Map.of("group", HOSTILE, "to", LARGE + 1, "topic", "t", "partitions", List.of(0))),
                arguments("elect-leaders", "{}"),
                arguments("elect-leaders", "{'topic': 't'}"),
                arguments("drain-broker", "{'broker': 2, 'throttle': '1.5M'}"),
                arguments("cancel-job", "{'job': 'scan-2-7'}"));
    }

    @ParameterizedTest(name = "{index} {0}")
    @MethodSource("actions")
    void aPreviewChangesNothingAndItsCommandDoesWhatTheActionDoes(String action, Object arguments) throws Exception {
        String before = cluster.state();

        Map<?, ?> preview = cluster.post(action + "/preview", arguments);
        assertThat(cluster.state()).isEqualTo(before);
        assertThat((List<?>) preview.get("changes")).isNotEmpty();

        assertThat(cluster.post(action, arguments).get("command")).isEqualTo(preview.get("command"));
        awaitLastingActions();
        Cluster twin = new Cluster();
        twin.runInShell((String) preview.get("command"));
        assertThat(cluster.state()).isNotEqualTo(before).isEqualTo(twin.state());
        assertThat((String) preview.get("command")).doesNotContain("\r", "\u001b", "\u202e");
    }

    @Test
    void largeNumbersStayExactAndUnitsBecomeNumbers() throws IOException {
        assertThat(Json.text(cluster.post(
                                "configure-topic",
                                "{'topic': 't', 'set': {'retention.bytes': " + LARGE + ", 'flush.ms': '2s'}}")
                        .get("changes")))
                .isEqualTo(
                        "[{'key':'retention.bytes','from':null,'to':'1234567890123456789'},{'key':'flush.ms','from':'5','to':'2000'}]"
                                .replace('\'', '"'));
        assertThat(Json.text(cluster.post("reset-group", Map.of("group", HOSTILE, "to", LARGE + 2))))
                .contains("\"new_offset\":1234567890123456791");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            create-topic | {'topic': 'n', 'partition': 1} | no argument partition, only topic, partitions
            create-topic | {} | topic is missing
            create-topic | {'topic': 7} | topic must be text
            create-topic | {'topic': 'n', 'partitions': 1.5} | partitions must be a whole number
            create-topic | {'topic': 'n', 'partitions': 4294967297} | partitions must be a whole number
            create-topic | {'topic': 'n', 'replication_factor': 65537} | replication_factor must be a whole number
            create-topic | {'topic': 'n', 'configs': {'a': null}} | configs.a must be text
            create-topic | ['topic'] | must be a JSON object
            create-topic | {'topic' | is not JSON
            create-topic | {'topic': 'n'} {} | more follows
            create-topic | {'topic': 'n', 'topic': 'm'} | line 1, column 23: Duplicate field
            configure-topic | {'topic': 't'} | set or delete must name a key
            configure-topic | {'topic': 't', 'delete': 'flush.ms'} | delete must be an array
            configure-topic | {'topic': 't', 'set': {'retention.sm': '1'}} | did you mean retention.ms
            produce | {'topic': 't'} | value is missing
            produce | {'topic': 't', 'value': {'a': 1}} | value must be text
            produce | {'topic': 't', 'value': '\\ud800'} | value must not hold
            produce | {'topic': 't', 'value': '', 'partition': 2} | has no partition 2
            produce | {'topic': 't', 'value': '', 'headers': [{'name': 'a'}]} | no argument headers[0].name
            reset-group | {'group': 'g', 'to': 'soon'} | to is invalid
            reset-group | {'group': 'g', 'to': 'end', 'partitions': [0]} | partitions needs the argument topic
            reset-group | {'group': 'g', 'to': 'end', 'previewed': [{'topic': 't', 'partition': 0, 'offset': -1}]} | previewed[0].offset must be a whole number
            elect-leaders | {'previewed': []} | previewed must name a partition
            elect-leaders | {'unclean': 'false'} | unclean must be true or false
            elect-leaders | {'topic': ''} | topic must not be empty
            drain-broker | {'broker': 2, 'throttle': 0} | throttle must be bytes per second
            drain-broker | {'broker': 9} | there is no broker 9
            cancel-job | {'job': '7'} | job is invalid
            """)
    void aBadArgumentIsRefusedByName(String action, String arguments, String message) {
        String before = cluster.state();

        assertRefused(() -> cluster.post(action, arguments), 400, message);
        assertThat(cluster.state()).isEqualTo(before);
    }

    @Test
    void nanosecondsAreNotTakenForAnOffset() {
        assertRefused(
                () -> cluster.post("reset-group", Map.of("group", HOSTILE, "to", 1_793_527_200_000_000_000L)),
                400,
                "epoch-ms:1793527200000 ");
    }

    @Test
    void aGroupWithMembersIsNotReset() {
        cluster.admin.groups.group("busy", new MemberDescription("m", null, "app", "here", List.of()));

        assertRefused(
                () -> cluster.post("reset-group", "{'group': 'busy', 'to': 'end', 'topic': 't'}"),
                400,
                "stop its consumers first");
        assertThat(cluster.admin.groups.offsets("busy")).isEmpty();
    }

    @Test
    void refusesWhatIsOffUnknownOrThereAlready() {
        Query preview = Query.parse("/api/v1/actions/elect-leaders/preview")
                .with("POST", "{}")
                .from(new FakeVisitor(cluster.admin));

        assertRefused(() -> cluster.resource(false).get(preview), 403, "moldau.http.actions.enable");
        assertRefused(() -> cluster.resource.get(preview.with("GET", "{}")), 404, "POST to");
        assertRefused(() -> cluster.post("elect-leaders", "{'topic': 'denied'}"), 403, "not authorised");
        assertRefused(() -> cluster.post("delete-topic", "{}"), 404, "no action delete-topic");
        assertRefused(() -> cluster.post("create-topic/preview", "{'topic': 't'}"), 409, "exists");
    }

    @Test
    void aDrainIsAnsweredAtOnceAndLosesItsThrottleAtItsEnd() throws Exception {
        CompletableFuture<String> answered = new CompletableFuture<>();
        CompletableFuture<String> waiting = new CompletableFuture<>();
        cluster.pause = duration -> {
            waiting.complete(cluster.state());
            answered.join();
        };

        answered.complete((String)
                cluster.post("drain-broker", "{'broker': 2, 'throttle': 4711}").get("summary"));
        awaitLastingActions();

        assertThat(answered.join()).startsWith("The drain of broker 2 has begun: 2 partitions");
        assertThat(waiting.getNow("")).contains("throttled.rate=4711");
        assertThat(cluster.state()).doesNotContain("throttled");
        assertThat(cluster.admin.closed).isTrue();
    }

    @Test
    void aDrainThatLosesItsBrokerIsCompletedByRepeatingIt() throws Exception {
        cluster.admin.partitions.asksPerMove = 3;
        cluster.pause = duration -> cluster.resource.close();
        cluster.post("drain-broker", "{'broker': 2, 'throttle': 4711}");
        awaitLastingActions();
        while (!cluster.admin.partitions.reassignments().join().isEmpty()) {
            assertThat(cluster.state()).contains("throttled.rate=4711");
        }

        assertThat(cluster.post("drain-broker/preview", "{'broker': 2}")
                        .get("notes")
                        .toString())
                .contains("has left its throttle");
        assertThat(cluster.post("drain-broker", "{'broker': 2}").get("summary")).isEqualTo("Broker 2 has no replicas.");
        assertThat(cluster.state()).doesNotContain("throttled");
    }

    @Test
    void aBrokerWithHiddenReplicasIsNotCalledEmpty() {
        cluster.admin.logs.directories.add(new LogDirDescription(
                3,
                "d",
                true,
                -1,
                -1,
                Map.of(new TopicPartition("denied", 0), new LogDirDescription.ReplicaLog(1, 0, false))));

        assertThatThrownBy(() -> cluster.post("drain-broker", "{'broker': 3}"))
                .hasMessageContaining("topics that you may not describe");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            retention.ms=-1 | 'set': {'retention.ms': 7} | is 7 milliseconds
            retention.ms=-1 | 'set': {'retention.ms': '3d'} | older than 3d.
            retention.ms=86400000 | 'set': {'retention.ms': '90m'} | older than 1h30m.
            retention.ms=-1 | 'delete': ['retention.ms'] | older than the brokers' default
            retention.bytes=-1 | 'set': {'retention.bytes': '1K'} | larger than 1024 bytes
            cleanup.policy=compact | 'set': {'cleanup.policy': 'delete'} | older than 7d. The last record of a key
            cleanup.policy=compact | 'set': {'cleanup.policy': 'compact,delete'} | The last record of a key
            cleanup.policy=compact | 'delete': ['cleanup.policy'] | The last record of a key
            cleanup.policy=delete | 'set': {'cleanup.policy': 'compact'} | all but the last record of each key
            remote.storage.enable=true | 'set': {'remote.storage.enable': false, 'remote.log.delete.on.disable': true} | only the bucket has
            flush.ms=1 | 'set': {'unclean.leader.election.enable': true} | loses the records
            retention.ms=86400000 | 'set': {'retention.ms': '2d'} | []
            retention.ms=86400000 | 'set': {'retention.ms': -1} | []
            cleanup.policy=compact | 'set': {'retention.ms': '1h'} | []
            remote.storage.enable=true | 'set': {'remote.storage.enable': false} | []
            flush.ms=1 | 'delete': ['retention.ms'] | []
            """)
    void aPreviewWarnsOfSettingsThatDeleteRecords(String present, String change, String note) throws IOException {
        String[] setting = present.split("=", 2);
        cluster.admin.override("t", setting[0], setting[1]);

        assertThat(cluster.post("configure-topic/preview", "{'topic': 't', " + change + "}")
                        .get("notes"))
                .asString()
                .contains(note);
    }

    @Test
    void aConfirmedResetCommitsTheOffsetsOfItsPreview() throws IOException {
        // Since that preview a record has arrived, and the topic has grown.
        var previewed = Map.of("topic", "t", "partition", 0, "offset", Long.toString(LARGE + 2));

        cluster.post(
                "reset-group", Map.of("group", HOSTILE, "to", "end", "topic", "t", "previewed", List.of(previewed)));

        assertThat(cluster.admin.groups.offsets(HOSTILE)).isEqualTo(Map.of(new TopicPartition("t", 0), LARGE + 2));
    }

    @Test
    void aConfirmedElectionLeavesOtherPartitionsAlone() throws IOException {
        Map<?, ?> done = cluster.post("elect-leaders", "{'previewed': [{'topic': 't', 'partition': 1}]}");

        assertThat(Json.text(done.get("changes"))).doesNotContain("\"partition\":0");
        assertThat(done.get("command")).asString().contains("t:1");
    }

    private static void awaitLastingActions() throws InterruptedException {
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            if (thread.getName().equals("http-action")) {
                thread.join();
            }
        }
    }

    private static void assertRefused(ThrowingCallable request, int status, String message) {
        assertThatThrownBy(request)
                .hasMessageContaining(message)
                .isInstanceOfSatisfying(
                        HttpException.class, e -> assertThat(e.status().code()).isEqualTo(status));
    }
}
