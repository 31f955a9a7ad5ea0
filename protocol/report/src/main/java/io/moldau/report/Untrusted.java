package io.moldau.report;

import java.util.regex.Pattern;

/**
 * Escapes client-supplied text, such as a group id or a client id, for terminals and shells.
 */
public final class Untrusted {

    private static final Pattern CONTROL = Pattern.compile("\\p{Cntrl}", Pattern.UNICODE_CHARACTER_CLASS);

    private static final Pattern CONTROL_IN_TEXT =
            Pattern.compile("[\\p{Cntrl}&&[^\\n\\t]]", Pattern.UNICODE_CHARACTER_CLASS);

    /** Text that needs no quotes in a shell, except for reserved words. */
    private static final Pattern PLAIN = Pattern.compile("[A-Za-z0-9_./:@%+,-]+");

    private Untrusted() {}

    /** Escapes control characters for a terminal, for example as {@code \n} or {@code \x1b}. */
    public static String visible(String text) {
        return visible(text, CONTROL);
    }

    /** Like {@link #visible(String)}, but keeps line ends and tabs. */
    public static String visibleText(String text) {
        return visible(text, CONTROL_IN_TEXT);
    }

    private static String visible(String text, Pattern hidden) {
        return hidden.matcher(text)
                .replaceAll(found -> "\\\\" + escape(found.group().charAt(0)));
    }

    /** The text as one word of a command for bash or zsh, quoted where that is necessary. */
    public static String word(String text) {
        if (PLAIN.matcher(text).matches()) {
            return text;
        }
        return CONTROL.matcher(text).find()
                ? "$'" + visible(text.replace("\\", "\\\\").replace("'", "\\'")) + "'"
                : "'" + text.replace("'", "'\\''") + "'";
    }

    private static String escape(char control) {
        return switch (control) {
            case '\n' -> "n";
            case '\r' -> "r";
            case '\t' -> "t";
            default -> String.format(control < 0x80 ? "x%02x" : "u%04x", (int) control);
        };
    }
}
