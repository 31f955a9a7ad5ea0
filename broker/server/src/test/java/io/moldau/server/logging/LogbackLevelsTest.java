package io.moldau.server.logging;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.api.cluster.LogLevels;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

class LogbackLevelsTest {

    private static final String PARENT = LogbackLevelsTest.class.getName();

    private final LogLevels levels = new LogbackLevels();

    @Test
    void aLevelHoldsForALoggerAndThoseBelowItUntilItIsRemoved() {
        Logger child = LoggerFactory.getLogger(PARENT + ".child");
        String inherited = levels.levels().get(LogLevels.ROOT);

        levels.set(PARENT, "TRACE");
        assertThat(child.isTraceEnabled()).isTrue();
        assertThat(levels.levels())
                .containsEntry(PARENT, "TRACE")
                .containsEntry(PARENT + ".child", "TRACE")
                .containsEntry(LogLevels.ROOT, inherited);

        levels.set(PARENT, "FATAL");
        assertThat(child.isWarnEnabled()).isFalse();
        assertThat(child.isErrorEnabled()).isTrue();

        levels.set(PARENT, null);
        assertThat(levels.levels()).containsEntry(PARENT, inherited);
    }

    @Test
    void theRootsLevelHoldsForAll() {
        String before = levels.levels().get(LogLevels.ROOT);
        levels.set(LogLevels.ROOT, "DEBUG");
        assertThat(LoggerFactory.getLogger("no.level.of.its.own").isDebugEnabled())
                .isTrue();
        levels.set(LogLevels.ROOT, before);
    }
}
