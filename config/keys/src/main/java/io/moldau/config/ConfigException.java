package io.moldau.config;

import java.util.List;

/** An invalid configuration. The message lists every problem. */
public final class ConfigException extends RuntimeException {

    private final transient List<String> problems;

    /** One line for each problem, with the key and without secrets. */
    public ConfigException(List<String> problems) {
        super(message(problems));
        this.problems = List.copyOf(problems);
    }

    /** A single problem. */
    public ConfigException(String problem) {
        this(List.of(problem));
    }

    /** A single problem, with its cause. */
    public ConfigException(String problem, Throwable cause) {
        this(problem);
        initCause(cause);
    }

    /** One line for each problem, with the key. */
    public List<String> problems() {
        return problems;
    }

    private static String message(List<String> problems) {
        return problems.size() == 1
                ? problems.get(0)
                : problems.size() + " problems in the configuration:\n  " + String.join("\n  ", problems);
    }
}
