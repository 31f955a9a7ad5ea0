package io.moldau.server.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import io.moldau.broker.security.acl.Access;
import io.moldau.controller.cluster.StateChanges;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;
import org.slf4j.helpers.MessageFormatter;

/**
 * Keeps the log from growing at the rate of a client's requests. In each window it passes a few lines with the same text,
 * and, from the parts that serve clients, a bounded number from the same statement. It counts the others, and logs their
 * number when the window ends. Lines of the level DEBUG and below are not limited. Safe from any thread.
 */
final class RepeatLimit extends TurboFilter {
    static final int WINDOW_SECONDS = 10;
    static final int EQUAL_LINES = 3;
    static final int SIMILAR_LINES = 200;

    /** Bounds the memory of a window. */
    private static final int MAX_COUNTED = 20_000;

    /**
     * A client chooses the names in their lines. Elsewhere each line is about a partition or a file, and an operator needs
     * them all.
     */
    private static final List<String> SERVING_CLIENTS = List.of(
            "io.moldau.broker.api.",
            "io.moldau.broker.coordinator.group.",
            "io.moldau.broker.coordinator.txn.",
            "io.moldau.broker.log.LogReader",
            "io.moldau.broker.network.",
            "io.moldau.broker.partition.BucketReads",
            "io.moldau.broker.security.acl.PluginAuthorizer",
            "io.moldau.broker.security.credentials.",
            "io.moldau.broker.share.",
            "io.moldau.broker.telemetry.",
            "io.moldau.broker.tier.read.",
            "io.moldau.http.HttpConnection",
            "io.moldau.http.HttpPort",
            "io.moldau.http.Sessions",
            "io.moldau.plugins.",
            "io.netty.");

    private static final String OMITTED = "omitted {} lines within {} s such as: {}";

    /** A statement's format, or a line's text. */
    private record Source(Logger logger, String words) {}

    private static final class Omitted {
        private final Level level;
        private final String example;
        private long lines;

        Omitted(Level level, String example) {
            this.level = level;
            this.example = example;
        }
    }

    private final Consumer<Runnable> afterWindow;
    private Map<Source, Integer> texts = new HashMap<>();
    private Map<Source, Integer> statements = new HashMap<>();
    private Map<Source, Omitted> omitted = new LinkedHashMap<>();

    /** @param afterWindow runs a task in {@link #WINDOW_SECONDS}, on another thread */
    RepeatLimit(Consumer<Runnable> afterWindow) {
        this.afterWindow = afterWindow;
    }

    @Override
    public FilterReply decide(
            @Nullable Marker marker,
            Logger logger,
            Level level,
            @Nullable String format,
            Object @Nullable [] arguments,
            @Nullable Throwable cause) {
        // The changes of partitions are put together later, by the log's own thread.
        if (format == null
                || !level.isGreaterOrEqual(Level.INFO)
                || !level.isGreaterOrEqual(logger.getEffectiveLevel())
                || format.equals(OMITTED)
                || (arguments != null && arguments.length == 1 && arguments[0] instanceof StateChanges.Line)) {
            return FilterReply.NEUTRAL;
        }
        String text = MessageFormatter.arrayFormat(format, arguments).getMessage();
        return admits(logger, level, format, text) ? FilterReply.NEUTRAL : FilterReply.DENY;
    }

    private synchronized boolean admits(Logger logger, Level level, String format, String text) {
        if (texts.isEmpty()) {
            afterWindow.accept(this::endWindow);
        }
        Source statement = new Source(logger, format);
        Source line = new Source(logger, text);
        boolean isRepeated = count(texts, line) > EQUAL_LINES;
        if (!isRepeated
                && (SERVING_CLIENTS.stream().noneMatch(logger.getName()::startsWith)
                        || count(statements, statement) <= SIMILAR_LINES)) {
            return true;
        }
        // The audit log says of each denial how often it has happened.
        omitted.computeIfAbsent(
                        logger.getName().equals(Access.LOGGER) ? line : statement, any -> new Omitted(level, text))
                .lines++;
        return false;
    }

    private static int count(Map<Source, Integer> counts, Source source) {
        return counts.size() < MAX_COUNTED || counts.containsKey(source) ? counts.merge(source, 1, Integer::sum) : 1;
    }

    /** Logs what this window has omitted, and begins the next. */
    void endWindow() {
        Map<Source, Omitted> due;
        synchronized (this) {
            due = omitted;
            omitted = new LinkedHashMap<>();
            texts = new HashMap<>();
            statements = new HashMap<>();
        }
        due.forEach((source, left) -> source.logger()
                .log(
                        null,
                        Logger.FQCN,
                        Level.toLocationAwareLoggerInteger(left.level),
                        OMITTED,
                        new Object[] {left.lines, WINDOW_SECONDS, left.example},
                        null));
    }
}
