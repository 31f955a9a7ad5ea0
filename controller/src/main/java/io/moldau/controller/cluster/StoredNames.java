package io.moldau.controller.cluster;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** The names of users and client ids in ZooKeeper, where they are URL-encoded: they may have any character. */
public final class StoredNames {

    private StoredNames() {}

    /** The name of the node for {@code name}, as Kafka spells it; for null, that of the default entity. */
    public static String encode(@Nullable String name) {
        return name == null
                ? ConfigEntity.DEFAULT_NAME
                : URLEncoder.encode(name, StandardCharsets.UTF_8)
                        .replace("*", "%2A")
                        .replace("+", "%20");
    }

    /**
     * Decodes a node's name; null for the default entity. Returns a malformed name, which only third-party tools write,
     * unchanged.
     */
    public static @Nullable String decode(String stored) {
        if (stored.equals(ConfigEntity.DEFAULT_NAME)) {
            return null;
        }
        try {
            return URLDecoder.decode(stored, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            return stored;
        }
    }

    /** Whether a node can have this name. The encoding keeps dots, and ZooKeeper refuses relative paths. */
    public static boolean isStorable(String name) {
        return !name.isEmpty() && !name.equals(".") && !name.equals("..");
    }
}
