package io.moldau.chaos.suite;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A line of {@code .ci/long-tests}.
 *
 * @param name the simple name of a test class
 * @param options for its JVM
 */
record Entry(String part, String name, List<String> options) {

    /** The part whose tests assert durations. It runs only if it is named. */
    static final String TIMED = "timed";

    static List<Entry> readAll(Path root) throws IOException {
        List<Entry> entries = new ArrayList<>();
        String part = "";
        for (String line : Files.readAllLines(root.resolve(".ci/long-tests"))) {
            List<String> words = List.of(line.replaceFirst("#.*", "").strip().split("\\s+", -1));
            String first = words.get(0);
            if (first.startsWith("[")) {
                part = first.substring(1, first.length() - 1);
            } else if (!first.isEmpty()) {
                entries.add(new Entry(part, first, words.subList(1, words.size())));
            }
        }
        return entries;
    }

    boolean isTimed() {
        return part.equals(TIMED);
    }

    /** Whether it runs in virtual time: it then needs a core all the time, and the load cannot change its result. */
    boolean isSimulated() {
        return part.startsWith("sim-");
    }
}
