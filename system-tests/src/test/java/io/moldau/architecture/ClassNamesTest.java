package io.moldau.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** A name means one class. Reads the source tree, which also has the modules that are not on this class path. */
class ClassNamesTest {
    private static final Pattern MAIN_CLASS = Pattern.compile("/src/main/java/io/moldau/(\\w+)/(?:.*/)?(\\w+)\\.java$");

    /** Released API. */
    private static final String EXCEPTION = "consumer: OffsetAndTimestamp";

    @Test
    void noNameOccursTwiceBelowOnePackageOfMoldau() {
        Map<String, List<File>> byName = new TreeMap<>();
        collect(new File(".."), byName);
        byName.values().removeIf(files -> files.size() == 1);

        assertThat(byName).containsOnlyKeys(EXCEPTION);
        assertThat(byName.get(EXCEPTION)).hasSize(2);
    }

    private static void collect(File directory, Map<String, List<File>> byName) {
        for (File file : Objects.requireNonNullElse(directory.listFiles(), new File[0])) {
            Matcher main = MAIN_CLASS.matcher(file.getPath().replace(File.separatorChar, '/'));
            if (main.find()) {
                byName.computeIfAbsent(main.group(1) + ": " + main.group(2), name -> new ArrayList<>())
                        .add(file);
            } else if (!file.getName().startsWith(".") && !file.getName().equals("target")) {
                collect(file, byName);
            }
        }
    }
}
