package io.moldau.cli.kafka;

import io.moldau.cli.common.Failure;
import io.moldau.cli.common.PlanFile;
import io.moldau.config.file.TextFile;
import io.moldau.protocol.api.TopicPartition;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The CSV file of {@code kafka-consumer-groups --reset-offsets --from-file}, also as a spreadsheet saves it. */
final class OffsetFile {

    /** A field and what ends it, for each separator. The comma is first, as a name in Kafka's files may have others. */
    private static final List<Pattern> FIELDS = Stream.of(",", ";", "\t")
            .map(separator ->
                    Pattern.compile("\\G[\\h&&[^S]]*+(?:\"((?:[^\"]++|\"\")*+)\"[\\h&&[^S]]*+|([^\"S]*+))(S|\\z)"
                            .replace("S", separator)))
            .toList();

    /** Rows without values, and the line in which Excel names the separator. */
    private static final Pattern EMPTY = Pattern.compile("[\\h,;\"]*+|\"?sep=.\"?");

    private static final Pattern HEADER = Pattern.compile("(?i)(group([ _.-]?id)?,)?topic,partition,(new[ _-])?offset");
    private static final Pattern TRAILING_BLANKS = Pattern.compile("(?<!\\h)\\h++\\z");

    /** Those of a spreadsheet, which may write its empty ones too. */
    private static final int MAX_COLUMNS = 16_384;

    private static final int MAX_LINES = 500_000;

    private OffsetFile() {}

    /**
     * The offsets in a file, by group.
     *
     * @param groups those that the command names; if it is one, the file need not name it
     * @throws Failure if a line has another form
     */
    static Map<String, Map<TopicPartition, Long>> read(Path file, List<String> groups, Consumer<String> warnings) {
        String form = (groups.size() == 1 ? "" : "group,") + "topic,partition,offset";
        Map<String, Map<TopicPartition, Long>> plans = new TreeMap<>();
        Map<List<Object>, Integer> lineOf = new HashMap<>();
        List<String> lines = TextFile.read(file, PlanFile.MAX_BYTES)
                .lines()
                .limit(MAX_LINES + 1)
                .toList();
        if (lines.size() > MAX_LINES) {
            throw new Failure(file + " has more than " + MAX_LINES + " lines; split it into several files");
        }
        int columns = 0;
        int number = 0;
        for (String line : lines) {
            String place = TextFile.place(file, ++number);
            List<String> row = row(line);
            if (EMPTY.matcher(line).matches()
                    || HEADER.matcher(String.join(",", row)).matches()) {
                continue;
            }
            if (row.size() != 4 && (row.size() != 3 || groups.size() != 1)) {
                throw new Failure(place + " does not have the form " + form + ": " + quoted(line));
            }
            // Otherwise orders,0,1,234 would pass for an offset of another group.
            if (columns != 0 && columns != row.size()) {
                throw new Failure(place + " has " + row.size() + " fields, and the lines before it have " + columns);
            }
            columns = row.size();
            String group = columns == 4 ? row.get(0) : groups.get(0);
            var partition =
                    new TopicPartition(row.get(columns - 3), (int) number(place, "partition", row.get(columns - 2), 9));
            plans.computeIfAbsent(group, name -> new TreeMap<>())
                    .put(partition, number(place, "offset", row.get(columns - 1), 18));
            Integer earlier = lineOf.put(List.of(group, partition), number);
            if (earlier != null) {
                warnings.accept(place + ": " + partition + " is also in line " + earlier + "; the later one counts");
            }
        }
        if (plans.isEmpty()) {
            throw new Failure(file + " has no line of the form " + form);
        }
        return plans;
    }

    /** The fields, by the first separator that gives three or four, without empty ones at the end; otherwise none. */
    private static List<String> row(String line) {
        for (Pattern pattern : FIELDS) {
            List<String> fields = new ArrayList<>();
            Matcher field = pattern.matcher(line);
            boolean isWhole = false;
            while (!isWhole && fields.size() < MAX_COLUMNS && field.find()) {
                String text = field.group(1) != null
                        ? field.group(1).replace("\"\"", "\"")
                        : TRAILING_BLANKS.matcher(field.group(2)).replaceFirst("");
                fields.add(text);
                isWhole = field.group(3).isEmpty();
            }
            while (!fields.isEmpty() && fields.get(fields.size() - 1).isEmpty()) {
                fields.remove(fields.size() - 1);
            }
            if (isWhole && (fields.size() == 3 || fields.size() == 4) && !fields.contains("")) {
                return fields;
            }
        }
        return List.of();
    }

    private static long number(String place, String name, String field, int maxDigits) {
        // A program may write 3.0; but 3.000 may be three thousand.
        String text = field.strip().replaceFirst("\\.00?$", "");
        if (text.isEmpty() || text.length() > maxDigits || !text.chars().allMatch(c -> c >= '0' && c <= '9')) {
            throw new Failure(place + ": the " + name + " " + quoted(text) + " must be 1 to " + maxDigits
                    + " digits, without a sign, separators or an exponent");
        }
        return Long.parseLong(text);
    }

    private static String quoted(String text) {
        return "'" + (text.length() > 80 ? text.substring(0, 80) + "..." : text) + "'";
    }
}
