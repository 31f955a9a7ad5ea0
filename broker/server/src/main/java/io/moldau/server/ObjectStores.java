package io.moldau.server;

import io.moldau.broker.tier.bucket.ObjectStore;
import io.moldau.broker.tier.store.DirectoryStore;
import io.moldau.config.ConfigException;
import io.moldau.config.RemoteConfig;
import io.moldau.config.StoreConfig;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Opens the store that an address names. The jars for S3 are in {@code lib/s3}, and not on the class path, where each
 * start would open them.
 */
public final class ObjectStores {
    private static @Nullable ClassLoader s3;

    private ObjectStores() {}

    /**
     * A store that has sent no request yet; the caller closes it.
     *
     * @param logDirectory of the broker that uses it; null for a command
     * @throws ConfigException if the jars for S3 are needed and missing
     */
    public static ObjectStore open(StoreConfig config, @Nullable Path logDirectory) {
        if (config.s3() == null) {
            return new DirectoryStore(config, logDirectory);
        }
        try {
            return s3Loader()
                    .loadClass("io.moldau.s3.S3Store")
                    .asSubclass(ObjectStore.class)
                    .getConstructor(StoreConfig.class)
                    .newInstance(config);
        } catch (ReflectiveOperationException | LinkageError e) {
            throw new ConfigException(
                    RemoteConfig.URL + "=" + config.url() + " needs the jars of this release in lib/s3: " + e, e);
        }
    }

    private static synchronized ClassLoader s3Loader() {
        if (s3 == null) {
            URL[] jars = Jars.home(System.getProperty("java.class.path")).stream()
                    .flatMap(home -> Jars.in(home.resolve("lib/s3")).stream())
                    .map(Jars::url)
                    .toArray(URL[]::new);
            s3 = new URLClassLoader("s3", jars, ObjectStores.class.getClassLoader());
        }
        return s3;
    }
}
