package io.moldau.broker.api.configs;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The log levels of loggers that do not exist. */
public record FakeLogLevels(Map<String, String> levels) implements LogLevels {

    @Override
    public void set(String logger, @Nullable String level) {
        levels.put(logger, level == null ? "inherited" : level);
    }
}
