package io.moldau.broker.inspect.rules.datalog;

/** A rule file is not valid. The message begins with the file, line and column of the first mistake. */
public final class InvalidRulesException extends RuntimeException {
    private static final long serialVersionUID = 1;

    InvalidRulesException(Position at, String message) {
        super(at + ": " + message);
    }
}
