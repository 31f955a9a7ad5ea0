package io.moldau.server.logging;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.AppenderBase;
import java.util.List;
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
}
