package io.moldau.broker.inspect.rules.datalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the random programs leave out: the types other than integer, the budget, and the cost of a change. */
class EvaluationTest {
    private long nanos;
    private long nanosPerReading;

    private Evaluation evaluation(ValueType type, String text) {
        Signature input = new Signature("input", List.of("value"), List.of(type));
        return new Evaluation(
                new Program(Map.of("f", text), List.of(input)),
                new Budget(100, 20_000, 10_000_000, () -> nanos += nanosPerReading, Set.of()));
    }

    private static String after(Evaluation evaluation, int copies, Object... values) {
        for (Object value : values) {
            evaluation.change("input", Tuple.of(value), copies);
        }
        return evaluation.evaluate().stream()
                .map(each -> each.failure() != null
                        ? each.failure()
                        : each.rows().stream().sorted().toList().toString())
                .collect(Collectors.joining("; "));
    }

    private static Object[] upTo(int end) {
        return LongStream.range(0, end).boxed().toArray();
    }

    @Test
    void arraysGiveAndTestTheirElements() {
        Evaluation lists = evaluation(
                ValueType.ARRAY,
                "relation r(b: integer, n: integer). r(B, count()) :- input(L), B in L, 3 not in L, 1 in L.");
        assertThat(after(lists, 1, List.of(1, 2, 2), List.of(1), List.of(1, 3), List.of(4)))
                .isEqualTo("[[1, 2], [2, 1]]");
        assertThat(after(lists, -1, List.of(1, 2, 2))).isEqualTo("[[1, 1]]");
    }

    @Test
    void aSumOfRealsForgetsALargeValueExactly() {
        Evaluation sum = evaluation(ValueType.REAL, "relation r(n: real). r(sum(V * 2)) :- input(V), V > 0.");
        assertThat(after(sum, 1, 1e30, 0.25, -1.0)).isEqualTo("[[2.0E30]]");
        assertThat(after(sum, -1, 1e30)).isEqualTo("[[0.5]]");
    }

    @Test
    void textHasAnOrderAndMayHoldQuotes() {
        Evaluation first = evaluation(
                ValueType.TEXT, "relation r(t: text, b: boolean). r(min(T), true) :- input(T), T != \"a\"\"\".");
        assertThat(after(first, 1, "c", "a\"", "b")).isEqualTo("[[b, true]]");
    }

    @Test
    void concatenationCannotGrowWithoutEnd() {
        Evaluation doubling = evaluation(
                ValueType.INTEGER, "relation r(t: text). r(V || \"-\" || V + 1) :- input(V). r(T || T) :- r(T).");
        assertThat(after(doubling, 1, 1L)).startsWith("[[1-2], [1-21-2], ").endsWith("[" + "1-2".repeat(64) + "]]");
    }

    @Test
    void undefinedArithmeticDerivesNothing() {
        Evaluation undefined = evaluation(ValueType.INTEGER, """
                relation r(n: integer). r(6 / V + V * 2) :- input(V).
                relation s(n: integer). s(sum(V)) :- input(V).
                """);
        assertThat(after(undefined, 1, 0L, 3L, Long.MAX_VALUE)).isEqualTo("[[8]]; []");
        assertThat(after(undefined, -1, Long.MAX_VALUE)).isEqualTo("[[8]]; [[3]]");
    }

    @Test
    void anEndlessRecursionFailsWithItsDependentsAndSparesTheRest() {
        Evaluation endless = evaluation(ValueType.INTEGER, """
                relation up(n: integer). up(V) :- input(V).
                up(V + 1) :- up(V).
                relation missing(n: integer). missing(5) :- not up(5).
                relation other(n: integer). other(V) :- input(V).
                """);
        String failure = "the rule at f:2:1 is switched off: with it, the rules hold more than 20000 rows; ";
        assertThat(after(endless, 1)).isEqualTo("[]; [[5]]; []");
        assertThat(after(endless, 1, 1L)).isEqualTo(failure + failure + "[[1]]");
        assertThat(after(endless, 1, 2L)).isEqualTo(failure + failure + "[[1], [2]]");
    }

    @ParameterizedTest
    @ValueSource(strings = {"A * 1000 + B", "max(A * 1000 + B)"})
    void aLargeProductIsSwitchedOff(String head) {
        Evaluation product =
                evaluation(ValueType.INTEGER, "relation r(n: integer). r(" + head + ") :- input(A), input(B).");
        assertThat(after(product, 1, upTo(1_000))).endsWith("more than 20000 rows");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "r(T, T, T) :- long(T).",
                "r(T, T, T) :- long(T). r(A, B, C) :- r(C, B, A).",
                "r(T, T, max(T)) :- long(T)."
            })
    void wideRowsAreLimitedByTheirHeap(String rules) {
        Evaluation wide = evaluation(ValueType.INTEGER, """
                relation long(t: text). long("%s" || V) :- input(V).
                relation r(a: text, b: text, c: text). %s
                """.formatted("x".repeat(290), rules));

        for (int round = 0; round < 10; round++) {
            assertThat(after(wide, 1, upTo(1_000)))
                    .as("removed rows no longer count")
                    .doesNotContain("switched off");
            after(wide, -1, upTo(1_000));
        }
        assertThat(after(wide, 1, upTo(4_500))).endsWith("more than 10000000 bytes of the heap");
    }

    @Test
    void anIndexIsLimitedByItsHeap() {
        Evaluation indexed = evaluation(ValueType.INTEGER, "relation r(n: integer). r(V) :- V = 1, input(V).");

        assertThat(after(indexed, 1, upTo(80_000))).endsWith("more than 10000000 bytes of the heap");
    }

    @Test
    void aSlowRuleIsSwitchedOffButAPauseOfTheProcessIsForgiven() {
        Evaluation slow =
                evaluation(ValueType.INTEGER, "relation r(n: integer).\nr(count()) :- input(A), input(B), input(C).");
        nanosPerReading = TimeUnit.MINUTES.toNanos(1);
        assertThat(after(slow, 1, upTo(15))).isEqualTo("[[3375]]");
        nanosPerReading = TimeUnit.MILLISECONDS.toNanos(1);
        assertThat(after(slow, 1, upTo(1_000)))
                .isEqualTo("the rule at f:2:1 is switched off: it took more than 100 ms");
    }

    @Test
    void aSmallChangeTakesFewSteps() {
        Evaluation chain = evaluation(ValueType.INTEGER, """
                relation edge(a: integer, b: integer). edge(V, V + 1) :- input(V).
                relation reached(n: integer). reached(0). reached(B) :- edge(A, B), reached(A).
                relation size(n: integer). size(count()) :- reached(_).
                """);
        // The clock is read once for each of the three strata, and once every thousand steps.
        nanosPerReading = 1;
        assertThat(after(chain, 1, upTo(5_000))).endsWith("[[5001]]");
        assertThat(nanos).isGreaterThan(20);
        nanos = 0;
        assertThat(after(chain, -1, 4_990L)).endsWith("[[4991]]");
        assertThat(nanos).isEqualTo(3);
    }
}
