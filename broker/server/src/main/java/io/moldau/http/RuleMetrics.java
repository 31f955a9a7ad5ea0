package io.moldau.http;

import io.moldau.broker.inspect.rules.RuleReport;
import io.moldau.broker.inspect.rules.datalog.Declaration;
import io.moldau.broker.inspect.rules.datalog.Derived;
import io.moldau.broker.inspect.rules.datalog.Tuple;
import io.moldau.http.MetricsWriter.Family;
import io.moldau.report.Untrusted;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Writes the violations of each invariant, and the relations that rule files declare as gauges. Only the controller has
 * them.
 */
final class RuleMetrics {
    private static final String PREFIX = "moldau_derived_";
    private static final String VIOLATIONS = "moldau_invariant_violations";

    /** Of all gauges together, because the broker builds each response in its heap. */
    private static final long MAX_CHARS = 8 << 20;

    private RuleMetrics() {}

    static void write(RuleReport report, MetricsWriter out) {
        if (report.relations().isEmpty()) {
            return;
        }
        out.family(VIOLATIONS, Family.GAUGE, "Rows that violate an invariant; only the controller has this");
        for (Derived invariant : report.declaredAs(Declaration.Purpose.INVARIANT)) {
            if (invariant.failure() == null) {
                out.sample(VIOLATIONS)
                        .label("invariant", invariant.declaration().name())
                        .value(invariant.rows().size());
            }
        }
        long leftChars = MAX_CHARS;
        for (Derived gauge : report.declaredAs(Declaration.Purpose.GAUGE)) {
            long chars = estimateChars(gauge);
            if (chars <= leftChars) {
                leftChars -= chars;
                write(gauge, out);
            } else {
                out.family(
                        PREFIX + gauge.declaration().name(),
                        Family.GAUGE,
                        "Too large to export; moldau query shows its rows");
            }
        }
    }

    private static long estimateChars(Derived gauge) {
        long names = (PREFIX
                        + gauge.declaration().name()
                        + gauge.declaration().signature().columns())
                .length();
        return gauge.rows().stream()
                .mapToLong(row -> names + row.toString().length())
                .sum();
    }

    /** Prometheus refuses samples with the same labels, so the largest of their values stands for them. */
    private static void write(Derived gauge, MetricsWriter out) {
        String metric = PREFIX + gauge.declaration().name();
        List<String> columns = gauge.declaration().signature().columns();
        int[] labels = IntStream.range(0, columns.size() - 1).toArray();
        Map<Tuple, Double> samples = new TreeMap<>();
        for (Tuple row : gauge.rows()) {
            samples.merge(
                    row.project(labels),
                    ((Number) Objects.requireNonNull(row.get(labels.length))).doubleValue(),
                    Math::max);
        }
        out.family(
                metric,
                Family.GAUGE,
                Untrusted.visible(gauge.declaration().meaning()).replace("\\", "\\\\"));
        samples.forEach((row, value) -> {
            out.sample(metric);
            for (int label : labels) {
                out.label(columns.get(label), String.valueOf(row.get(label)));
            }
            out.value(value);
        });
    }
}
