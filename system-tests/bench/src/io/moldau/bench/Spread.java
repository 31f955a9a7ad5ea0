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
        return String.format(Locale.ROOT, "%.2f (%.2f-%.2f)", middle(sorted), sorted[0], sorted[sorted.length - 1]);
    }

    /** Of at least one value. */
    static double median(List<Double> values) {
        return middle(values.stream().mapToDouble(value -> value).sorted().toArray());
    }

    private static double middle(double[] sorted) {
        return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
    }
}
