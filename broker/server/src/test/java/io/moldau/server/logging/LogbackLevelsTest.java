package io.moldau.server.logging;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.api.configs.LogLevels;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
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

    @ParameterizedTest
    @CsvSource({
        "kafka, io.moldau.broker.Broker",
        "kafka.controller, io.moldau.controller.active.Election",
        "kafka.log.LogCleaner, io.moldau.broker.log.clean.LogCleaning",
        "kafka.request.logger, kafka.request.logger",
        "kafka.authorizer.logger, kafka.authorizer.logger",
        "state.change.logger, state.change.logger"
    })
    void kafkasLoggersStandForOurs(String kafkas, String ours) {
        assertThat(levels.levels()).containsKey(kafkas);

        levels.set(kafkas, "TRACE");
        assertThat(LoggerFactory.getLogger(ours).isTraceEnabled()).isTrue();
        assertThat(levels.levels()).containsEntry(kafkas, "TRACE");

        levels.set(kafkas, null);
        assertThat(LoggerFactory.getLogger(ours).isTraceEnabled()).isFalse();
    }

    @Test
    void eachOfKafkasLoggersNamesPackagesAndClassesThatExist() {
        assertThat(KafkaLoggers.OURS.values().stream().flatMap(List::stream).filter(name -> name.startsWith("io.")))
                .isNotEmpty()
                .allMatch(name -> Stream.of("", ".class")
                        .anyMatch(end -> getClass().getResource("/" + name.replace('.', '/') + end) != null));
    }
}
