package io.moldau.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.rules.RuleReport;
import io.moldau.broker.rules.datalog.Budget;
import io.moldau.broker.rules.datalog.Evaluation;
import io.moldau.broker.rules.datalog.Program;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RuleMetricsTest {
    @Test
    void writesInvariantsAndEachSeriesOfAGaugeOnce() {
        Program program = new Program(Map.of("f", """
        invariant sound(n: integer). sound(1). sound(2).
        gauge lag(topic: text, n: integer). lag("a", 3). lag("a", 5). lag("b", 1).
        relation hidden(n: integer). hidden(1).
        """), List.of());
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        MetricsWriter out = new MetricsWriter(bytes);
        RuleMetrics.write(
                new RuleReport(new Evaluation(program, new Budget(1, 100, () -> 0, Set.of())).evaluate(), List.of()),
                out);
        out.flush();

        assertThat(bytes.toString(StandardCharsets.UTF_8).lines().filter(line -> !line.startsWith("#")))
                .containsExactly(
                        "moldau_invariant_violations{invariant=\"sound\"} 2",
                        "moldau_derived_lag{topic=\"a\"} 5.0",
                        "moldau_derived_lag{topic=\"b\"} 1.0");
    }
}
