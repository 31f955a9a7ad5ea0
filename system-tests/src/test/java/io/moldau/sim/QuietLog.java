package io.moldau.sim;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.slf4j.LoggerFactory;

/**
 * Turns the logs of simulated brokers off, as hundreds of brokers run; {@code -Dsim.log=INFO} turns them on. An
 * exception that MicroRaft catches and logs ends the run.
 */
public final class QuietLog implements BeforeAllCallback, AfterAllCallback {

    private static final Logger MOLDAU = (Logger) LoggerFactory.getLogger("io.moldau");

    private static final Logger CHANGES = (Logger) LoggerFactory.getLogger("state.change.logger");

    private static final Logger ENGINE = (Logger) LoggerFactory.getLogger("io.microraft");

    private final UnsynchronizedAppenderBase<ILoggingEvent> rethrower = new UnsynchronizedAppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            if (event.getThrowableProxy() instanceof ThrowableProxy caught) {
                throw new AssertionError(
                        event.getFormattedMessage() + ": " + caught.getThrowable(), caught.getThrowable());
            }
        }
    };

    private @Nullable Level before;
    private @Nullable Level changesBefore;

    @Override
    public void beforeAll(ExtensionContext context) {
        before = MOLDAU.getLevel();
        MOLDAU.setLevel(Level.valueOf(System.getProperty("sim.log", "OFF")));
        changesBefore = CHANGES.getLevel();
        CHANGES.setLevel(MOLDAU.getLevel());
        ENGINE.setLevel(Level.valueOf(System.getProperty("sim.log", "ERROR")));
        ENGINE.setAdditive(MOLDAU.isErrorEnabled());
        rethrower.start();
        ENGINE.addAppender(rethrower);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        MOLDAU.setLevel(before);
        CHANGES.setLevel(changesBefore);
        ENGINE.detachAppender(rethrower);
        ENGINE.setAdditive(true);
        ENGINE.setLevel(null);
    }
}
