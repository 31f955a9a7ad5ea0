package io.moldau.config.file;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.moldau.config.ConfigException;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Reads a {@link TextFile} of properties. Kafka's broker and tools take each byte of such a file for a character, so
 * that a letter in UTF-8 becomes two or more. Where a value must mean the same here, this class does that too.
 */
public final class PropertiesFile {

    static final int MAX_BYTES = 4 << 20;

    private static final Pattern BLANK_OR_COMMENT = Pattern.compile("[ \t\f]*+(?:[#!]|\\z)");

    private final Path file;
    private final Consumer<String> warnings;
    private final Properties properties = new Properties();
    private final Map<String, Integer> lineOfKey = new HashMap<>();

    private PropertiesFile(Path file, Consumer<String> warnings) {
        this.file = file;
        this.warnings = warnings;
    }

    /**
     * The properties of a broker, whose values all mean what they mean to Kafka.
     *
     * @param warnings gets what may not be meant as it is read, without the values
     * @throws ConfigException if the file cannot be read
     */
    public static Properties ofBroker(Path file, Consumer<String> warnings) {
        return read(file, key -> true, warnings);
    }

    /** @param isLatin1 the keys whose values have a character for each byte, unless the file is in UTF-16 */
    static Properties read(Path file, Predicate<String> isLatin1, Consumer<String> warnings) {
        byte[] bytes = TextFile.bytes(file, MAX_BYTES);
        boolean isWide = TextFile.utf16(bytes, bytes.length) != null;
        String text =
                isWide ? TextFile.decode(file.toString(), bytes) : TextFile.withoutMarks(new String(bytes, ISO_8859_1));
        List<String> lines = TextFile.withoutNul(file, text).lines().toList();
        PropertiesFile reader = new PropertiesFile(file, warnings);
        for (int next = 0; next < lines.size(); ) {
            int first = next++;
            if (BLANK_OR_COMMENT.matcher(lines.get(first)).lookingAt()) {
                continue;
            }
            while (next < lines.size() && isContinued(lines.get(next - 1))) {
                next++;
            }
            String setting = String.join("\n", lines.subList(first, next)) + "\n";
            reader.add(isWide ? setting : reader.decoded(setting, first + 1, isLatin1), first + 1);
        }
        return reader.properties;
    }

    private static boolean isContinued(String line) {
        int end = line.length();
        while (end > 0 && line.charAt(end - 1) == '\\') {
            end--;
        }
        return (line.length() - end) % 2 == 1;
    }

    private String decoded(String setting, int line, Predicate<String> isLatin1) {
        String letters = TextFile.letters(setting);
        if (letters.equals(setting)) {
            return setting;
        }
        for (String key : parse(letters, line).stringPropertyNames()) {
            if (isLatin1.test(key)) {
                if (letters.length() < setting.length()) {
                    warnings.accept(TextFile.place(file, line) + ": " + key + " has letters in UTF-8, which are read"
                            + " byte by byte, as Kafka does. That fits only a value that is read so elsewhere too."
                            + " To mean the letters themselves, write them as escapes: \\u00fc for \u00fc");
                }
                return setting;
            }
        }
        return letters;
    }

    private void add(String setting, int line) {
        Properties one = parse(setting, line);
        for (String key : one.stringPropertyNames()) {
            Integer earlier = lineOfKey.put(key, line);
            if (earlier != null) {
                warnings.accept(TextFile.place(file, line) + ": " + key + " is also set in line " + earlier
                        + "; the later one counts");
            }
        }
        properties.putAll(one);
    }

    private Properties parse(String setting, int line) {
        Properties one = new Properties();
        try {
            one.load(new StringReader(setting));
        } catch (IOException | IllegalArgumentException e) {
            throw new ConfigException(
                    TextFile.place(file, line) + ": a \\u lacks its four hex digits; write a backslash as \\\\", e);
        }
        return one;
    }
}
