package io.moldau.broker.startup;

import org.jspecify.annotations.Nullable;

/** Why a broker cannot start; the message explains how to fix it. */
public final class StartupException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    public StartupException(String message) {
        this(message, null);
    }

    public StartupException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
