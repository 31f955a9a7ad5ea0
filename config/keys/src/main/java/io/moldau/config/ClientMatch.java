package io.moldau.config;

import java.util.List;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.Nullable;

/**
 * One condition of a subscription, such as {@code client_id=orders-.*}. The pattern has Java's syntax, as in Kafka.
 * Clients choose the text, and a loop does the matching, so its effort is bounded.
 */
record ClientMatch(String selector, Pattern pattern) {

    private static final List<String> SELECTORS = List.of(
            "client_id",
            "client_instance_id",
            "client_software_name",
            "client_software_version",
            "client_source_address",
            "client_source_port");

    /** Java's matcher may need frames of the stack for each character. */
    private static final int MAX_LENGTH = 256;

    private static final int MAX_READS = 100_000;

    /** @throws IllegalArgumentException with the reason, if the text is no condition */
    static ClientMatch parse(String text) {
        String[] parts = text.split("=", -1);
        if (parts.length != 2 || parts[1].isEmpty() || !SELECTORS.contains(parts[0].strip())) {
            throw new IllegalArgumentException(
                    "each element must be selector=pattern, with one of " + String.join(", ", SELECTORS));
        }
        try {
            return new ClientMatch(parts[0].strip(), Pattern.compile(parts[1].strip()));
        } catch (PatternSyntaxException e) {
            throw new IllegalArgumentException(parts[1] + " is no regular expression: " + e.getDescription(), e);
        }
    }

    /** False for a text that is missing, too long or too costly. */
    boolean matches(@Nullable String text) {
        try {
            return text != null
                    && text.length() <= MAX_LENGTH
                    && pattern.matcher(new Rationed(text)).matches();
        } catch (IllegalStateException tooCostly) {
            return false;
        }
    }

    /** A text that may be read only so often. */
    private static final class Rationed implements CharSequence {
        private final String text;
        private int reads;

        Rationed(String text) {
            this.text = text;
        }

        @Override
        public char charAt(int index) {
            if (++reads > MAX_READS) {
                throw new IllegalStateException("too many reads");
            }
            return text.charAt(index);
        }

        @Override
        public int length() {
            return text.length();
        }

        @Override
        public CharSequence subSequence(int start, int end) {
            return text.subSequence(start, end);
        }

        @Override
        public String toString() {
            return text;
        }
    }
}
