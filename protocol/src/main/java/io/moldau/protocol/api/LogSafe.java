package io.moldau.protocol.api;

import org.jspecify.annotations.Nullable;

/** Makes texts that clients have chosen safe for a log line. Stateless. */
public final class LogSafe {

    private static final int MAX_LENGTH = 300;

    private LogSafe() {}

    /** The reason that a client gives for a request (KIP-800). */
    public static String reason(@Nullable String reason) {
        return reason == null ? "no reason given" : "reason: " + safe(reason);
    }

    /** The text with every character escaped except printable ASCII, and truncated if it is long. */
    public static String safe(String text) {
        StringBuilder safe = new StringBuilder();
        for (int i = 0; i < text.length() && safe.length() < MAX_LENGTH; i++) {
            char c = text.charAt(i);
            if (c >= ' ' && c < 0x7f && c != '\\') {
                safe.append(c);
            } else {
                safe.append(String.format("\\u%04x", (int) c));
            }
        }
        return safe.toString();
    }
}
