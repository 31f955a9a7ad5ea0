package io.moldau.embedded.runtime;

import java.util.Locale;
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
 * Passes the brokers' log lines to {@link System.Logger}, which every logging library can receive. The system property
 * {@code moldau.embedded.log} names the lowest level; the default is ERROR, as a test that stops brokers causes many
 * warnings.
 */
public final class TestLogs implements SLF4JServiceProvider {

    private static final Level LOWEST =
            Level.valueOf(System.getProperty("moldau.embedded.log", "ERROR").toUpperCase(Locale.ROOT));

    /** For SLF4J. */
    public TestLogs() {}

    @Override
    public void initialize() {}

    @Override
    public ILoggerFactory getLoggerFactory() {
        return Forwarder::new;
    }

    @Override
    public IMarkerFactory getMarkerFactory() {
        return new BasicMarkerFactory();
    }

    @Override
    public MDCAdapter getMDCAdapter() {
        return new NOPMDCAdapter();
    }

    @Override
    public String getRequestedApiVersion() {
        return "2.0.99"; // any version 2.0
    }

    private static final class Forwarder extends LegacyAbstractLogger {
        private static final long serialVersionUID = 1;

        Forwarder(String name) {
            this.name = name;
        }

        @Override
        protected void handleNormalizedLoggingCall(
                Level level,
                @Nullable Marker marker,
                String pattern,
                Object @Nullable [] arguments,
                @Nullable Throwable cause) {
            System.getLogger(name)
                    .log(
                            level == Level.WARN
                                    ? System.Logger.Level.WARNING
                                    : System.Logger.Level.valueOf(level.name()),
                            MessageFormatter.basicArrayFormat(pattern, arguments),
                            cause);
        }

        @Override
        protected @Nullable String getFullyQualifiedCallerName() {
            return null; // only for logs that name the line of code
        }

        private static boolean shows(Level level) {
            return level.toInt() >= LOWEST.toInt();
        }

        @Override
        public boolean isTraceEnabled() {
            return shows(Level.TRACE);
        }

        @Override
        public boolean isDebugEnabled() {
            return shows(Level.DEBUG);
        }

        @Override
        public boolean isInfoEnabled() {
            return shows(Level.INFO);
        }

        @Override
        public boolean isWarnEnabled() {
            return shows(Level.WARN);
        }

        @Override
        public boolean isErrorEnabled() {
            return true;
        }
    }
}
