package io.moldau.broker.tier.writer;

import io.moldau.broker.log.disk.DiskFile;
import io.moldau.broker.tier.bucket.ObjectStore;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A store that changes nothing without a permit. Reads need none. */
record GuardedStore(ObjectStore store, Supplier<CompletableFuture<Boolean>> permit) implements ObjectStore {
    @Override
    public String name() {
        return store.name();
    }

    @Override
    public CompletableFuture<@Nullable Content> get(String key) {
        return store.get(key);
    }

    @Override
    public CompletableFuture<Void> put(String key, byte[] bytes) {
        return permit.get().thenCompose(permitted -> store.put(key, bytes));
    }

    @Override
    public CompletableFuture<@Nullable String> putIf(String key, byte[] bytes, String version) {
        return permit.get().thenCompose(permitted -> store.putIf(key, bytes, version));
    }

    @Override
    public CompletableFuture<Void> upload(String key, DiskFile from, long position, long bytes) {
        return permit.get().thenCompose(permitted -> store.upload(key, from, position, bytes));
    }

    @Override
    public CompletableFuture<Void> download(String key, long position, long bytes, DiskFile into, long intoPosition) {
        return store.download(key, position, bytes, into, intoPosition);
    }

    @Override
    public CompletableFuture<Page> list(String prefix, boolean deep, @Nullable String from) {
        return store.list(prefix, deep, from);
    }

    @Override
    public CompletableFuture<Void> delete(List<String> keys) {
        return permit.get().thenCompose(permitted -> store.delete(keys));
    }

    @Override
    public CompletableFuture<List<Unfinished>> unfinished(String prefix) {
        return store.unfinished(prefix);
    }

    @Override
    public CompletableFuture<Void> abort(Unfinished upload) {
        return permit.get().thenCompose(permitted -> store.abort(upload));
    }

    @Override
    public void close() {
        store.close();
    }
}
