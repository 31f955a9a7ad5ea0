package io.moldau.http;

import io.moldau.report.Untrusted;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/**
 * Writes samples in Prometheus' text format. All samples of a family have to follow each other, after one call of
 * {@link #family}. For one thread; {@link #flush} comes last.
 */
final class MetricsWriter {

    /** What a family measures. */
    enum Family {
        COUNTER,
        GAUGE,
        SUMMARY;

        private final String text = name().toLowerCase(java.util.Locale.ROOT);
    }

    private static final int BUFFER_CHARS = 16 << 10;

    /** A name that spells out an escape has its backslash escaped too: two names must not become one series. */
    private static final Pattern ESCAPE = Pattern.compile("\\\\u[0-9a-f]{4}");

    private final OutputStream out;
    private final StringBuilder buffer = new StringBuilder(BUFFER_CHARS + (4 << 10));

    /** Whether the labels of the current sample have begun. */
    private boolean labelled;

    MetricsWriter(OutputStream out) {
        this.out = out;
    }

    /**
     * Begins a family.
     *
     * @param help what it measures, in one line
     */
    void family(String name, Family type, String help) {
        buffer.append("# HELP ").append(name).append(' ').append(help).append('\n');
        buffer.append("# TYPE ").append(name).append(' ').append(type.text).append('\n');
    }

    /** Begins a sample: its {@link #label labels} follow, then its {@link #value value}. */
    MetricsWriter sample(String name) {
        buffer.append(name);
        labelled = false;
        return this;
    }

    /** Adds a label; characters that its name must not have become underscores. */
    MetricsWriter label(CharSequence name, CharSequence value) {
        buffer.append(labelled ? ',' : '{');
        labelled = true;
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            boolean letter = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
            boolean laterDigit = i > 0 && c >= '0' && c <= '9';
            buffer.append(letter || laterDigit ? c : '_');
        }
        buffer.append("=\"");
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            switch (c) {
                case '\n' -> buffer.append("\\n");
                case '"' -> buffer.append("\\\"");
                case '\\' ->
                    buffer.append(
                            ESCAPE.matcher(value).region(i, value.length()).lookingAt() ? escape(c) : "\\\\");
                default -> {
                    if (Untrusted.isControl(c)) {
                        buffer.append(escape(c));
                    } else {
                        buffer.append(c);
                    }
                }
            }
        }
        buffer.append('"');
        return this;
    }

    /** The format has no escape for a control character, so the label gets the six characters that Java has for it. */
    private static String escape(char c) {
        return String.format("\\\\u%04x", (int) c);
    }

    /** Ends a sample. */
    void value(long value) {
        endLabels();
        buffer.append(value);
        endLine();
    }

    /** Ends a sample. */
    void value(double value) {
        endLabels();
        if (Double.isInfinite(value)) {
            buffer.append(value > 0 ? "+Inf" : "-Inf");
        } else {
            buffer.append(value);
        }
        endLine();
    }

    private void endLabels() {
        buffer.append(labelled ? "} " : " ");
    }

    private void endLine() {
        buffer.append('\n');
        if (buffer.length() >= BUFFER_CHARS) {
            flush();
        }
    }

    /** Writes what is buffered. */
    void flush() {
        try {
            out.write(buffer.toString().getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        buffer.setLength(0);
    }
}
