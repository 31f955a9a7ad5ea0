package io.moldau.report;

import java.util.regex.Pattern;

/**
 * Escapes client-supplied text, such as a group id or a client id, for terminals and shells.
 */
public final class Untrusted {

    /** Text that needs no quotes in a shell, except for reserved words. */
    private static final Pattern PLAIN = Pattern.compile("[A-Za-z0-9_./:@%+,-]+");

    private Untrusted() {}

    /**
     * Whether a terminal or an editor acts on a character, or hides it: a control character, a line separator, a mark
     * that reorders the text around it, or a blank without width. Joiners are not, as scripts and emoji need them.
     */
    public static boolean isControl(int character) {
        return Character.isISOControl(character) || (character >= 0x61c && isUnseenMark(character));
    }

    private static boolean isUnseenMark(int character) {
        return switch (character) {
            case 0x061c, 0x200b, 0x200e, 0x200f, 0xfeff -> true;
            default -> (character >= 0x2028 && character <= 0x202e) || (character >= 0x2066 && character <= 0x2069);
        };
    }

    /** Escapes {@link #isControl control characters} for a terminal, for example as {@code \n} or {@code \x1b}. */
    public static String visible(String text) {
        return visible(text, "");
    }

    /** Like {@link #visible(String)}, but keeps line ends and tabs. */
    public static String visibleText(String text) {
        return visible(text, "\n\t");
    }

    /** Each line of the log passes here, so text without a control character is not copied. */
    private static String visible(String text, String kept) {
        StringBuilder shown = null;
        int copied = 0;
        for (int i = 0; i < text.length(); i++) {
            char character = text.charAt(i);
            if (isControl(character) && kept.indexOf(character) < 0) {
                shown = shown == null ? new StringBuilder() : shown;
                shown.append(text, copied, i).append('\\').append(escape(character));
                copied = i + 1;
            }
        }
        return shown == null ? text : shown.append(text, copied, text.length()).toString();
    }

    /** The text as one word of a command for bash or zsh, quoted where that is necessary. */
    public static String word(String text) {
        if (PLAIN.matcher(text).matches()) {
            return text;
        }
        return text.chars().anyMatch(Untrusted::isControl)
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
