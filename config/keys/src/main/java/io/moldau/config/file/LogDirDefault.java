package io.moldau.config.file;

import io.moldau.config.KeyTable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Chooses the log directory of a broker whose properties name none. Kafka then uses {@code /tmp/kafka-logs}, and Moldau
 * up to 0.3.0 uses {@code data}; a broker that started on the wrong one would be empty.
 */
public final class LogDirDefault {

    private static final String KEY = "log.dir";
    private static final String OWN = "data";

    private LogDirDefault() {}

    /**
     * A copy of these properties, with {@code log.dir=data} where that takes the place of the key's default. Blocks: it
     * looks into both directories.
     */
    public static Map<String, String> apply(Map<String, String> properties) {
        return apply(properties, directory -> !Files.notExists(Path.of(directory, "meta.properties")));
    }

    /** @param isUsed whether a broker may have its data in a directory */
    static Map<String, String> apply(Map<String, String> properties, Predicate<String> isUsed) {
        Map<String, String> all = new TreeMap<>(properties);
        if (!all.containsKey(KEY) && !all.containsKey("log.dirs") && (isUsed.test(OWN) || !isKafkas(all, isUsed))) {
            all.put(KEY, OWN);
        }
        return all;
    }

    /** Kafka runs with {@code zookeeper.connect}, which a migration to a quorum removes later. */
    private static boolean isKafkas(Map<String, String> properties, Predicate<String> isUsed) {
        return properties.containsKey("zookeeper.connect")
                || (properties.containsKey("quorum.voters")
                        && isUsed.test(Objects.requireNonNull(
                                KeyTable.broker().get(KEY).defaultValue())));
    }
}
