package io.moldau.server.logging;

import ch.qos.logback.classic.AsyncAppender;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.AppenderBase;
import io.moldau.controller.cluster.StateChanges;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Keeps log lines until a thread of its own has written them: a loop never waits for a disk or for the reader of the
 * standard output. While the output is too slow, it drops and counts lines of level INFO and below; the last fifth of
 * the queue is for warnings and errors.
 */
final class LogQueue extends AsyncAppender {

    /** Enough for a failover of 10,000 partitions; 20 MB when it is full. */
    private static final int LINES = 1 << 16;

    private final AtomicInteger droppedLines = new AtomicInteger();

    /** In the queue; thousands come at once, and share their writes. */
    private final AtomicInteger lateLines = new AtomicInteger();

    /** Writes to all {@code targets}; from then on the queue owns them. */
    LogQueue(LoggerContext context, List<? extends Appender<ILoggingEvent>> targets) {
        setContext(context);
        setName("log");
        setQueueSize(LINES);
        setNeverBlock(true);
        Writer writer = new Writer(context.getLogger(LogQueue.class), targets);
        writer.setContext(context);
        writer.start();
        addAppender(writer);
        start();
    }

    @Override
    protected void preprocess(ILoggingEvent event) {
        if (isLate(event)) {
            event.getThreadName(); // remembers it
            lateLines.incrementAndGet();
        } else {
            super.preprocess(event);
        }
    }

    /** Whether the writer puts the line together. Such a line is discarded before the queue is full, or not at all. */
    private static boolean isLate(ILoggingEvent event) {
        Object[] arguments = event.getArgumentArray();
        return arguments != null && arguments.length == 1 && arguments[0] instanceof StateChanges.Line;
    }

    @Override
    protected boolean isDiscardable(ILoggingEvent event) {
        boolean discardable = super.isDiscardable(event);
        if (discardable) {
            droppedLines.incrementAndGet();
        }
        return discardable;
    }

    /** Runs on the queue's thread. */
    private final class Writer extends AppenderBase<ILoggingEvent> {

        private final Logger logger;
        private final List<? extends Appender<ILoggingEvent>> targets;

        Writer(Logger logger, List<? extends Appender<ILoggingEvent>> targets) {
            this.logger = logger;
            this.targets = targets;
        }

        @Override
        protected void append(ILoggingEvent event) {
            int missing = droppedLines.getAndSet(0);
            if (missing > 0) {
                write(new LoggingEvent(
                        LogQueue.class.getName(),
                        logger,
                        Level.WARN,
                        "{} lines are missing here: they came faster than they could be written",
                        null,
                        new Object[] {missing}));
            }
            write(event);
            if (!isLate(event) || lateLines.decrementAndGet() == 0) {
                targets.forEach(LogFiles::flush);
            }
        }

        private void write(ILoggingEvent event) {
            targets.forEach(target -> target.doAppend(event));
        }

        @Override
        public void stop() {
            super.stop();
            targets.forEach(Appender::stop);
        }
    }
}
