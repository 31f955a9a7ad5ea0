package io.moldau.protocol.runtime.system;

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

/** The base of SLF4J providers that only filter and write lines, where Logback is absent or too slow to start. */
public abstract class PlainLogs implements SLF4JServiceProvider {

    private final IMarkerFactory markers = new BasicMarkerFactory();

    /** Whether the logger of this name writes lines of this level. Any thread calls it. */
    protected abstract boolean shows(String logger, Level level);

    /** Writes a line that {@link #shows} has let pass, on the thread that logs it. */
    protected abstract void write(String logger, Level level, String message, @Nullable Throwable cause);

    @Override
    public void initialize() {}

    @Override
    public ILoggerFactory getLoggerFactory() {
        return Forwarder::new;
    }

    @Override
    public IMarkerFactory getMarkerFactory() {
        return markers;
    }

    @Override
    public MDCAdapter getMDCAdapter() {
        return new NOPMDCAdapter();
    }

    @Override
    public String getRequestedApiVersion() {
        return "2.0.99"; // any version 2.0
    }

    private final class Forwarder extends LegacyAbstractLogger {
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
            write(name, level, MessageFormatter.basicArrayFormat(pattern, arguments), cause);
        }

        @Override
        protected @Nullable String getFullyQualifiedCallerName() {
            return null; // only for logs that name the line of code
        }

        @Override
        public boolean isTraceEnabled() {
            return shows(name, Level.TRACE);
        }

        @Override
        public boolean isDebugEnabled() {
            return shows(name, Level.DEBUG);
        }

        @Override
        public boolean isInfoEnabled() {
            return shows(name, Level.INFO);
        }

        @Override
        public boolean isWarnEnabled() {
            return shows(name, Level.WARN);
        }

        @Override
        public boolean isErrorEnabled() {
            return shows(name, Level.ERROR);
        }
    }
}
