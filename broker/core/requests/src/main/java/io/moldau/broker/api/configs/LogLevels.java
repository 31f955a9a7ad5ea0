package io.moldau.broker.api.configs;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The log levels of this process. Any thread may call; a change is in force when the call returns. */
public interface LogLevels {

    /** The name of the logger that all others inherit from. */
    String ROOT = "root";

    /** Every logger by name, with the level in force: TRACE, DEBUG, INFO, WARN, ERROR or OFF. */
    Map<String, String> levels();

    /**
     * Sets the level of a logger.
     *
     * @param level null to inherit it
     */
    void set(String logger, @Nullable String level);
}
