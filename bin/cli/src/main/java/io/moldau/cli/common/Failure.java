package io.moldau.cli.common;

import io.moldau.report.RefusalException;

/** A command has failed. The user sees only the message, which says what is wrong and how to fix it. */
public final class Failure extends RefusalException {

    /** A failure explained by {@code message}, one sentence or several lines. */
    public Failure(String message) {
        super(message);
    }

    /** A failure with a cause, for debuggers. */
    public Failure(String message, Throwable cause) {
        super(message, cause);
    }
}
