package io.moldau.admin;

import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * The combined responses of several brokers, some of which may be missing.
 *
 * @param found the data from the brokers that answered
 * @param missing an error message for each broker that did not answer, by broker id
 */
public record PartialResult<T>(T found, SortedMap<Integer, String> missing) {

    /** A result to which every broker contributed. */
    public static <T> PartialResult<T> complete(T found) {
        return new PartialResult<>(found, Collections.emptySortedMap());
    }

    /**
     * The complete result.
     *
     * @throws ApiException if a broker did not answer; the message names it
     */
    public T all() {
        checkComplete();
        return found;
    }

    /**
     * Does nothing if every broker answered.
     *
     * @throws ApiException as {@link #all} does
     */
    public void checkComplete() {
        if (!missing.isEmpty()) {
            throw new ApiException(ErrorCode.NETWORK_EXCEPTION, String.join("; ", missing.values()));
        }
    }

    /** Transforms the data, and keeps the missing brokers. */
    public <R> PartialResult<R> map(Function<? super T, ? extends R> form) {
        return new PartialResult<>(form.apply(found), missing);
    }

    /** Combines two results; a broker is missing if it is missing from either. */
    public <U, R> PartialResult<R> with(PartialResult<U> other, BiFunction<? super T, ? super U, ? extends R> joined) {
        SortedMap<Integer, String> either = new TreeMap<>(missing);
        either.putAll(other.missing);
        return new PartialResult<>(joined.apply(found, other.found), either);
    }
}
