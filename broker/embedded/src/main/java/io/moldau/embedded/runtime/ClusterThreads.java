package io.moldau.embedded.runtime;

import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/**
 * The threads of one cluster. The test's threads run none of the brokers' code: what a thread starts inherits its group
 * and its class loader, and Netty leaves state in each thread that calls it.
 */
final class ClusterThreads {

    private static final long END_TIMEOUT_MS = 10_000;
    private static final long END_STEP_MS = 5;

    private final ThreadGroup group = new ThreadGroup("moldau");

    /**
     * Runs work on a new thread and waits for it. An interrupt does not end the wait, and stays set.
     *
     * @param what completes "cannot"
     * @throws IllegalStateException if the work fails
     */
    <T> T call(String what, Callable<T> work) {
        try {
            return start(work).join();
        } catch (CompletionException e) {
            Throwable cause = e;
            while (cause.getCause() != null
                    && (cause instanceof CompletionException || cause instanceof ExecutionException)) {
                cause = cause.getCause();
            }
            throw new IllegalStateException(
                    "cannot " + what + ": " + (cause.getMessage() == null ? cause : cause.getMessage()), cause);
        }
    }

    /** Runs work on a new thread. */
    <T> CompletableFuture<T> start(Callable<T> work) {
        CompletableFuture<T> result = new CompletableFuture<>();
        Runnable task = () -> {
            try {
                result.complete(work.call());
            } catch (Throwable e) {
                result.completeExceptionally(new CompletionException(e));
            }
        };
        Thread thread = new Thread(group, task, "moldau", 0, false);
        thread.setDaemon(true);
        thread.setContextClassLoader(ClusterThreads.class.getClassLoader());
        thread.start();
        return result;
    }

    /** Waits until the threads have ended, after all loops were closed. */
    void awaitEnd() {
        boolean interrupted = Thread.interrupted();
        Thread[] threads = new Thread[group.activeCount() + 1];
        for (long waitedMs = 0; waitedMs < END_TIMEOUT_MS; waitedMs += END_STEP_MS) {
            Thread next = null;
            for (int i = group.enumerate(threads) - 1; i >= 0; i--) {
                // The JDK's own threads, which some code may have started here, serve the whole process.
                if (threads[i].getName().equals("moldau")
                        || threads[i].getClass().getClassLoader() == ClusterThreads.class.getClassLoader()) {
                    next = threads[i];
                }
            }
            if (next == null) {
                break;
            }
            // Netty's thread for the ends of loops would wait a second for more work.
            if (next.getName().startsWith("globalEventExecutor")) {
                next.interrupt();
            }
            try {
                next.join(END_STEP_MS);
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
