package io.moldau.s3;

import io.moldau.broker.log.disk.DiskFile;
import io.moldau.broker.tier.bucket.ObjectStore;
import io.moldau.broker.tier.store.StoreLanes;
import io.moldau.broker.tier.store.StoreRequest;
import io.moldau.config.StoreConfig;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The store behind an {@code s3://} address. The first request loads the SDK and looks for credentials, on a thread of
 * the store; the first write checks that the store keeps its promises.
 */
public final class S3Store implements ObjectStore {
    private final StoreConfig config;
    private final StoreLanes lanes;
    private volatile @Nullable S3Objects objects;
    private volatile boolean closed;

    /** A store that has sent no request yet. */
    public S3Store(StoreConfig config) {
        this.config = config;
        this.lanes = StoreLanes.of(config);
    }

    @Override
    public String name() {
        return config.url();
    }

    @Override
    public CompletableFuture<@Nullable Content> get(String key) {
        return lanes.small()
                .<@Nullable Content>call(
                        "read " + key, request -> objects(request).get(request, key));
    }

    @Override
    public CompletableFuture<Void> put(String key, byte[] bytes) {
        return lanes.small().run("write " + key, request -> objects(request).put(request, key, bytes, null));
    }

    @Override
    public CompletableFuture<@Nullable String> putIf(String key, byte[] bytes, String version) {
        return lanes.small()
                .<@Nullable String>call(
                        "write " + key, request -> objects(request).put(request, key, bytes, version));
    }

    @Override
    public CompletableFuture<Void> upload(String key, DiskFile from, long position, long bytes) {
        return lanes.uploads()
                .run(
                        "upload " + key,
                        request -> objects(request)
                                .upload(key, new FileRange(request, from, position, bytes), this::discard));
    }

    @Override
    public CompletableFuture<Void> download(String key, long position, long bytes, DiskFile into, long intoPosition) {
        return lanes.downloads()
                .run(
                        "download " + key,
                        request -> objects(request)
                                .download(key, position, new FileRange(request, into, intoPosition, bytes)));
    }

    @Override
    public CompletableFuture<Page> list(String prefix, boolean deep, @Nullable String from) {
        return lanes.small().call("list " + prefix, request -> objects(request).list(request, prefix, deep, from));
    }

    @Override
    public CompletableFuture<Void> delete(List<String> keys) {
        return lanes.small()
                .run(
                        "delete " + keys.size() + " objects",
                        request -> objects(request).delete(request, keys));
    }

    @Override
    public CompletableFuture<List<Unfinished>> unfinished(String prefix) {
        return lanes.small()
                .call(
                        "list the unfinished uploads of " + prefix,
                        request -> objects(request).unfinished(request, prefix));
    }

    @Override
    public CompletableFuture<Void> abort(Unfinished upload) {
        return lanes.small()
                .run(
                        "abort an upload of " + upload.key(),
                        request -> objects(request).abort(request, upload));
    }

    @Override
    public void close() {
        closed = true;
        lanes.close();
        S3Objects open = objects;
        if (open != null) {
            open.close();
        }
    }

    /** If this fails as well, the upload is among the {@link #unfinished} ones. */
    private void discard(Unfinished upload) {
        CompletableFuture<Void> unused = abort(upload);
    }

    /** Closing does not wait for this, which may ask the network for a region. */
    private synchronized S3Objects objects(StoreRequest request) throws IOException {
        // By which the SDK finds its parts. The thread is this store's own.
        Thread.currentThread().setContextClassLoader(S3Store.class.getClassLoader());
        S3Objects open = objects;
        if (open == null) {
            request.requireOpen();
            open = new S3Objects(new S3Connection(config));
            objects = open;
            if (closed) {
                open.close();
            }
        }
        return open;
    }
}
