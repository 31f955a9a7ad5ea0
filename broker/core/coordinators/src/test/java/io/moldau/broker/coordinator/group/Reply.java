package io.moldau.broker.coordinator.group;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A callback that may run only once, and keeps what it received. */
public final class Reply<T> implements Consumer<T> {

    private @Nullable T reply;

    @Override
    public void accept(T next) {
        if (reply != null) {
            throw new AssertionError("received twice: " + reply + ", then " + next);
        }
        reply = next;
    }

    public boolean isReceived() {
        return reply != null;
    }

    public T get() {
        if (reply == null) {
            throw new AssertionError("no reply");
        }
        return reply;
    }
}
