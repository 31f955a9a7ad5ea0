package io.moldau.broker.tier.read;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * What was parsed from the small objects of the bucket, by key; the least recently used go first. Readers of one key
 * share one request. On one loop.
 */
final class ObjectCache {
    /** The heap of an entry without its value. */
    private static final int ENTRY_BYTES = 400;

    private static final class Entry {
        final CompletableFuture<?> value;
        long bytes;

        Entry(CompletableFuture<?> value) {
            this.value = value;
        }
    }

    private final Map<String, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);
    private final long maxBytes;
    private long bytes;

    /** @param maxBytes exceeded only by the latest value */
    ObjectCache(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /**
     * The value of a key, which always has the same type. A failure is not kept.
     *
     * @param heapBytes estimates a value
     */
    @SuppressWarnings("unchecked")
    <T> CompletableFuture<T> get(String key, Supplier<CompletableFuture<T>> read, ToLongFunction<T> heapBytes) {
        Entry known = entries.get(key);
        if (known != null) {
            return (CompletableFuture<T>) known.value;
        }
        CompletableFuture<T> value = new CompletableFuture<>();
        var entry = new Entry(value);
        entries.put(key, entry);
        var unused = read.get().whenComplete((result, failure) -> {
            if (failure != null) {
                entries.remove(key);
                value.completeExceptionally(failure);
                return;
            }
            entry.bytes = ENTRY_BYTES + heapBytes.applyAsLong(result);
            makeRoom(entry.bytes);
            bytes += entry.bytes;
            value.complete(result);
        });
        return value;
    }

    private void makeRoom(long wanted) {
        for (var oldest = entries.values().iterator(); bytes + wanted > maxBytes && oldest.hasNext(); ) {
            Entry entry = oldest.next();
            if (entry.value.isDone()) {
                bytes -= entry.bytes;
                oldest.remove();
            }
        }
    }

    /** Makes the next reader ask the bucket, unless a request is on its way. */
    void forget(String key) {
        Entry entry = entries.get(key);
        if (entry != null && entry.value.isDone()) {
            entries.remove(key);
            bytes -= entry.bytes;
        }
    }
}
