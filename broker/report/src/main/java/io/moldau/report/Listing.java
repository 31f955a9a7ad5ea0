package io.moldau.report;

import io.moldau.protocol.relations.View;
import java.io.PrintStream;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Rows under named columns: as text a table with a header, as JSON an array of objects. */
public final class Listing {

    private static final String GAP = "  ";
    private static final String NOTHING = "-";

    /** A longer value shifts the rest of its own line: one client id of 32 KiB must not pad every row to that width. */
    private static final int MAX_ALIGNED_CHARS = 300;

    private static final Pattern NUMBER = Pattern.compile("-?\\d+(\\.\\d+)?([eE][+-]?\\d+)?");

    /**
     * Where a cell may begin with the sign of a formula, also one of full width. A spreadsheet that expects semicolons
     * or tabs begins cells inside a field.
     */
    private static final Pattern FORMULA_START =
            Pattern.compile("(?<=^|[;\\t\\n])(?=[\\p{Zs}\"]*+[-=+@\\uff0d\\uff1d\\uff0b\\uff20])");

    private final List<String> columns;
    private final List<List<@Nullable Object>> rows = new ArrayList<>();

    /** An empty listing; columns are named as in JSON: lower case, words joined by underscores. */
    public Listing(String... columns) {
        this.columns = List.of(columns);
    }

    /**
     * Lists columns of a relation, with the values that a query shows for the same items.
     *
     * @param columns each a name, or {@code name as heading}
     */
    public static <T> Listing of(View<T> view, Stream<T> items, String... columns) {
        List<String> names = new ArrayList<>();
        String[] headings = new String[columns.length];
        for (int i = 0; i < columns.length; i++) {
            String[] words = columns[i].split(" ", -1);
            names.add(view.relation().column(words[0]).name());
            headings[i] = words[words.length - 1];
        }
        Listing listing = new Listing(headings);
        items.map(view.projection(names))
                .forEach(row -> listing.row(row.values().toArray()));
        return listing;
    }

    /** This listing with a further column, whose values come from {@code items}: one item for each row. */
    public <T> Listing with(String column, List<T> items, View.Getter<T, ?> value) {
        Listing wider =
                new Listing(Stream.concat(columns.stream(), Stream.of(column)).toArray(String[]::new));
        for (int i = 0; i < rows.size(); i++) {
            List<@Nullable Object> row = new ArrayList<>(rows.get(i));
            row.add(value.get(items.get(i)));
            wider.rows.add(row);
        }
        return wider;
    }

    /** Replaces the unknown values of a column. */
    public Listing orElse(String column, Object replacement) {
        int index = columns.indexOf(column);
        rows.forEach(row -> row.set(index, Objects.requireNonNullElse(row.get(index), replacement)));
        return this;
    }

    /**
     * Adds a row with one value per column: text, a number, a boolean, a list of these, or null for an unknown value.
     */
    public Listing row(@Nullable Object... values) {
        if (values.length != columns.size()) {
            throw new IllegalArgumentException("a row of " + columns.size() + " columns has " + values.length);
        }
        rows.add(Arrays.asList(values.clone()));
        return this;
    }

    /** The rows as maps, for a larger JSON document. */
    public List<Map<String, @Nullable Object>> maps() {
        List<Map<String, @Nullable Object>> maps = new ArrayList<>();
        for (List<@Nullable Object> row : rows) {
            Map<String, @Nullable Object> map = new LinkedHashMap<>();
            for (int i = 0; i < row.size(); i++) {
                map.put(columns.get(i), row.get(i));
            }
            maps.add(map);
        }
        return maps;
    }

    /** Prints all rows; a text table without rows has no header either. */
    public void print(Format format, PrintStream out) {
        if (format == Format.JSON) {
            Json.print(maps(), out);
        } else {
            lines().forEach(out::println);
        }
    }

    /** The text table, a line for its header and one for each row; empty without rows. */
    public List<String> lines() {
        if (rows.isEmpty()) {
            return List.of();
        }
        List<List<String>> lines = new ArrayList<>();
        lines.add(columns.stream()
                .map(c -> text(c.replace('_', '-').toUpperCase(Locale.ROOT)))
                .toList());
        rows.forEach(row -> lines.add(row.stream().map(Listing::text).toList()));
        int[] widths = new int[columns.size()];
        for (List<String> line : lines) {
            for (int i = 0; i < widths.length; i++) {
                if (line.get(i).length() <= MAX_ALIGNED_CHARS) {
                    widths[i] = Math.max(widths[i], line.get(i).length());
                }
            }
        }
        List<String> table = new ArrayList<>();
        for (List<String> line : lines) {
            StringBuilder padded = new StringBuilder();
            for (int i = 0; i < widths.length; i++) {
                padded.append(line.get(i))
                        .append(" ".repeat(Math.max(0, widths[i] - line.get(i).length())))
                        .append(GAP);
            }
            table.add(padded.toString().stripTrailing());
        }
        return table;
    }

    /**
     * The header and the rows as records of CSV (RFC 4180) for programs, with the exact text of each value. An unknown
     * value is empty, and an empty text quoted.
     */
    public Stream<String> csv() {
        return csv(UnaryOperator.identity());
    }

    /**
     * Like {@link #csv()}, for spreadsheets and terminals. Text that could run as a formula gets an apostrophe before
     * it, and control characters other than line ends and tabs are escaped. Numbers stay as they are.
     */
    public Stream<String> spreadsheetCsv() {
        return csv(text -> NUMBER.matcher(text).matches()
                ? text
                : FORMULA_START.matcher(Untrusted.visibleText(text)).replaceAll("'"));
    }

    private Stream<String> csv(UnaryOperator<String> guard) {
        return Stream.concat(Stream.of(columns), rows.stream())
                .map(row -> row.stream()
                        .map(value -> value == null ? "" : csvField(guard.apply(plain(value))))
                        .collect(Collectors.joining(",")));
    }

    private static String csvField(String text) {
        boolean needsQuotes = text.isEmpty() || text.chars().anyMatch(c -> ",\"\r\n".indexOf(c) >= 0);
        return needsQuotes ? '"' + text.replace("\"", "\"\"") + '"' : text;
    }

    private static String text(@Nullable Object value) {
        return value == null ? NOTHING : Untrusted.visible(plain(value));
    }

    private static String plain(Object value) {
        if (value instanceof Double number && Double.isFinite(number)) {
            return BigDecimal.valueOf(number).toPlainString();
        }
        return value instanceof List<?> list
                ? list.stream().map(Object::toString).collect(Collectors.joining(","))
                : value.toString();
    }
}
