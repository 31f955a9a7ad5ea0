package io.moldau.cli;

import static io.moldau.http.ActionScene.HOSTILE;
import static io.moldau.http.ActionScene.LARGE;
import static io.moldau.http.ActionScene.NOW;
import static io.moldau.http.ActionScene.awaitLastingActions;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.moldau.admin.LogDirDescription;
import io.moldau.cli.common.Console;
import io.moldau.cli.config.ConfigSet;
import io.moldau.cli.group.GroupReset;
import io.moldau.cli.job.JobCancel;
import io.moldau.cli.placement.BrokerDrain;
import io.moldau.cli.placement.PartitionElect;
import io.moldau.cli.records.Produce;
import io.moldau.cli.topic.TopicCreate;
import io.moldau.cli.topic.TopicDescribe;
import io.moldau.cli.topic.TopicList;
import io.moldau.http.ActionScene;
import io.moldau.http.ApiScene;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.report.FakeAdmin;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The commands and the HTTP port say and do the same. */
@NullUnmarked
class SameAsHttpTest {

    private final ApiScene api = new ApiScene();
    private final FakeAdmin admin = api.admin;

    @Test
    void thePortReturnsWhatTheCommandLinePrintsAsJson() {
        FakeConsole console = new FakeConsole();
        console.run(c -> new TopicDescribe(c, bootstrap -> admin), "orders", "--format", "json");

        assertThat(api.get("/topics/orders")).isEqualTo(console.out()).contains("\"topic\":\"orders\"");
    }

    @Test
    void theDetailsOfTopicsAreThoseOfTheCommand() {
        admin.override("orders", "retention.ms", "7200000");
        admin.override("orders", "retention.bytes", "-1");
        admin.override("orders", "cleanup.policy", "delete");
        TopicPartition first = new TopicPartition("orders", 0);
        for (int broker = 1; broker <= 2; broker++) {
            var log = new LogDirDescription.ReplicaLog(1024L * broker, 0, false);
            admin.logs.directories.add(new LogDirDescription(broker, "/d", true, -1, -1, Map.of(first, log)));
        }
        admin.groups.group("idle").group("billing").offsets("billing").put(first, 0L);
        FakeConsole json = new FakeConsole();
        json.run(c -> new TopicList(c, bootstrap -> admin), "--details", "--format", "json");
        FakeConsole text = new FakeConsole();
        text.run(c -> new TopicList(c, bootstrap -> admin), "--details");

        assertThat(api.get("/topics?details=true"))
                .isEqualTo(json.out())
                .contains("\"bytes\":2048,\"disk_bytes\":3072,\"cleanup_policy\":\"delete\",\"retention_ms\":7200000,"
                        + "\"retention_bytes\":-1,\"groups\":[\"billing\"]");
        assertThat(text.out()).containsPattern("orders +2 +1 +2 KiB +3 KiB +delete +2 h +unlimited +billing");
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
        ActionScene cluster = new ActionScene();
        String before = cluster.state();

        Map<?, ?> preview = cluster.post(action + "/preview", arguments);
        assertThat(cluster.state()).isEqualTo(before);
        assertThat((List<?>) preview.get("changes")).isNotEmpty();

        assertThat(cluster.post(action, arguments).get("command")).isEqualTo(preview.get("command"));
        awaitLastingActions();
        ActionScene twin = new ActionScene();
        runInShell(twin, (String) preview.get("command"));
        assertThat(cluster.state()).isNotEqualTo(before).isEqualTo(twin.state());
        assertThat((String) preview.get("command")).doesNotContain("\r", "\u001b", "\u202e");
    }

    /** Lets a real shell split the command. */
    private static void runInShell(ActionScene cluster, String command) throws Exception {
        Process shell = new ProcessBuilder("sh").start();
        try (OutputStream script = shell.getOutputStream()) {
            script.write(("moldau() { printf '%s\\0' \"$@\"; }\n" + command + "\n").getBytes(StandardCharsets.UTF_8));
        }
        String printed = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(shell.waitFor()).isZero();
        String[] words = printed.split("\0", -1);
        boolean isOneWord = words[0].equals("produce");
        FakeConsole console = new FakeConsole();
        int code = console.run(
                c -> command(cluster, isOneWord ? words[0] : words[0] + " " + words[1], c),
                Arrays.copyOfRange(words, isOneWord ? 1 : 2, words.length - 1));
        assertThat(code).as("%s: %s", command, console.err()).isZero();
    }

    private static Callable<Integer> command(ActionScene cluster, String name, Console console) {
        FakeAdmin admin = cluster.admin;
        InstantSource later = InstantSource.fixed(NOW.plusSeconds(86_400));
        return switch (name) {
            case "topic create" -> new TopicCreate(console, any -> admin);
            case "config set" -> new ConfigSet(console, any -> admin);
            case "produce" -> new Produce(console, any -> admin, any -> cluster);
            case "group reset" -> new GroupReset(console, any -> admin, later);
            case "partition elect" -> new PartitionElect(console, any -> admin);
            case "broker drain" -> new BrokerDrain(console, any -> admin, later, duration -> {});
            case "job cancel" -> new JobCancel(console, any -> admin);
            default -> throw new AssertionError(name);
        };
    }
}
