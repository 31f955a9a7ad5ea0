package io.moldau.cli.top;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.cli.FakeConsole;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.report.FakeAdmin;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TopTest {

    private final FakeConsole console = new FakeConsole();
    private final FakeAdmin admin = new FakeAdmin().topic("idle", 1).topic("orders", 1);
    private final List<List<String>> pages = new ArrayList<>();
    private final Deque<Integer> keys = new ArrayDeque<>();
    private Instant now = Instant.EPOCH;

    /** A terminal in memory, whose user presses the keys; two seconds pass before NO_KEY. */
    private final class FakeScreen implements Screen {
        @Override
        public int height() {
            return 24;
        }

        @Override
        public void show(List<String> lines) {
            pages.add(List.copyOf(lines));
        }

        @Override
        public int key(Duration timeout) {
            int key = keys.remove();
            if (key == NO_KEY) {
                write(timeout);
            }
            return key;
        }

        @Override
        public void close() {
            pages.add(List.of("closed"));
        }
    }

    @BeforeEach
    void commitOffsets() {
        admin.logs.log("idle", 0, 0).log("orders", 0, 0, 1, 2, 3);
        admin.groups.group("billing").offsets("billing").put(new TopicPartition("orders", 0), 1L);
    }

    /** Six records arrive within the time. */
    private void write(Duration time) {
        now = now.plus(time);
        admin.logs.log("orders", 0, 0, 1, 2, 3, 4, 5, 6, 7, 8, 9);
    }

    private int top(Optional<Screen> screen, String... arguments) {
        return console.run(c -> new Top(c, bootstrap -> admin, () -> now, this::write, () -> screen), arguments);
    }

    @Test
    void printsOnePageWithoutATerminal() {
        assertThat(top(Optional.empty())).isZero();

        assertThat(console.out()).isEqualTo("""
                Brokers: 1, partitions: 2, groups: 1
                BROKER  ADDRESS    LEADS  RECORDS-PER-SECOND
                1       here:9092  2      3

                TOPIC   PARTITIONS  RECORDS-PER-SECOND
                orders  1           3
                idle    1           0

                GROUP    STATE  LAG  LAG-CHANGE-PER-SECOND
                billing  Empty  8    3
                """);
    }

    @Test
    void keysSortAndQuit() {
        keys.addAll(List.of(Screen.NO_KEY, (int) 'n', (int) 'q'));

        assertThat(top(Optional.of(new FakeScreen()))).isZero();

        assertThat(pages).hasSize(4).last().isEqualTo(List.of("closed"));
        assertThat(pages.get(1)).containsSubsequence("orders  1           3", "idle    1           0");
        assertThat(pages.get(2)).containsSubsequence("idle    1           0", "orders  1           3");
        assertThat(console.out()).isEmpty();
    }

    @Test
    void aPageFitsItsScreen() {
        for (int i = 0; i < 50; i++) {
            admin.topic("t" + i, 1);
            admin.groups.group("g" + i);
        }
        Sample sample = Sample.take(admin, () -> now);

        assertThat(new Page(sample, sample).lines(false, 24))
                .hasSize(24)
                .filteredOn(line -> line.startsWith("g"))
                .hasSizeGreaterThan(5);
    }
}
