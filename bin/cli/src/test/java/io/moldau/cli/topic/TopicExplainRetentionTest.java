package io.moldau.cli.topic;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.admin.SegmentDescription;
import io.moldau.admin.SegmentDescription.Local;
import io.moldau.cli.FakeConsole;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.report.FakeAdmin;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class TopicExplainRetentionTest {

    private static final long APPEND_MS = Instant.parse("2026-11-01T10:00:00Z").toEpochMilli();
    private static final long DUE_MS = Instant.parse("2026-11-08T10:00:00Z").toEpochMilli();
    private static final long FUTURE_MS = Instant.parse("2031-01-01T00:00:00Z").toEpochMilli();

    private final FakeConsole console = new FakeConsole();
    private final FakeAdmin admin = new FakeAdmin().topic("orders", 1);

    @Test
    void saysWhyAndWhenEachSegmentGoes() {
        admin.override("orders", "retention.ms", "604800000");
        segments(
                new SegmentDescription(0, 5, 2048, APPEND_MS, APPEND_MS, "TOO_OLD", DUE_MS, -1),
                new SegmentDescription(5, 9, 100, FUTURE_MS, APPEND_MS, "WITHIN_LIMITS", DUE_MS, 1024),
                new SegmentDescription(9, 9, 0, -1, APPEND_MS, "EMPTY", DUE_MS, -1));

        assertThat(run("orders")).isZero();

        assertThat(console.out()).isEqualTo("""
                        Topic orders, retention.ms=604800000 (7 d)
                        PARTITION  OFFSETS  SIZE       NEWEST-RECORD         EXPLANATION
                        0          0..5     2 KiB      2026-11-01T10:00:00Z  goes with the next round: older than retention.ms since 2026-11-08T10:00:00Z
                        0          5..9     100 bytes  2031-01-01T00:00:00Z  kept until 2026-11-08T10:00:00Z, or until the partition has grown by 1 KiB; its newest timestamp lies in the future, so its age counts from the last append at 2026-11-01T10:00:00Z
                        0          9..9     0 bytes    -                     kept: it is the active segment, and empty
                        """);
    }

    @Test
    void aTieredTopicSaysWhatIsOnDiskAndWhy() {
        segments(
                new SegmentDescription(0, 5, 9, 7, 7, "NO_LIMITS", -1, -1, new Local("REMOTE_ONLY", -1, -1)),
                new SegmentDescription(5, 7, 9, 7, 7, "NO_LIMITS", -1, -1, new Local("WITHIN_LIMITS", DUE_MS, -1)),
                new SegmentDescription(7, 9, 9, 7, 7, "NO_LIMITS", -1, -1, new Local("NOT_UPLOADED", DUE_MS, -1)));

        assertThat(run("orders")).isZero();
        assertThat(console.out())
                .containsSubsequence(
                        "ON-DISK\n",
                        "no: only in the bucket\n",
                        "uploaded, and stays until 2026-11-08T10:00:00Z\n",
                        "yes: it waits for its upload\n");
    }

    @Test
    void jsonHasTheFacts() {
        segments(new SegmentDescription(0, 5, 2048, 7, 7, "NO_LIMITS", -1, -1));

        run("orders:0", "--format", "json");

        assertThat(console.out())
                .startsWith("[{\"partition\":0,\"base_offset\":0,\"end_offset\":5,\"bytes\":2048,\"newest_ms\":7,"
                        + "\"reason\":\"NO_LIMITS\",\"due_ms\":null,\"bytes_until_due\":null,\"explanation\":\"kept: ");
    }

    private void segments(SegmentDescription... segments) {
        admin.logs.segments.put(new TopicPartition("orders", 0), List.of(segments));
    }

    private int run(String... arguments) {
        return console.run(c -> new TopicExplainRetention(c, servers -> admin), arguments);
    }
}
