package io.moldau.protocol.runtime;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Collects a known number of results from any loops, and passes them on in order when it has the last one. Its state
 * belongs to the loop that receives the results.
 */
public final class Gather<T> {

    private final Loop loop;
    private final List<@Nullable T> results;
    private final Consumer<List<T>> complete;
    private int missing;

    /**
     * @param count number of results; 0 completes at once
     * @param complete receives the results, on {@code loop}, once
     */
    public Gather(Loop loop, int count, Consumer<List<T>> complete) {
        this.loop = loop;
        this.results = new ArrayList<>(Collections.nCopies(count, null));
        this.complete = complete;
        this.missing = count;
        if (count == 0) {
            loop.run(() -> complete.accept(List.of()));
        }
    }

    /**
     * Runs an asynchronous step for every item of a list.
     *
     * @param step passes the item's result to its consumer once, at once or later, from any thread
     * @param complete receives the results in the order of the items, on {@code loop}, once
     */
    public static <I, T> void each(
            Loop loop, List<I> items, BiConsumer<I, Consumer<T>> step, Consumer<List<T>> complete) {
        Gather<T> gather = new Gather<>(loop, items.size(), complete);
        for (int i = 0; i < items.size(); i++) {
            int index = i;
            step.accept(items.get(i), result -> gather.put(index, result));
        }
    }

    /** Adds the result of one index; any thread may call, once for each index. */
    public void put(int index, T result) {
        loop.run(() -> fill(index, result));
    }

    @SuppressWarnings("NullAway") // every index has a result when none is missing
    private void fill(int index, T result) {
        if (results.set(index, result) != null) {
            throw new IllegalStateException("index " + index + " filled twice");
        }
        missing--;
        if (missing == 0) {
            complete.accept(new ArrayList<>(results));
        }
    }
}
