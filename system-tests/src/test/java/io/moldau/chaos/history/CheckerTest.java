package io.moldau.chaos.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.history.Anomaly.Kind;
import io.moldau.chaos.history.Write.Outcome;
import io.moldau.protocol.runtime.TestSeed;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.ObjIntConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** The checker accepts the histories of a correct broker and finds each kind of violation. */
class CheckerTest {

    private static final int RECORDS = 200;
    private static final int LIVE = 1;
    private static final int FINAL = 2;
    private static final int IDEMPOTENT = 7;
    private static final int PLAIN = 8;

    @Test
    void aCorrectHistoryHasNoAnomaly() {
        assertThat(kinds(new TestHistory())).isEmpty();
    }

    @TestFactory
    Stream<DynamicTest> everyViolationIsFound() {
        Map<String, Violation> violations = Map.ofEntries(
                violation(
                        "an acknowledged record is missing at the end",
                        Kind.LOST,
                        (history, at) -> history.truncate(at)),
                violation("a record that was read is missing at the end", Kind.LOST, (history, at) -> {
                    history.truncate(at);
                    history.writes.removeIf(write -> write.offset() >= at);
                }),
                violation("an acknowledged record is never read", Kind.UNSEEN, (history, at) -> {
                    history.truncate(at);
                    history.live.removeIf(read -> read.offset() >= at);
                }),
                violation("an idempotent record is repeated much later", Kind.DUPLICATE, (history, at) -> {
                    history.append(history.last.get(at - at % 2).value());
                }),
                violation("an idempotent record moves between two readers", Kind.DUPLICATE, (history, at) -> {
                    history.live.clear();
                    history.live.add(new Read(
                            LIVE, 0, RECORDS, history.last.get(at - at % 2).value()));
                }),
                violation("another value is acknowledged for an offset", Kind.INCONSISTENT_OFFSET, (history, at) -> {
                    Write write = history.writes.get(at);
                    history.writes.set(at, history.moved(write, at + 1L));
                }),
                violation("a reader returned another value", Kind.INCONSISTENT_OFFSET, (history, at) -> {
                    Read read = history.live.get(at);
                    history.live.set(
                            at,
                            new Read(
                                    LIVE,
                                    0,
                                    read.offset(),
                                    history.live.get(at + 1).value()));
                }),
                violation(
                        "an idempotent record is repeated at once",
                        Kind.DUPLICATE,
                        (history, at) -> history.repeat(at - at % 2)),
                violation(
                        "two records of a writer change places",
                        Kind.REORDERED,
                        (history, at) -> history.swap(at, at + 2)),
                violation("a late record is put before an earlier one", Kind.TIME_TRAVEL, (history, at) -> {
                    history.swap(at, at + 1);
                }),
                violation("a poll skips", Kind.POLL_GAP, (history, at) -> history.live.remove(at)),
                violation("a poll repeats", Kind.POLL_GAP, (history, at) -> history.live.add(at, history.live.get(at))),
                violation("a refused record is read", Kind.PHANTOM, (history, at) -> {
                    Write write = history.writes.get(at);
                    history.writes.set(at, history.ended(write, Outcome.FAIL));
                }),
                violation("a record was never written", Kind.PHANTOM, (history, at) -> history.writes.remove(at)));
        return violations.entrySet().stream()
                .map(entry -> DynamicTest.dynamicTest(entry.getKey(), () -> {
                    long seed = TestSeed.get();
                    int at = 10 + new Random(seed).nextInt(RECORDS - 20);
                    TestHistory history = new TestHistory();
                    entry.getValue().change().accept(history, at);
                    assertThat(kinds(history))
                            .as("seed " + seed)
                            .contains(entry.getValue().kind());
                }));
    }

    /**
     * A write with an unknown outcome may be in the log or not, and a writer without idempotence may have written a
     * record twice.
     */
    @Test
    void writesWithUnknownOutcomeAreNoAnomaly() {
        TestHistory history = new TestHistory();
        history.writes.set(20, history.ended(history.writes.get(20), Outcome.UNKNOWN));
        history.writes.add(new Write(0, new Value(IDEMPOTENT, 10_000), true, 1, 2, Outcome.UNKNOWN, -1));
        history.writes.add(new Write(0, new Value(IDEMPOTENT, 10_001), true, 1, 2, Outcome.FAIL, -1));
        assertThat(kinds(history)).isEmpty();

        TestHistory repeated = new TestHistory();
        repeated.repeat(21);
        assertThat(kinds(repeated)).isEmpty();
    }

    private static Set<Kind> kinds(TestHistory testHistory) {
        return Set.copyOf(new Checker(testHistory.history(), FINAL)
                .check().stream().map(Anomaly::kind).toList());
    }

    private static Map.Entry<String, Violation> violation(String name, Kind kind, ObjIntConsumer<TestHistory> change) {
        return Map.entry(name, new Violation(kind, change));
    }

    private record Violation(Kind kind, ObjIntConsumer<TestHistory> change) {}

    /** The correct history of two writers that take turns, for tests to change. */
    private static final class TestHistory {
        final List<Write> writes = new ArrayList<>();
        final List<Read> live = new ArrayList<>();
        final List<Read> last = new ArrayList<>();

        TestHistory() {
            for (int i = 0; i < RECORDS; i++) {
                Value value = new Value(i % 2 == 0 ? IDEMPOTENT : PLAIN, i / 2);
                writes.add(new Write(0, value, i % 2 == 0, 10L * i, 10L * i + 5, Outcome.OK, i));
                live.add(new Read(LIVE, 0, i, value));
                last.add(new Read(FINAL, 0, i, value));
            }
        }

        void truncate(int from) {
            last.removeIf(read -> read.offset() >= from);
        }

        /** Appends a value, for every reader. */
        void append(Value value) {
            for (List<Read> reads : List.of(live, last)) {
                reads.add(new Read(reads.get(0).reader(), 0, RECORDS, value));
            }
        }

        /** Inserts a copy of the record at {@code at} after it, and shifts the later records. */
        void repeat(int at) {
            Value value = last.get(at).value();
            for (List<Read> reads : List.of(live, last)) {
                int reader = reads.get(0).reader();
                for (int i = at + 1; i < reads.size(); i++) {
                    Read read = reads.get(i);
                    reads.set(i, new Read(reader, 0, read.offset() + 1, read.value()));
                }
                reads.add(at + 1, new Read(reader, 0, at + 1L, value));
            }
            for (int i = at + 1; i < writes.size(); i++) {
                writes.set(i, moved(writes.get(i), writes.get(i).offset() + 1));
            }
        }

        /** Swaps two records in the writes and in the reads. */
        void swap(int one, int other) {
            Value first = last.get(one).value();
            Value second = last.get(other).value();
            for (List<Read> reads : List.of(live, last)) {
                reads.set(one, new Read(reads.get(one).reader(), 0, one, second));
                reads.set(other, new Read(reads.get(other).reader(), 0, other, first));
            }
            writes.set(one, moved(writes.get(one), other));
            writes.set(other, moved(writes.get(other), one));
        }

        Write moved(Write write, long offset) {
            return new Write(
                    0, write.value(), write.idempotent(), write.invokedNs(), write.completedNs(), Outcome.OK, offset);
        }

        Write ended(Write write, Outcome outcome) {
            return new Write(0, write.value(), write.idempotent(), write.invokedNs(), write.completedNs(), outcome, -1);
        }

        History history() {
            History history = new History();
            writes.forEach(history::add);
            live.forEach(history::add);
            last.forEach(history::add);
            return history;
        }
    }
}
