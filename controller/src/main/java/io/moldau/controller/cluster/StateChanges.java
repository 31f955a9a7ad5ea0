package io.moldau.controller.cluster;

import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * How log lines describe changes of a partition's leader and ISR. Controller and brokers use the same words, so that
 * one search finds all lines about a failover.
 */
public final class StateChanges {

    /** The logger of state-change.log, under the name that it has in Kafka. */
    public static final String LOGGER = "state.change.logger";

    private StateChanges() {}

    /**
     * Logs a line at INFO, which the log's own thread may put together later: a failover has lines for each partition.
     *
     * @param text uses only values that never change
     */
    public static void info(Logger log, Supplier<String> text) {
        log.info("{}", new Line(text));
    }

    /** The only argument of such a line. */
    public record Line(Supplier<String> text) {
        @Override
        public String toString() {
            return text.get();
        }
    }

    /** The brokers as {@code 1,2,3}, or {@code none}. */
    public static String ids(List<Integer> brokers) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < brokers.size(); i++) {
            text.append(i == 0 ? "" : ",").append(brokers.get(i).intValue());
        }
        return brokers.isEmpty() ? "none" : text.toString();
    }

    /** The change as {@code 1,2,3 -> 1,2}. */
    public static String change(List<Integer> before, List<Integer> after) {
        return ids(before) + " -> " + ids(after);
    }
}
