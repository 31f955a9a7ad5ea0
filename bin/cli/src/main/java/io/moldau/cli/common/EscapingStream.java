package io.moldau.cli.common;

import io.moldau.report.Untrusted;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Prints in UTF-8, and escapes the control characters in text, so that a name in any message cannot drive a terminal.
 * Line ends, tabs and the colours of {@link Console#colored} pass, and so does what is written as bytes.
 */
public class EscapingStream extends PrintStream {

    private static final Pattern COLOR = Pattern.compile("\u001b\\[(0|3[1-6])m");

    private final boolean escapes;

    /** @param escapes false for data that goes to a file or a pipe */
    EscapingStream(OutputStream target, boolean flushesLines, boolean escapes) {
        super(target, flushesLines, StandardCharsets.UTF_8);
        this.escapes = escapes;
    }

    /** In a subclass, {@code println} and {@code printf} print their text through this method. */
    @Override
    public final void print(@Nullable String text) {
        super.print(escapes && text != null ? escaped(text) : text);
    }

    @Override
    public final void print(@Nullable Object value) {
        print(String.valueOf(value));
    }

    private static String escaped(String text) {
        StringBuilder shown = new StringBuilder();
        int from = 0;
        for (Matcher color = COLOR.matcher(text); color.find(); from = color.end()) {
            shown.append(Untrusted.visibleText(text.substring(from, color.start())))
                    .append(color.group());
        }
        return shown.append(Untrusted.visibleText(text.substring(from))).toString();
    }
}
