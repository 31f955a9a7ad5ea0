package io.moldau.cli.kafka;

import io.moldau.report.Untrusted;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A table as Kafka's tools print it: each column has a minimum width, and grows with its values. */
final class Columns {

    private final List<List<String>> rows = new ArrayList<>();
    private final int[] widths;

    /** Printed before each value of a row but the first. */
    private final String prefix;

    /** Printed after each value. */
    private final String suffix;

    /** @param widths the minimum width of each column; 0 for a last one that is not padded */
    Columns(int[] widths, String... titles) {
        this(widths, " ", "", titles);
    }

    private Columns(int[] widths, String prefix, String suffix, String... titles) {
        this.widths = widths.clone();
        this.prefix = prefix;
        this.suffix = suffix;
        row((Object[]) titles);
    }

    /** The form of tables in which every column ends with a tab, and is as wide as its values. */
    static Columns tabbed(String... titles) {
        return new Columns(Arrays.stream(titles).mapToInt(String::length).toArray(), "", "\t", titles);
    }

    /** Values as Kafka's tools list them: separated by commas, without spaces. */
    static String joined(Collection<?> values) {
        return values.stream().map(String::valueOf).collect(Collectors.joining(","));
    }

    /** Adds a row; null is printed as a dash. */
    void row(@Nullable Object... values) {
        rows.add(Arrays.stream(values)
                .map(value -> value == null ? "-" : Untrusted.visible(value.toString()))
                .toList());
    }

    void print(PrintStream out) {
        for (int column = 0; column < widths.length; column++) {
            int at = column;
            int longest =
                    rows.stream().mapToInt(row -> row.get(at).length()).max().orElse(0);
            widths[column] = widths[column] == 0 ? 0 : Math.max(widths[column], longest);
        }
        for (List<String> row : rows) {
            StringBuilder line = new StringBuilder();
            for (int column = 0; column < widths.length; column++) {
                String value = row.get(column);
                line.append(column == 0 ? "" : prefix)
                        .append(value)
                        .append(" ".repeat(Math.max(0, widths[column] - value.length())))
                        .append(suffix);
            }
            out.println(line);
        }
    }
}
