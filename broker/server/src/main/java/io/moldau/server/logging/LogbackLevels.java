package io.moldau.server.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import io.moldau.broker.api.configs.LogLevels;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The levels of Logback's loggers, which administrators can change while a broker runs. The name
 * of one of Kafka's loggers stands for those that do its work here.
 */
public final class LogbackLevels implements LogLevels {

    private static LoggerContext context() {
        return (LoggerContext) LoggerFactory.getILoggerFactory();
    }

    @Override
    public Map<String, String> levels() {
        Map<String, String> levels = new HashMap<>();
        for (Logger logger : context().getLoggerList()) {
            boolean isRoot = logger.getName().equals(org.slf4j.Logger.ROOT_LOGGER_NAME);
            levels.put(
                    isRoot ? ROOT : logger.getName(), logger.getEffectiveLevel().toString());
        }
        KafkaLoggers.OURS.forEach((name, ours) -> levels.put(
                name, context().getLogger(ours.get(0)).getEffectiveLevel().toString()));
        return levels;
    }

    /** Logback has no FATAL as Log4j does: ERROR takes its place. */
    @Override
    public void set(String logger, @Nullable String level) {
        for (String name : KafkaLoggers.OURS.getOrDefault(logger, List.of(logger))) {
            context()
                    .getLogger(name.equals(ROOT) ? org.slf4j.Logger.ROOT_LOGGER_NAME : name)
                    .setLevel(level == null ? null : Level.toLevel(level, Level.ERROR));
        }
    }
}
