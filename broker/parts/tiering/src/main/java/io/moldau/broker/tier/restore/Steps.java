package io.moldau.broker.tier.restore;

import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;

/** Runs asynchronous steps a few at a time, so that many of them do not crowd out the store's other requests. */
public final class Steps {
    private static final int AT_ONCE = 16;

    private Steps() {}

    /** The results in the order of the items. A failure ends it. The steps complete on one loop. */
    static <T, R> CompletableFuture<List<R>> each(List<T> items, Function<T, CompletableFuture<R>> step) {
        List<R> results = new ArrayList<>();
        CompletableFuture<?> last = CompletableFuture.completedFuture(true);
        for (int from = 0; from < items.size(); from += AT_ONCE) {
            List<T> some = items.subList(from, Math.min(items.size(), from + AT_ONCE));
            last = last.thenCompose(before -> {
                CompletableFuture<Boolean> all = CompletableFuture.completedFuture(true);
                for (T item : some) {
                    all = all.thenCombine(step.apply(item), (earlier, result) -> results.add(result));
                }
                return all;
            });
        }
        return last.thenApply(done -> results);
    }

    /** The failure itself, without the wrappers of futures. */
    public static Throwable cause(Throwable error) {
        Throwable cause = error;
        while ((cause instanceof CompletionException || cause instanceof UncheckedIOException)
                && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause;
    }
}
