package io.moldau.bench;

import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;

/** Summarises repeated measurements. */
final class Spread {
    private Spread() {}

    /** One figure of at least one run, as "median (min-max)". */
    static <T> String of(List<T> runs, ToDoubleFunction<T> figure) {
        double[] sorted = runs.stream().mapToDouble(figure).sorted().toArray();
        double median = (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
        return String.format(Locale.ROOT, "%.2f (%.2f-%.2f)", median, sorted[0], sorted[sorted.length - 1]);
    }
}
