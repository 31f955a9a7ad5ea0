package io.moldau.chaos.suite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.chaos.suite.Sources.Source;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.Test;

class LongRunTest {

    private static final Path ROOT = Path.of("").toAbsolutePath().getParent();
    private static final Entry A = new Entry("one", "A", List.of());
    private static final Entry B = new Entry("one", "B", List.of());
    private static final Entry C = new Entry("two", "C", List.of());
    private static final Entry TIMED = new Entry(Entry.TIMED, "T", List.of());

    private final List<String> runs = new ArrayList<>();
    private Duration elapsed = Duration.ZERO;

    @Test
    void theTableHasEveryClassWithLongTests() throws IOException {
        Sources sources = Sources.below(ROOT);
        Map<String, String> texts = new HashMap<>();
        for (Source source : sources.all()) {
            texts.merge(source.name(), Files.readString(source.file()), String::concat);
        }
        List<Entry> table = Entry.readAll(ROOT);
        table.forEach(entry -> sources.named(entry.name()));
        List<String> classes = texts.keySet().stream()
                .filter(name -> name.matches(".*(Test|IT)"))
                .toList();

        assertThat(classes)
                .filteredOn(name -> tags(texts, name, "chaos") > tags(texts, name, "timed"))
                .as("classes that need a line in .ci/long-tests")
                .contains("DamageIT", "OldClientsIT")
                .isSubsetOf(namesOf(LongRun.select(table, List.of())));
        assertThat(classes)
                .filteredOn(name -> tags(texts, name, "timed") > 0)
                .containsExactlyInAnyOrderElementsOf(namesOf(LongRun.select(table, List.of(Entry.TIMED))));
    }

    /** How often a class and its superclasses have the tag. */
    private static long tags(Map<String, String> texts, String name, String tag) {
        String text = texts.getOrDefault(name, "");
        return text.lines()
                        .filter(line -> line.contains("@Tag(\"" + tag + "\")"))
                        .count()
                + Pattern.compile("class " + name + " extends (\\w+)")
                        .matcher(text)
                        .results()
                        .mapToLong(parent -> tags(texts, parent.group(1), tag))
                        .sum();
    }

    private static List<String> namesOf(List<Entry> entries) {
        return entries.stream().map(Entry::name).toList();
    }

    @Test
    void namesSelectPartsAndClasses() {
        List<Entry> all = List.of(A, B, C, TIMED);
        assertThat(LongRun.select(all, List.of())).containsExactly(A, B, C);
        assertThat(LongRun.select(all, List.of("T", "one", "B"))).containsExactly(TIMED, A, B);
        assertThatThrownBy(() -> LongRun.select(all, List.of("three")))
                .hasMessageContainingAll("three", "[one, two, timed]");
    }

    @Test
    void onlyAClassThatRanOutOfTimeRunsAgainAndOnlyOnce() throws Exception {
        Schedule.Result result = run(
                1,
                Map.of(
                        "A1",
                        Outcome.OUT_OF_TIME,
                        "B1",
                        Outcome.FAILED,
                        "C1",
                        Outcome.OUT_OF_TIME,
                        "C2",
                        Outcome.OUT_OF_TIME));

        assertThat(runs).containsExactly("A1", "B1", "C1", "A2", "C2");
        assertThat(result.repeated()).containsExactly(A, C);
        assertThat(result.failed()).containsExactly(B, C);
    }

    @Test
    void aClassThatIsLeftAfterSeventyMinutesStartsFirstInTheNextRun() throws Exception {
        Schedule.Result result = run(35, Map.of());

        assertThat(runs).containsExactly("A1", "B1");
        assertThat(result.left()).containsExactly(C);
        assertThat(Schedule.ordered(List.of(A, B, C), namesOf(result.left()), 0))
                .containsExactly(C, A, B);
    }

    @Test
    void thePartsRotateWithoutALastRun() {
        assertThat(Schedule.ordered(List.of(A, B, C), List.of(), 7)).containsExactly(C, A, B);
        assertThat(Schedule.ordered(List.of(A, B, C), List.of(), 8)).containsExactly(A, B, C);
    }

    private Schedule.Result run(int minutesEach, Map<String, Outcome> outcomes) throws Exception {
        return new Schedule(1, () -> elapsed, Runnable::run, (entry, attempt, limit) -> {
                    runs.add(entry.name() + attempt);
                    elapsed = elapsed.plusMinutes(minutesEach);
                    return outcomes.getOrDefault(entry.name() + attempt, Outcome.PASSED);
                })
                .run(List.of(A, B, C));
    }

    @Test
    void aTimeoutThatMayHideALostRecordIsAFailure() {
        Throwable withDefect = awaitInSync();
        withDefect.addSuppressed(new AssertionError("a defect"));

        assertThat(Stream.of(awaitInSync(), new ExecutionException(new TimeoutException()))
                        .map(Outcome::of))
                .containsOnly(Outcome.OUT_OF_TIME);
        assertThat(Stream.of(
                                new ConditionTimeoutException("every record"),
                                awaitInSync().initCause(new AssertionError("a wrong record")),
                                withDefect,
                                new IllegalStateException())
                        .map(Outcome::of))
                .containsOnly(Outcome.FAILED);
    }

    private static Throwable awaitInSync() {
        return new ConditionTimeoutException("the ISR");
    }
}
