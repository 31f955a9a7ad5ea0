package io.moldau.report.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.report.records.RecordPage.Limits;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RecordPageTest {

    private final FakeTopic topic = new FakeTopic(2);

    /** Each look at the clock takes a second. */
    private long nowMs;

    private RecordPage read(String from, String filter, int limit) {
        return RecordPage.read(
                topic,
                "t",
                List.of(0, 1),
                from,
                filter,
                new Limits(limit, Duration.ofSeconds(100)),
                () -> Instant.ofEpochMilli(nowMs += 1_000));
    }

    private static List<Object> values(RecordPage page) {
        return page.records().stream()
                .<Object>map(record -> record.get("value"))
                .toList();
    }

    @Test
    void pagesFollowEachOtherWithoutGapOrRepetition() {
        for (int i = 0; i < 7; i++) {
            topic.add(i % 2, i, "r" + i);
        }

        RecordPage first = read("beginning", "", 3);
        RecordPage second = read(first.next(), "", 100);

        assertThat(first.atEnd()).isFalse();
        assertThat(second.atEnd()).isTrue();
        assertThat(second.next()).isEqualTo("0:4,1:3");
        assertThat(values(first)).hasSize(3);
        assertThat(values(second)).hasSize(4).doesNotContainAnyElementsOf(values(first));
    }

    @Test
    void goesOnWithTheFirstRecordThatIsLeftWhenOthersWereDeleted() {
        for (int i = 0; i < 7; i++) {
            topic.add(0, i, "r" + i);
        }
        topic.beginnings.put(0, 5L);

        assertThat(values(read("0:2", "", 100))).containsExactly("r5", "r6");
        assertThat(read("0:100", "", 100).next())
                .as("of a topic that was created anew")
                .isEqualTo("0:7,1:0");
    }

    @Test
    void theLatestAreThoseOfAllPartitionsByTime() {
        for (int i = 0; i < 7; i++) {
            topic.add(i == 5 ? 1 : 0, i, "r" + i);
        }

        RecordPage page = read("latest", "", 3);

        assertThat(values(page)).containsExactly("r4", "r5", "r6");
        assertThat(page.next()).isEqualTo("0:6,1:1");
    }

    @Test
    void aLiveViewAsksAgainFromTheEnd() {
        topic.add(0, 1, "old");
        RecordPage end = read("end", "", 10);
        topic.add(0, 2, "new");

        assertThat(end.records()).isEmpty();
        assertThat(values(read(end.next(), "", 10))).containsExactly("new");
    }

    @Test
    void aFilterLooksAtEveryRecordAndReturnsTheMatching() {
        for (int i = 0; i < 20; i++) {
            topic.add(0, i, "r" + i);
        }

        RecordPage page = read("beginning", "r1", 5);

        assertThat(values(page)).containsExactly("r1", "r10", "r11", "r12", "r13");
        assertThat(page.scanned()).isEqualTo(14);
        assertThat(page.next()).isEqualTo("0:14,1:0");
    }

    @Test
    void showsTheStartOfWhatIsLongAndItsSize() {
        String text = "ü".repeat(FoundRecords.SHOWN_BYTES);
        List<Header> headers = Collections.nCopies(100_000, new Header("", null));
        topic.add(
                0,
                new RecordReader.Incoming(
                        "t", 0, 0, 1, new byte[0], ("x" + text).getBytes(StandardCharsets.UTF_8), headers));

        for (String from : List.of("latest", "beginning")) {
            Map<String, @Nullable Object> record = read(from, "", 3).records().get(0);

            assertThat(record)
                    .containsEntry("value", "x" + text.substring(0, FoundRecords.SHOWN_BYTES / 2 - 1))
                    .containsEntry("value_bytes", 2 * FoundRecords.SHOWN_BYTES + 1)
                    .containsEntry("headers_count", 100_000)
                    .doesNotContainKey("key_bytes");
            assertThat(String.valueOf(record.get("headers"))).hasSizeLessThan(10_000);
        }
    }

    @Test
    void endsWhenTheTimeIsUpAndRemembersHowFarItCame() {
        for (int i = 0; i < 1_000; i++) {
            topic.add(0, i, "r");
        }

        RecordPage page = read("beginning", "absent", 5);

        assertThat(page.records()).isEmpty();
        assertThat(page.atEnd()).isFalse();
        assertThat(page.scanned()).isBetween(1, 999);
        assertThat(page.next()).isEqualTo("0:" + page.scanned() + ",1:0");
    }
}
