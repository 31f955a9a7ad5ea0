package io.moldau.broker.tier.store;

import io.moldau.config.StoreConfig;

/** The threads of a store, apart by the kind of request so that none waits behind another kind. */
public record StoreLanes(Lane small, Lane downloads, Lane uploads) implements AutoCloseable {
    /** The threads for everything but transfers of files. */
    public static final int SMALL_THREADS = 16;

    public static StoreLanes of(StoreConfig config) {
        return new StoreLanes(
                new Lane(config.url(), "bucket", SMALL_THREADS, config.timeoutMs()),
                Lane.ofTransfers(config, "download", config.downloads()),
                Lane.ofTransfers(config, "upload", config.uploads()));
    }

    @Override
    public void close() {
        small.close();
        downloads.close();
        uploads.close();
    }
}
