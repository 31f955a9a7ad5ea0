package io.moldau.controller.store;

import java.util.Optional;
import java.util.function.Function;

/** The outcome of a request to the store. */
public sealed interface Outcome<T> {

    /** The request succeeded. */
    record Done<T>(T value) implements Outcome<T> {}

    /**
     * The request failed, or its outcome is unknown: see {@link StoreError}.
     *
     * @param detail names the operation and the path, for a log line or an error message
     */
    record Refused<T>(StoreError reason, String detail) implements Outcome<T> {}

    static <T> Outcome<T> done(T value) {
        return new Done<>(value);
    }

    static <T> Outcome<T> refused(StoreError error, String detail) {
        return new Refused<>(error, detail);
    }

    default boolean isDone() {
        return this instanceof Done;
    }

    /**
     * The result of the request.
     *
     * @throws StoreException if it failed
     */
    default T value() {
        if (this instanceof Done<T> done) {
            return done.value();
        }
        Refused<T> refused = (Refused<T>) this;
        throw new StoreException(refused.reason(), refused.reason() + ": " + refused.detail());
    }

    /** The error; empty when the request succeeded. */
    default Optional<StoreError> error() {
        return this instanceof Refused<T> refused ? Optional.of(refused.reason()) : Optional.empty();
    }

    /** Whether the request failed with this error. */
    default boolean failedWith(StoreError error) {
        return this instanceof Refused<T> refused && refused.reason() == error;
    }

    /**
     * The same outcome with {@code f} applied to its value, if any. Refused when {@code f} finds a malformed node:
     * every client of the store can write one, and that must not end a broker.
     */
    default <R> Outcome<R> map(Function<? super T, ? extends R> f) {
        if (this instanceof Done<T> done) {
            try {
                return new Done<>(f.apply(done.value()));
            } catch (MalformedNodeException e) {
                return new Refused<>(StoreError.FAILED, String.valueOf(e.getMessage()));
            }
        }
        Refused<T> refused = (Refused<T>) this;
        return new Refused<>(refused.reason(), refused.detail());
    }

    /**
     * This failure with another result type, to pass on to the caller.
     *
     * @throws IllegalStateException if this request succeeded
     */
    default <R> Outcome<R> refusal() {
        if (this instanceof Refused<T> refused) {
            return new Refused<>(refused.reason(), refused.detail());
        }
        throw new IllegalStateException("nothing was refused");
    }
}
