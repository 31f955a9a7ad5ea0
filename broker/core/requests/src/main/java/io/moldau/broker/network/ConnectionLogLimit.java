package io.moldau.broker.network;

import io.moldau.protocol.runtime.Clock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the log lines about the unauthenticated and anonymous connections of one listener on one loop, so that the log
 * does not grow at the rate of a flood. The number of omitted lines precedes the next line. On that loop only.
 */
final class ConnectionLogLimit {
    private static final int LINES_PER_WINDOW = 10;
    private static final long WINDOW_MS = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(ConnectionLogLimit.class);

    private final Clock clock;
    private final String listener;
    private long windowEndMs = Long.MIN_VALUE;
    private long lines;

    ConnectionLogLimit(Clock clock, String listener) {
        this.clock = clock;
        this.listener = listener;
    }

    /** Counts a line, and returns whether the caller may log it. */
    boolean admitLine() {
        long nowMs = clock.monotonicMs();
        if (nowMs >= windowEndMs) {
            if (lines > LINES_PER_WINDOW) {
                LOG.info(
                        "omitted {} lines about unauthenticated connections on {}, until {} ms ago",
                        lines - LINES_PER_WINDOW,
                        listener,
                        nowMs - windowEndMs);
            }
            windowEndMs = nowMs + WINDOW_MS;
            lines = 0;
        }
        return ++lines <= LINES_PER_WINDOW;
    }
}
