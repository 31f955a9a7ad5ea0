package io.moldau.consumer;

import java.util.ConcurrentModificationException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the methods of a consumer: for one thread at a time, and none after it is closed. Throws when two threads use a
 * consumer at once, rather than let them corrupt its state; takes no lock.
 */
final class SingleThreadGuard {

    private enum State {
        OPEN,
        /** The last callbacks run, which may use the consumer. */
        CLOSING,
        CLOSED
    }

    private final AtomicReference<@Nullable Thread> owner = new AtomicReference<>();
    private int depth;
    private State state = State.OPEN;

    /** Runs a method without a result. */
    void run(Runnable method) {
        call(() -> {
            method.run();
            return true;
        });
    }

    /** Runs a method. */
    <T> T call(Supplier<T> method) {
        enter();
        try {
            if (state == State.CLOSED) {
                throw new IllegalStateException("the consumer is closed");
            }
            return method.get();
        } finally {
            exit();
        }
    }

    /** Runs the method that closes the consumer, unless it has run or is running. */
    void close(Runnable method) {
        enter();
        try {
            if (state == State.OPEN) {
                state = State.CLOSING;
                try {
                    method.run();
                } finally {
                    state = State.CLOSED;
                }
            }
        } finally {
            exit();
        }
    }

    private void enter() {
        Thread current = Thread.currentThread();
        if (owner.get() != current && !owner.compareAndSet(null, current)) {
            throw new ConcurrentModificationException("a consumer is for one thread at a time");
        }
        depth++;
    }

    private void exit() {
        if (--depth == 0) {
            owner.set(null);
        }
    }
}
