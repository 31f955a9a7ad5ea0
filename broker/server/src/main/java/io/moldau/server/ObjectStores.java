package io.moldau.server;

import io.moldau.broker.tier.bucket.ObjectStore;
import io.moldau.broker.tier.store.DirectoryStore;
import io.moldau.config.StoreConfig;
import io.moldau.s3.S3Store;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Opens the store that an address names. */
public final class ObjectStores {
    private ObjectStores() {}

    /**
     * A store that has sent no request yet; the caller closes it.
     *
     * @param logDirectory of the broker that uses it; null for a command
     */
    public static ObjectStore open(StoreConfig config, @Nullable Path logDirectory) {
        return config.s3() != null ? new S3Store(config) : new DirectoryStore(config, logDirectory);
    }
}
