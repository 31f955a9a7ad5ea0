package io.moldau.server.logging;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.read.ListAppender;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RepeatLimitTest {
    private final LoggerContext context = new LoggerContext();
    private final ListAppender<ILoggingEvent> written = new ListAppender<>();
    private final Queue<Runnable> windowEnds = new ArrayDeque<>();
    private final Logger api = context.getLogger("io.moldau.broker.api.topics.AutoCreation");
    private final Logger storage = context.getLogger("io.moldau.broker.log.LogState");

    @BeforeEach
    void start() {
        context.setMDCAdapter(new LogbackMDCAdapter());
        context.addTurboFilter(new RepeatLimit(windowEnds::add));
        written.start();
        context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME).addAppender(written);
    }

    @Test
    void countsARepeatedLineAndHidesNoOther() {
        for (int i = 0; i < 11_000; i++) {
            api.warn("cannot auto-create topic {}", "offsets");
        }
        api.warn("cannot auto-create topic {}", "orders");
        windowEnds.remove().run();
        api.warn("cannot auto-create topic {}", "offsets");

        assertThat(lines())
                .hasSize(6)
                .endsWith(
                        "[WARN] cannot auto-create topic orders",
                        "[WARN] omitted 10997 lines within 10 s such as: cannot auto-create topic offsets",
                        "[WARN] cannot auto-create topic offsets");
    }

    @Test
    void aClientGainsNothingByChangingAName() {
        for (int i = 0; i < 30_000; i++) {
            api.info("auto-created topic {}", i);
        }
        windowEnds.remove().run();

        assertThat(lines()).hasSize(201).last().asString().startsWith("[INFO] omitted 29800 lines");
    }

    @Test
    void keepsTheLineOfEachPartitionAndAllThatIsDebugged() {
        for (int i = 0; i < 1000; i++) {
            storage.warn("orders-{} is set aside", i);
            api.debug("the same");
        }

        assertThat(lines()).hasSize(2000);
    }

    private List<String> lines() {
        return written.list.stream().map(Object::toString).toList();
    }
}
