package io.moldau.server.logging;

import io.moldau.protocol.runtime.system.PlainLogs;
import io.moldau.report.Untrusted;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/**
 * The log output of commands that run no broker: warnings and errors, on standard error. Logback would take longer to
 * start than most of them run; {@link LogSetup} brings it back for brokers.
 */
public final class StderrLogs extends PlainLogs {

    private static final String PROVIDER = "slf4j.provider";

    /** It warns in a container without a network card, and then names its channels by chance. */
    static final String NETTY_WITHOUT_CARD = "io.netty.util.internal.MacAddressUtil";

    /** Replaces Logback. Has no effect after the first logger is created. */
    public static void use() {
        System.setProperty(PROVIDER, StderrLogs.class.getName());
        System.setProperty("slf4j.internal.verbosity", "WARN"); // it would report its choice
    }

    /** Selects Logback again. */
    static void yieldToLogback() {
        System.clearProperty(PROVIDER);
    }

    @Override
    protected boolean shows(String logger, Level level) {
        return level == Level.ERROR || (level == Level.WARN && !logger.equals(NETTY_WITHOUT_CARD));
    }

    @Override
    protected void write(String logger, Level level, String message, @Nullable Throwable cause) {
        StringWriter entry = new StringWriter();
        entry.write(level + " " + message + " (" + logger + ")\n");
        if (cause != null) {
            cause.printStackTrace(new PrintWriter(entry));
        }
        System.err.print(Untrusted.visibleText(entry.toString()));
    }
}
