package io.moldau.admin;

import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Helpers for the futures of requests. */
public final class Futures {

    private Futures() {}

    /** Blocks until a result is there; throws the cause of a failure without a wrapper. */
    public static <T> T await(CompletableFuture<T> result) {
        try {
            return result.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    /** The result, or empty if ACLs refuse the request; passes any other failure on. */
    public static <T> CompletableFuture<Optional<T>> ifPermitted(CompletableFuture<T> result) {
        return result.thenApply(Optional::of).exceptionally(failure -> {
            Throwable reason = unwrap(failure);
            if (reason instanceof ApiException refused && refused.error().isDenial()) {
                return Optional.empty();
            }
            throw new CompletionException(reason);
        });
    }

    /** All results in their order; fails if any of the futures fails. */
    static <T> CompletableFuture<List<T>> all(List<CompletableFuture<T>> parts) {
        CompletableFuture<List<T>> joined = CompletableFuture.completedFuture(new ArrayList<>());
        for (CompletableFuture<T> part : parts) {
            joined = joined.thenCombine(part, (list, value) -> {
                list.add(value);
                return list;
            });
        }
        return joined;
    }

    /** The entries of all results in their order; fails if any of the futures fails. */
    static <K, V> CompletableFuture<Map<K, V>> union(List<CompletableFuture<Map<K, V>>> parts) {
        return all(parts).thenApply(maps -> {
            Map<K, V> union = new LinkedHashMap<>();
            maps.forEach(union::putAll);
            return union;
        });
    }

    /** An empty list if a broker lacks the API of a request; passes any other failure on. */
    static <T> List<T> nothingIfUnsupported(Throwable failure) {
        Throwable reason = unwrap(failure);
        if (reason instanceof ApiException refused && refused.error() == ErrorCode.UNSUPPORTED_VERSION) {
            return List.of();
        }
        throw new CompletionException(reason);
    }

    /** The failure of a future, without the wrapper that a dependent stage adds. */
    static Throwable unwrap(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }
}
