package io.moldau.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.inspect.rules.RuleReport;
import io.moldau.broker.inspect.rules.datalog.Budget;
import io.moldau.broker.inspect.rules.datalog.Evaluation;
import io.moldau.broker.inspect.rules.datalog.Program;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RuleMetricsTest {
    private static Stream<String> metrics(String rules) {
        Evaluation evaluation = new Evaluation(
                new Program(Map.of("f", rules), List.of()),
                new Budget(1, Long.MAX_VALUE, Long.MAX_VALUE, () -> 0, Set.of()));
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        MetricsWriter out = new MetricsWriter(bytes);
        RuleMetrics.write(new RuleReport(evaluation.evaluate(), List.of()), out);
        out.flush();
        return bytes.toString(StandardCharsets.UTF_8).lines();
    }

    @Test
    void leavesOutAGaugeThatIsTooLarge() {
        Stream<String> lines = metrics("""
                relation up(n: integer). up(0). up(N + 1) :- up(N), N < 99.
                gauge large(t: text, a: integer, b: integer). large("%s", A, B) :- up(A), up(B).
                gauge small(n: integer). small(1).
                """.formatted("x".repeat(900)));

        assertThat(lines)
                .contains("moldau_derived_small 1.0")
                .anyMatch(line -> line.contains("large Too large"))
                .noneMatch(line -> line.startsWith("moldau_derived_large"));
    }

    @Test
    void writesInvariantsAndEachSeriesOfAGaugeOnce() {
        Stream<String> lines = metrics("""
        invariant sound(n: integer). sound(1). sound(2).
        gauge lag(topic: text, n: integer). lag("a", 3). lag("a", 5). lag("b", 1).
        relation hidden(n: integer). hidden(1).
        """);

        assertThat(lines.filter(line -> !line.startsWith("#")))
                .containsExactly(
                        "moldau_invariant_violations{invariant=\"sound\"} 2",
                        "moldau_derived_lag{topic=\"a\"} 5.0",
                        "moldau_derived_lag{topic=\"b\"} 1.0");
    }
}
