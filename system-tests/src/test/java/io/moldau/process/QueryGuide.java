package io.moldau.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The guide to queries, whose examples tests run. */
public record QueryGuide(String text) {
    private static final Pattern EXAMPLE = Pattern.compile("(\\$ moldau query \"([^\"]+)\"\n)[^`]*");

    public static QueryGuide read() throws IOException {
        return new QueryGuide(Files.readString(Path.of("../docs/operate/sql.md")));
    }

    /** The SQL of the examples, in order. */
    public List<String> queries() {
        return EXAMPLE.matcher(text).results().map(example -> example.group(2)).toList();
    }

    /** The text with other output below each example. */
    public String withOutputs(List<String> outputs) {
        Iterator<String> next = outputs.iterator();
        return EXAMPLE.matcher(text).replaceAll(example -> Matcher.quoteReplacement(example.group(1) + next.next()));
    }
}
