package io.moldau.http;

import static io.moldau.http.ActionScene.HOSTILE;
import static io.moldau.http.ActionScene.LARGE;
import static io.moldau.http.ActionScene.awaitLastingActions;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.moldau.admin.GroupDescription.MemberDescription;
import io.moldau.admin.LogDirDescription;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.report.Json;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NullUnmarked
class ActionResourceTest {

    private final ActionScene cluster = new ActionScene();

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

    private static void assertRefused(ThrowingCallable request, int status, String message) {
        assertThatThrownBy(request)
                .hasMessageContaining(message)
                .isInstanceOfSatisfying(
                        HttpException.class, e -> assertThat(e.status().code()).isEqualTo(status));
    }
}
