package io.moldau.report.action;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Builds a {@code moldau} command that a POSIX shell passes on unchanged, whatever its names and values hold. */
final class ShellCommand {

    private static final Pattern PLAIN = Pattern.compile("[A-Za-z0-9_./:@%+,-][A-Za-z0-9_./:@%+,=-]*");

    /** A terminal acts on these when they are pasted, or hides them. A line feed is safe between quotes. */
    private static final Pattern UNSEEN = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}&&[^\\n]]+");

    private final String name;
    private final List<String> operands = new ArrayList<>();
    private final List<String> options = new ArrayList<>();

    ShellCommand(String name) {
        this.name = name;
    }

    ShellCommand operand(Object value) {
        operands.add(value.toString());
        return this;
    }

    ShellCommand flag(String flag) {
        options.add(flag);
        return this;
    }

    /** Adds an option, unless its value is null. */
    ShellCommand option(String option, @Nullable Object value) {
        if (value != null) {
            String text = value.toString();
            options.add(option + (text.startsWith("-") ? "=" : " ") + word(text));
        }
        return this;
    }

    @Override
    public String toString() {
        Stream<String> words = operands.stream().map(ShellCommand::word);
        Stream<String> all = operands.stream().anyMatch(operand -> operand.startsWith("-"))
                ? Stream.concat(options.stream(), Stream.concat(Stream.of("--"), words))
                : Stream.concat(words, options.stream());
        return all.collect(Collectors.joining(" ", "moldau " + name + " ", ""));
    }

    /** Not {@link io.moldau.report.Untrusted#word}: dash does not know its {@code $'...'}. */
    private static String word(String text) {
        if (PLAIN.matcher(text).matches()) {
            return text;
        }
        return "'"
                + UNSEEN.matcher(text.replace("'", "'\\''"))
                        .replaceAll(found -> Matcher.quoteReplacement("'\"$(printf '" + octal(found.group()) + "')\"'"))
                + "'";
    }

    private static String octal(String text) {
        StringBuilder escapes = new StringBuilder();
        for (byte each : text.getBytes(StandardCharsets.UTF_8)) {
            escapes.append(String.format("\\%03o", each & 0xff));
        }
        return escapes.toString();
    }
}
