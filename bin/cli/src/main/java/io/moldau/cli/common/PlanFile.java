package io.moldau.cli.common;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import io.moldau.config.file.TextFile;
import io.moldau.report.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A JSON file of Kafka's tools: an object with one list of partitions or topics. */
public final class PlanFile {

    /** The limit of a plan, in JSON or CSV. */
    public static final int MAX_BYTES = 32 << 20;

    /** Ten for each of 200,000 partitions. More would not fit the heap of a command. */
    private static final int MAX_VALUES = 2_000_000;

    private PlanFile() {}

    /**
     * An element of the list.
     *
     * @param place the file and the line, for messages
     * @param example of the whole file
     */
    public record Entry(String place, Map<?, ?> fields, String example) {

        /** The value of a field; a failure unless it is text. */
        public String text(String field) {
            if (fields.get(field) instanceof String text) {
                return text;
            }
            throw lacks(field, "text in quotes");
        }

        /** The value of a field; a failure unless it is an {@code int}. */
        public int integer(String field) {
            if (fields.get(field) instanceof Integer number) {
                return number;
            }
            throw lacks(field, "a whole number" + remedyFor(fields.get(field)));
        }

        /** Completes "a whole number" for a value that is none, or is too large; empty if it is not even similar. */
        public static String remedyFor(@Nullable Object value) {
            if (value instanceof Number) {
                return value.toString().matches("-?\\d+")
                        ? " with fewer digits"
                        : " without a decimal point or an exponent";
            }
            return value instanceof String ? " without quotes" : "";
        }

        /** The value of a field; a failure unless it is a {@code long}. */
        public long longInteger(String field) {
            return fields.get(field) instanceof Long number ? number : integer(field);
        }

        /** The failure for a field that is missing, or is not of this kind. */
        public Failure lacks(String field, String kind) {
            return new Failure(place + ": \"" + field + "\" "
                    + (fields.containsKey(field) ? "must be " + kind : "is missing") + "; the form is " + example);
        }
    }

    /**
     * The elements of the list; at least one.
     *
     * @param list the name of the list
     * @param example of the whole file, for messages
     * @throws Failure if the file has another form
     */
    public static List<Entry> read(Path file, String list, String example, Consumer<String> warnings) {
        String text = TextFile.read(file, MAX_BYTES);
        List<Entry> entries = new ArrayList<>();
        try (JsonParser parser = new JsonFactory().createParser(text)) {
            List<Integer> lines = linesOfElements(file, parser, list, warnings);
            if (Json.read(text) instanceof Map<?, ?> document && document.get(list) instanceof List<?> elements) {
                for (Object element : elements) {
                    String place = TextFile.place(file, lines.get(entries.size()));
                    entries.add(new Entry(place, element instanceof Map<?, ?> fields ? fields : Map.of(), example));
                }
            }
        } catch (JsonProcessingException e) {
            String line =
                    e.getLocation() == null ? "" : " in line " + e.getLocation().getLineNr();
            throw new Failure(file + " is not JSON" + line + ": " + Json.explain(e), e);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (entries.isEmpty()) {
            throw new Failure(file + " does not have the form " + example);
        }
        return entries;
    }

    /** Also finds what a reader of values passes over: a name that an object has twice, and a second document. */
    private static List<Integer> linesOfElements(Path file, JsonParser parser, String list, Consumer<String> warnings)
            throws IOException {
        List<Integer> lines = new ArrayList<>();
        Deque<Map<String, Integer>> open = new ArrayDeque<>();
        String section = "";
        int values = 0;
        for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
            int line = parser.currentTokenLocation().getLineNr();
            if (token == JsonToken.FIELD_NAME) {
                Integer earlier = open.element().put(parser.currentName(), line);
                if (earlier != null) {
                    warnings.accept(TextFile.place(file, line) + ": \"" + parser.currentName()
                            + "\" is also set in line " + earlier + "; the later one counts");
                }
                section = open.size() == 1 ? parser.currentName() : section;
                if (open.size() == 1 && section.equals(list)) {
                    lines.clear();
                }
            } else if (token.isStructEnd()) {
                open.pop();
            } else if (++values > MAX_VALUES) {
                throw new Failure(file + " has more than " + MAX_VALUES + " values; split it into several plans");
            } else {
                if (open.size() == 2 && section.equals(list)) {
                    lines.add(line);
                }
                if (token.isStructStart()) {
                    open.push(new HashMap<>());
                }
            }
            if (open.isEmpty()) {
                break;
            }
        }
        if (parser.nextToken() != null) {
            throw new Failure(TextFile.place(file, parser.currentTokenLocation().getLineNr())
                    + ": a second document begins; keep only the one that you mean");
        }
        return lines;
    }
}
