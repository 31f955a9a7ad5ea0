package io.moldau.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.cli.FakeConsole;
import io.moldau.cli.kafka.KafkaConsoleShareConsumer;
import io.moldau.consumer.AcknowledgeType;
import io.moldau.report.FakeAdmin;
import io.moldau.report.records.FakeTopic;
import io.moldau.report.records.Header;
import io.moldau.report.records.RecordReader.Incoming;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ConsumeTest {

    private final FakeConsole console = new FakeConsole();
    private final FakeTopic topic = new FakeTopic(2);
    private final Map<String, String> adminProperties = new HashMap<>();
    private final FakeGroup group = new FakeGroup();
    private final FakeGroup shareGroup = new FakeGroup();

    ConsumeTest() {
        for (int i = 0; i < 5; i++) {
            topic.add(0, 1000 + i, "a" + i);
        }
        topic.add(1, 2000, "b0");
    }

    @Test
    void printsValuesFromTheBeginningToTheEnd() {
        assertThat(run("t", "--from", "beginning", "--exit")).isZero();

        assertThat(console.out().lines()).containsExactlyInAnyOrder("a0", "a1", "a2", "a3", "a4", "b0");
        assertThat(topic.closed).isTrue();
    }

    @Test
    void takesTheWordsOfAResetAndGuessesNoNumber() {
        assertThat(run("t", "--from", "Earliest", "--partition", "1", "--exit")).isZero();
        assertThat(run("t", "--from", "epoch-ms:1004", "--partition", "0", "--exit"))
                .isZero();
        assertThat(run("t", "--from", "1h30m", "--exit")).isZero();
        assertThat(run("t", "--from", "20261225", "--exit")).isOne();

        assertThat(console.out().lines()).containsExactly("b0", "a4");
        assertThat(console.err()).contains("write 2026-12-25 or offset:20261225");
    }

    @Test
    void theAdminClientConnectsWithTheSameProperties() {
        run("t", "--exit", "-X", "security.protocol=SSL");

        assertThat(adminProperties).containsEntry("security.protocol", "SSL");
    }

    @Test
    void aTerminalDoesNotObeyWhatARecordSays() {
        topic.add(1, 2001, "\u001b]0;title\u0007\u009b2J\ttab\nline");

        run("t", "--tail", "1", "--partition", "1", "--exit");
        assertThat(console.out()).isEqualTo("\u001b]0;title\u0007\u009b2J\ttab\nline\n");

        console.interactive();
        run("t", "--tail", "1", "--partition", "1", "--exit");
        assertThat(console.out()).endsWith("\n\\x1b]0;title\\x07\\u009b2J\ttab\nline\n");
    }

    @Test
    void theTailIsTheLastOfEachPartition() {
        run("t", "--tail", "2", "--exit");

        assertThat(console.out().lines()).containsExactlyInAnyOrder("a3", "a4", "b0");
    }

    @Test
    void stopsAfterTheMaximum() {
        run("t", "--from", "1", "--max", "3", "--partition", "0");

        assertThat(console.out().lines()).containsExactly("a1", "a2", "a3");
    }

    @Test
    void anOffsetBeyondTheEndMeansTheEnd() {
        run("t", "--from", "99", "--exit");

        assertThat(console.out()).isEmpty();
    }

    @Test
    void beginsAtATime() {
        run("t", "--from", "1970-01-01T00:00:01.003Z", "--exit", "--partition", "0");

        assertThat(console.out().lines()).containsExactly("a3", "a4");
    }

    @Test
    void verboseShowsPartitionOffsetAndTime() {
        run("t", "--tail", "1", "--exit", "--partition", "1", "-v");

        assertThat(console.out()).isEqualTo("t-1@0\t1970-01-01T00:00:02Z\t\tnull\tb0\n");
    }

    @Test
    void jsonIsOneObjectPerLine() {
        topic.add(
                1,
                new Incoming(
                        "t", 1, 1, 7, "k".getBytes(UTF_8), new byte[] {(byte) 0xff}, List.of(new Header("h", null))));

        run("t", "--from", "beginning", "--exit", "--partition", "1", "--format", "json");

        assertThat(console.out().lines())
                .containsExactly(
                        "{\"topic\":\"t\",\"partition\":1,\"offset\":0,\"timestamp\":2000,\"key\":null,\"value\":\"b0\","
                                + "\"headers\":{}}",
                        "{\"topic\":\"t\",\"partition\":1,\"offset\":1,\"timestamp\":7,\"key\":\"k\","
                                + "\"value_base64\":\"/w==\",\"headers\":{\"h\":null}}");
    }

    @Test
    void jsonListsHeadersWithTheSameKey() {
        List<Header> headers = List.of(
                new Header("a", "1".getBytes(UTF_8)),
                new Header("b", "2".getBytes(UTF_8)),
                new Header("a", null),
                new Header("a", new byte[] {(byte) 0xff}),
                new Header("a", "3".getBytes(UTF_8)));
        topic.add(1, new Incoming("t", 1, 1, 7, null, null, headers));

        run("t", "--from", "1", "--exit", "--partition", "1", "--format", "json");

        assertThat(console.out()).contains("\"headers\":{\"a\":[\"1\",null,\"3\"],\"b\":\"2\",\"a_base64\":\"/w==\"}");
    }

    @Test
    void missingTopicsAndPartitionsAreFailures() {
        assertThat(run("tt", "--exit")).isEqualTo(1);
        assertThat(run("t", "--exit", "--partition", "2")).isEqualTo(1);
        assertThat(console.err())
                .contains("there is no topic tt; did you mean t?", "t has no partition 2, only 0 to 1");
    }

    @Test
    void anInvalidPositionIsMisuse() {
        assertThat(run("t", "--from", "yesterday")).isEqualTo(2);
        assertThat(console.err()).contains("'yesterday' is not beginning, end, end-5, an offset, a time");
    }

    @Test
    void twoPositionsAreAFailure() {
        assertThat(run("t", "--from", "1", "--tail", "1")).isEqualTo(1);
    }

    @Test
    void aMemberPrintsAndCommits() {
        List<Incoming> records = Objects.requireNonNull(topic.partitions.get(0));
        group.polls.add(records.subList(0, 2));
        group.polls.add(records.subList(2, 5));

        assertThat(run("t", "u", "--group", "g", "--from", "beginning", "--exit"))
                .isZero();

        assertThat(console.out().lines()).containsExactly("a0", "a1", "a2", "a3", "a4");
        assertThat(group.committed).isEqualTo(records);
        assertThat(group.subscription).isEqualTo("[t, u]");
        assertThat(group.closed).isTrue();
        assertThat(group.properties)
                .containsEntry("group.id", "g")
                .containsEntry("auto.offset.reset", "earliest")
                .containsEntry("enable.auto.commit", "false");
    }

    @Test
    void aMemberCommitsNoMoreThanItPrinted() {
        group.polls.add(Objects.requireNonNull(topic.partitions.get(0)));

        assertThat(run("t", "--group", "g", "--max", "3")).isZero();

        assertThat(console.out().lines()).containsExactly("a0", "a1", "a2");
        assertThat(group.committed).hasSize(3);
    }

    @Test
    void aMemberMaySubscribeToPatterns() {
        assertThat(run("a.*", "b-.*", "--regex", "--group", "g", "--exit")).isZero();
        assertThat(group.subscription).isEqualTo("~a.*|b-.*");
        assertThat(run("a(", "--regex", "--group", "g")).isEqualTo(1);
        assertThat(console.err()).contains("invalid pattern");
    }

    @Test
    void optionsThatAGroupExcludesAreFailures() {
        assertThat(run("t", "u")).isEqualTo(1);
        assertThat(run("t", "--regex")).isEqualTo(1);
        assertThat(run("t", "--group", "g", "--tail", "3")).isEqualTo(1);
        assertThat(run("t", "--group", "g", "--partition", "0")).isEqualTo(1);
        assertThat(run("t", "--group", "g", "--from", "7")).isEqualTo(1);
        assertThat(run("tt", "--group", "g")).isEqualTo(1);
        assertThat(console.err())
                .contains(
                        "several topics need --group",
                        "there is no topic tt",
                        "moldau group reset sets other " + "offsets");
    }

    @Test
    void aShareMemberAcceptsOnlyWhatItPrints() {
        List<Incoming> records = LongStream.range(0, 3)
                .mapToObj(offset -> new Incoming("t", 0, offset, 7, null, ("v" + offset).getBytes(UTF_8), List.of()))
                .toList();
        shareGroup.polls.add(records);

        assertThat(run("t", "u", "--share", "--group", "g", "--max", "2")).isZero();

        assertThat(console.out().lines()).containsExactly("v0", "v1");
        assertThat(shareGroup.committed).isEqualTo(records.subList(0, 2));
        assertThat(shareGroup.closed).isTrue();
        assertThat(shareGroup.properties)
                .containsEntry("share.acknowledgement.mode", "explicit")
                .containsEntry("share.acquire.mode", "record_limit")
                .containsEntry("max.poll.records", "2");
    }

    @Test
    void aShareMemberRefusesFlagsThatNeedAPosition() {
        assertThat(run("t", "--share")).isOne();
        assertThat(console.err()).contains("--share needs --group");
        for (String flag : List.of("--from=beginning", "--tail=1", "--partition=0", "--regex", "--exit")) {
            assertThat(run("t", "--share", "--group", "g", flag)).as(flag).isOne();
        }
        assertThat(console.err().lines().filter(line -> line.contains("not work with --share")))
                .hasSize(5);
    }

    @Test
    void kafkasShareConsumerGivesItsAnswerToWhatItPrints() {
        var first = new Incoming("t", 0, 0, 7, null, "v".getBytes(UTF_8), List.of());
        shareGroup.polls.add(List.of(first, new Incoming("t", 0, 1, 7, null, null, List.of())));
        List<AcknowledgeType> answers = new ArrayList<>();

        int code = console.run(
                c -> new KafkaConsoleShareConsumer(c, (all, answer) -> {
                    answers.add(answer);
                    return shareGroup.open(all);
                }),
                "--bootstrap-server b:1 --topic t --release --max-messages 1 --property print.offset=true"
                        .split(" ", -1));

        assertThat(code).isZero();
        assertThat(console.out().lines()).containsExactly("Offset:0\tv");
        assertThat(answers).containsExactly(AcknowledgeType.RELEASE);
        assertThat(shareGroup.committed).containsExactly(first);
        assertThat(shareGroup.properties).containsEntry("group.id", "console-share-consumer");
    }

    private int run(String... arguments) {
        return console.run(
                c -> new Consume(
                        c,
                        settings -> {
                            adminProperties.putAll(settings);
                            return new FakeAdmin().topic("t", 2).topic("u", 1);
                        },
                        properties -> topic,
                        group::open,
                        shareGroup::open),
                arguments);
    }
}
