package io.moldau.embedded.runtime;

import io.moldau.protocol.runtime.system.PlainLogs;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/**
 * Passes the brokers' log lines to {@link System.Logger}, which every logging library can receive. The system property
 * {@code moldau.embedded.log} names the lowest level; the default is ERROR, as a test that stops brokers causes many
 * warnings.
 */
public final class TestLogs extends PlainLogs {

    private static final Level LOWEST =
            Level.valueOf(System.getProperty("moldau.embedded.log", "ERROR").toUpperCase(Locale.ROOT));

    /** For SLF4J. */
    public TestLogs() {}

    @Override
    protected boolean shows(String logger, Level level) {
        return level.toInt() >= LOWEST.toInt();
    }

    @Override
    protected void write(String logger, Level level, String message, @Nullable Throwable cause) {
        var same = level == Level.WARN ? System.Logger.Level.WARNING : System.Logger.Level.valueOf(level.name());
        System.getLogger(logger).log(same, message, cause);
    }
}
