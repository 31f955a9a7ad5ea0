package io.moldau.release;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.util.Locale;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * The shapes of JSON documents, as lines of source, path and type: {@code topic list: [].topic string}. The type null
 * stands for any, because a field may have a value in one run and none in the next.
 */
final class Fields {

    private static final JsonMapper MAPPER = new JsonMapper();
    private static final String ANY = "null";

    private final NavigableSet<String> lines = new TreeSet<>();

    /** Adds one document, or one of each line. */
    void add(String source, String json) throws IOException {
        try (MappingIterator<JsonNode> documents =
                MAPPER.readerFor(JsonNode.class).readValues(MAPPER.createParser(json))) {
            while (documents.hasNextValue()) {
                add(source + ": ", documents.nextValue());
            }
        }
    }

    private void add(String path, JsonNode node) {
        if (node.isObject() && !node.isEmpty()) {
            node.properties().forEach(field -> add(path + "." + field.getKey(), field.getValue()));
        } else if (node.isArray() && !node.isEmpty()) {
            node.forEach(element -> add(path + "[]", element));
        } else if (node.isArray()) {
            lines.add(path + "[] " + ANY);
        } else {
            lines.add(path + " "
                    + (node.isObject() ? ANY : node.getNodeType().name().toLowerCase(Locale.ROOT)));
        }
    }

    NavigableSet<String> lines() {
        return lines;
    }

    /** Whether a document had the field of this line, with its type. */
    boolean has(String line) {
        String path = line.substring(0, line.lastIndexOf(' '));
        if (line.endsWith(" " + ANY)) {
            return hasPrefix(path + " ") || hasPrefix(path + ".") || hasPrefix(path + "[");
        }
        // Only a field that never had a value may still have this type.
        return lines.contains(line)
                || (lines.contains(path + " " + ANY)
                        && lines.subSet(path + " ", path + "!").size() == 1);
    }

    private boolean hasPrefix(String prefix) {
        String next = lines.ceiling(prefix);
        return next != null && next.startsWith(prefix);
    }
}
