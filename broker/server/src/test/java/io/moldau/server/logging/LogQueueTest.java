package io.moldau.server.logging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.AppenderBase;
import ch.qos.logback.core.OutputStreamAppender;
import io.moldau.controller.cluster.StateChanges;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;

class LogQueueTest {

    private static final int LINES = 100_000;

    /** Without interrupts, which the end of the queue's thread begins with. */
    private final Semaphore diskWorks = new Semaphore(0);

    private final List<String> written = new CopyOnWriteArrayList<>();

    @Test
    void aHangingDiskHoldsUpNoLoggerAndLosesNoError() {
        LoggerContext context = new LoggerContext();
        context.setMDCAdapter(new LogbackMDCAdapter());
        context.start();
        AppenderBase<ILoggingEvent> disk = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                diskWorks.acquireUninterruptibly();
                diskWorks.release();
                if (!event.getFormattedMessage().startsWith("line")) {
                    written.add(event.getFormattedMessage());
                }
            }
        };
        disk.setContext(context);
        disk.start();
        Logger logger = context.getLogger("test");
        logger.addAppender(new LogQueue(context, List.of(disk)));
        for (int i = 0; i < LINES; i++) {
            logger.info("line {}", i);
        }
        logger.error("the disk hangs");

        diskWorks.release();
        context.stop();

        assertThat(written).hasSize(2);
        assertThat(written.get(0)).matches("\\d+ lines are missing here: they came faster than they could be written");
        assertThat(written.get(1)).isEqualTo("the disk hangs");
    }

    @Test
    void theLinesOfAFailoverReachTheFileWithoutAFurtherLine() {
        LoggerContext context = new LoggerContext();
        context.setMDCAdapter(new LogbackMDCAdapter());
        context.start();
        var encoder = new PatternLayoutEncoder();
        encoder.setContext(context);
        encoder.setPattern("%msg;");
        encoder.start();
        var complete = new CompletableFuture<String>();
        var file = new ByteArrayOutputStream() {
            @Override
            public void flush() {
                if (toString(UTF_8).endsWith("last;")) {
                    complete.complete(toString(UTF_8));
                }
            }
        };
        var buffered = new OutputStreamAppender<ILoggingEvent>();
        buffered.setContext(context);
        buffered.setEncoder(encoder);
        buffered.setImmediateFlush(false);
        buffered.setOutputStream(new BufferedOutputStream(file));
        buffered.start();
        Logger logger = context.getLogger("test");
        logger.addAppender(new LogQueue(context, List.of(buffered)));
        Thread loop = Thread.currentThread();

        StateChanges.info(logger, () -> "on the loop: " + Thread.currentThread().equals(loop));
        StateChanges.info(logger, () -> "last");

        assertThat(complete).succeedsWithin(Duration.ofMinutes(1)).isEqualTo("on the loop: false;last;");
        context.stop();
    }
}
