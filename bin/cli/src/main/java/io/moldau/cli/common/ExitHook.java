package io.moldau.cli.common;

/**
 * While this is open, a signal that ends the process (SIGTERM, Ctrl-C) first runs an action, on a thread of its own.
 */
public final class ExitHook implements AutoCloseable {

    private final Thread thread;

    /** Runs {@code action} on a thread of this name if the process ends before {@link #close}. */
    public ExitHook(String name, Runnable action) {
        this.thread = new Thread(action, name);
        Runtime.getRuntime().addShutdownHook(thread);
    }

    @Override
    public void close() {
        try {
            Runtime.getRuntime().removeShutdownHook(thread);
        } catch (IllegalStateException e) {
            // The process is ending already, and the action runs.
        }
    }
}
