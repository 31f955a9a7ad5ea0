package io.moldau.config;

import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** All keys of one kind, read once from the table of that name beside this class. Immutable and safe for any thread. */
public final class KeyTable {

    /** Longest edit distance between a misspelt key and the suggested one. */
    private static final int MISSPELT_BY_AT_MOST = 2;

    /** {@code listener.name.internal.ssl.keystore.location} sets ssl.keystore.location for one listener. */
    private static final String LISTENER_PREFIX = "listener.name.";

    private final Map<String, ConfigKey> keys;
    private final Map<String, String> headings = new HashMap<>();
    private final boolean hasListeners;

    private KeyTable(boolean hasListeners, String... resources) {
        this.hasListeners = hasListeners;
        Map<String, ConfigKey> read = new LinkedHashMap<>();
        for (String resource : resources) {
            KeyTableReader.read(resource).forEach((heading, section) -> {
                for (ConfigKey key : section) {
                    if (read.put(key.name(), key) != null) {
                        throw new IllegalStateException(resource + " repeats " + key.name());
                    }
                    headings.put(key.name(), heading);
                }
            });
        }
        keys = read;
    }

    private static final class Broker {
        static final KeyTable TABLE = new KeyTable(true, "broker.keys", "runtime.keys");
    }

    private static final class Topic {
        static final KeyTable TABLE = new KeyTable(false, "topic.keys");
    }

    private static final class Group {
        static final KeyTable TABLE = new KeyTable(false, "group.keys");
    }

    private static final class MetricsSubscription {
        static final KeyTable TABLE = new KeyTable(false, "subscription.keys");
    }

    private static final class Producer {
        static final KeyTable TABLE = new KeyTable(false, "producer.keys", "client.keys");
    }

    private static final class Consumer {
        static final KeyTable TABLE = new KeyTable(false, "consumer.keys", "client.keys");
    }

    private static final class Admin {
        static final KeyTable TABLE = new KeyTable(false, "admin.keys", "client.keys");
    }

    /** The keys of a broker: those of its properties file, and those that are dynamic only. */
    public static KeyTable broker() {
        return Broker.TABLE;
    }

    /** The keys one topic may override. */
    public static KeyTable topic() {
        return Topic.TABLE;
    }

    /** The keys one group may override. */
    public static KeyTable group() {
        return Group.TABLE;
    }

    /** The keys of a subscription to the metrics of clients. */
    public static KeyTable subscription() {
        return MetricsSubscription.TABLE;
    }

    /** The keys of a producer. */
    public static KeyTable producer() {
        return Producer.TABLE;
    }

    /** The keys of a consumer. */
    public static KeyTable consumer() {
        return Consumer.TABLE;
    }

    /** The keys of an admin client. */
    public static KeyTable admin() {
        return Admin.TABLE;
    }

    /** Whether any table has a key of this name. */
    static boolean isKnown(String name) {
        return Stream.of(broker(), topic(), producer(), consumer(), admin()).anyMatch(table -> table.has(name));
    }

    /** The prefix of the keys that are set for one listener. */
    static String prefixOf(String listener) {
        return LISTENER_PREFIX + listener.toLowerCase(Locale.ROOT) + ".";
    }

    /** Every key, in the order of the table. */
    public Collection<ConfigKey> keys() {
        return keys.values();
    }

    /** The heading under which the table lists a key, such as "ZooKeeper"; empty if there is none. */
    public String headingOf(ConfigKey key) {
        return headings.getOrDefault(key.name(), "");
    }

    /** The key with that name, or null. A broker's key may be for one listener. */
    public @Nullable ConfigKey find(String name) {
        ConfigKey key = keys.get(name);
        return key == null && hasListeners && name.startsWith(LISTENER_PREFIX) ? findOfListener(name) : key;
    }

    /** The listener's name, and sometimes a SASL mechanism, are between the prefix and the key. */
    private @Nullable ConfigKey findOfListener(String name) {
        for (int dot = name.indexOf('.', LISTENER_PREFIX.length()); dot > 0; dot = name.indexOf('.', dot + 1)) {
            ConfigKey key = keys.get(name.substring(dot + 1));
            if (key != null) {
                return key.ofListener(name);
            }
        }
        return null;
    }

    /** The key with that name, or a key of unknown type, which may belong to a plug-in. */
    public ConfigKey findOrUnknown(String name) {
        ConfigKey key = find(name);
        return key == null ? ConfigKey.unknown(name) : key;
    }

    /** Whether this table itself lists the name. */
    boolean has(String name) {
        return keys.containsKey(name);
    }

    /**
     * The key with that name.
     *
     * @throws IllegalArgumentException if there is none: a programming error
     */
    public ConfigKey get(String name) {
        ConfigKey key = keys.get(name);
        if (key == null) {
            throw new IllegalArgumentException("no key " + name);
        }
        return key;
    }

    /** The key that {@code unknown} is probably a misspelling of. */
    public Optional<String> nearest(String unknown) {
        return Spelling.nearest(unknown, keys.keySet(), MISSPELT_BY_AT_MOST);
    }
}
