package io.moldau.protocol.transport;

/**
 * Whether the connection rate limits admit a new connection, and the delay that they impose.
 *
 * @param delayMs if the connection is admitted, how long its listener accepts no further one; otherwise how long the
 *     connection stays open, unread
 */
public record Admission(boolean isAdmitted, int delayMs) {

    /** No limit is exceeded. */
    public static final Admission AT_ONCE = new Admission(true, 0);
}
