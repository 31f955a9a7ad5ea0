package io.moldau.cli.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.cli.FakeConsole;
import io.moldau.report.FakeAdmin;
import io.moldau.report.records.FakeTopic;
import io.moldau.report.records.RecordReader.Incoming;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ProduceTest {

    private final FakeConsole console = new FakeConsole();
    private final FakeTopic topic = new FakeTopic(2);
    private final Map<String, String> adminProperties = new HashMap<>();

    @Test
    void eachLineIsARecordAndItsOffsetIsPrinted() {
        assertThat(run("a\nb\n", "t")).isZero();

        assertThat(output()).isEqualTo("t: stored 2 records in 1 partition (? ms)\n");
        assertThat(written(0)).extracting(r -> text(r.value())).containsExactly("a", "b");
        assertThat(topic.closed).isTrue();
    }

    @Test
    void theAdminClientConnectsWithTheSameProperties() {
        run("", "t", "-X", "security.protocol=SSL");

        assertThat(adminProperties).containsEntry("security.protocol", "SSL");
    }

    @Test
    void aSeparatorDividesKeyAndValue() {
        run("k:v:w\n:\nx:-\n", "t", "-k", ":", "--null", "-", "-H", "h=1", "--partition", "1", "--quiet");

        assertThat(written(1)).extracting(r -> text(r.key())).containsExactly("k", "", "x");
        assertThat(written(1)).extracting(r -> text(r.value())).containsExactly("v:w", "", null);
        assertThat(written(1).get(0).headers()).singleElement().satisfies(h -> {
            assertThat(h.key()).isEqualTo("h");
            assertThat(text(h.value())).isEqualTo("1");
        });
        assertThat(console.out()).isEmpty();
    }

    @Test
    void aLineMayBeginWithHeaders() {
        run("a:1,b:\tk\tv\n\tk\tw\n", "t", "--line-headers", "-k", "\t", "--partition", "0");

        assertThat(written(0)).extracting(r -> text(r.value())).containsExactly("v", "w");
        assertThat(written(0).get(0).headers())
                .extracting(h -> h.key() + ":" + text(h.value()))
                .containsExactly("a:1", "b:");
        assertThat(written(0).get(1).headers()).isEmpty();
        assertThat(run("a\tv\n", "t", "--line-headers")).isEqualTo(1);
        assertThat(console.err()).contains("'a' is no header");
    }

    @Test
    void headersMayShareAName() {
        run("a\n", "t", "-H", "h=1", "-H", "h=2=3", "-H", "i=");

        assertThat(written(0).get(0).headers())
                .extracting(h -> h.key() + ":" + text(h.value()))
                .containsExactly("h:1", "h:2=3", "i:");
        assertThat(run("a\n", "t", "-H", "h")).isEqualTo(2);
        assertThat(console.err()).contains("'h' is not <name=value>");
    }

    @Test
    void aLineWithoutItsSeparatorIsAFailure() {
        assertThat(run("a:1\n\nb:2\nk\nc:3\n", "t", "-k", ":", "--partition", "0"))
                .isEqualTo(1);

        assertThat(written(0)).extracting(r -> text(r.key())).containsExactly("a", "b");
        assertThat(console.err()).isEqualTo("""
                        moldau: standard input, line 4 has no key separator ':'
                        2 records of the lines before it are stored; nothing from this line on
                        """);
    }

    @Test
    void aFileOfWindowsHasItsKeysAndTombstonesUnlessItsBytesAreAskedFor() {
        String saved = "\uFEFFalice:1\r\nbob:NULL\r\n";
        run(saved, "t", "-k", ":", "--null", "NULL", "--partition", "0");
        run(saved, "t", "-k", ":", "--null", "NULL", "--partition", "1", "--raw");

        assertThat(written(0)).extracting(r -> text(r.key())).containsExactly("alice", "bob");
        assertThat(written(0)).extracting(r -> text(r.value())).containsExactly("1", null);
        assertThat(written(1)).extracting(r -> text(r.key())).containsExactly("\uFEFFalice", "bob");
        assertThat(written(1)).extracting(r -> text(r.value())).containsExactly("1\r", "NULL\r");
    }

    @Test
    void failedRecordsAreCountedAndTheFirstErrorIsShown() {
        topic.refusal = new IllegalStateException("no room");

        assertThat(run("a\nb\n", "t")).isEqualTo(1);
        assertThat(console.err())
                .isEqualTo(
                        "moldau: the record of line 1 was not stored: no room\nmoldau: 2 of 2 records were not stored\n");
    }

    @Test
    void optionsBecomeProducerProperties() {
        run("", "t", "-b", "h:1", "--acks", "1", "-z", "zstd", "-X", "linger.ms=50");

        assertThat(topic.properties)
                .containsEntry("bootstrap.servers", "h:1")
                .containsEntry("acks", "1")
                .containsEntry("compression.type", "zstd")
                .containsEntry("linger.ms", "50");
    }

    @Test
    void eachRecordIsPrintedIfAskedForOrTyped() {
        run("a\nb\n", "t", "--verbose");
        assertThat(output()).isEqualTo("t-0@0 (? ms)\nt-0@1 (? ms)\n");

        console.interactive();
        run("c\nd\n", "t");
        assertThat(output()).endsWith("t-0@2 (? ms)\nt-0@3 (? ms)\n");
    }

    private String output() {
        return console.out().replaceAll("\\(\\d+ ms\\)", "(? ms)");
    }

    private int run(String input, String... arguments) {
        return console.input(input)
                .run(
                        c -> new Produce(
                                c,
                                settings -> {
                                    adminProperties.putAll(settings);
                                    return new FakeAdmin();
                                },
                                properties -> {
                                    topic.properties = properties;
                                    return topic;
                                }),
                        arguments);
    }

    private List<Incoming> written(int partition) {
        return topic.partitions.getOrDefault(partition, List.of());
    }

    private static @Nullable String text(byte @Nullable [] bytes) {
        return bytes == null ? null : new String(bytes, StandardCharsets.UTF_8);
    }
}
