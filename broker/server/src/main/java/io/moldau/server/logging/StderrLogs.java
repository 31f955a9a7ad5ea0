package io.moldau.server.logging;

import io.moldau.report.Untrusted;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.jspecify.annotations.Nullable;
import org.slf4j.ILoggerFactory;
import org.slf4j.IMarkerFactory;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.BasicMarkerFactory;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.helpers.NOPMDCAdapter;
import org.slf4j.spi.MDCAdapter;
import org.slf4j.spi.SLF4JServiceProvider;

/**
 * The log output of commands that run no broker: warnings and errors, on standard error. Logback would take longer to
 * start than most of them run; {@link LogSetup} brings it back for brokers.
 */
public final class StderrLogs implements SLF4JServiceProvider {

    private static final String PROVIDER = "slf4j.provider";

    /** It warns in a container without a network card, and then names its channels by chance. */
    static final String NETTY_WITHOUT_CARD = "io.netty.util.internal.MacAddressUtil";

    private final IMarkerFactory markers = new BasicMarkerFactory();
    private final MDCAdapter contexts = new NOPMDCAdapter();
    private final ILoggerFactory loggers = name -> new StderrLogger(name, System.err);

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
    public void initialize() {}

    @Override
    public ILoggerFactory getLoggerFactory() {
        return loggers;
    }

    @Override
    public IMarkerFactory getMarkerFactory() {
        return markers;
    }

    @Override
    public MDCAdapter getMDCAdapter() {
        return contexts;
    }

    @Override
    public String getRequestedApiVersion() {
        return "2.0.99"; // any version 2.0
    }

    /** One logger, without levels of its own. */
    static final class StderrLogger extends LegacyAbstractLogger {

        private static final long serialVersionUID = 1;

        private final transient PrintStream err;

        StderrLogger(String name, PrintStream err) {
            this.name = name;
            this.err = err;
        }

        @Override
        protected void handleNormalizedLoggingCall(
                Level level,
                @Nullable Marker marker,
                String pattern,
                Object @Nullable [] arguments,
                @Nullable Throwable cause) {
            StringWriter entry = new StringWriter();
            entry.write(level + " " + MessageFormatter.basicArrayFormat(pattern, arguments) + " (" + name + ")\n");
            if (cause != null) {
                cause.printStackTrace(new PrintWriter(entry));
            }
            err.print(Untrusted.visibleText(entry.toString()));
        }

        @Override
        protected @Nullable String getFullyQualifiedCallerName() {
            return null; // only for logs that name the line of code
        }

        @Override
        public boolean isTraceEnabled() {
            return false;
        }

        @Override
        public boolean isDebugEnabled() {
            return false;
        }

        @Override
        public boolean isInfoEnabled() {
            return false;
        }

        @Override
        public boolean isWarnEnabled() {
            return !name.equals(NETTY_WITHOUT_CARD);
        }

        @Override
        public boolean isErrorEnabled() {
            return true;
        }
    }
}
