package io.moldau.config;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Something that Kafka 3.9 does not know, and that a cluster therefore uses only from a stored level on (KIP-584). Each
 * broker key {@code moldau.NAME.version} is the level of the feature {@code NAME.version}, with 0 for off, so one line
 * in the table of keys adds a feature. Immutable.
 *
 * @param name as Kafka's tools and clients know it
 * @param highest the highest level that this release knows
 */
public record Feature(String name, int highest) {

    private static final String PREFIX = "moldau.";
    private static final Pattern KEY = Pattern.compile("moldau\\.[a-z.]+\\.version");

    private static final List<Feature> ALL = KeyTable.broker().keys().stream()
            .filter(key -> KEY.matcher(key.name()).matches())
            .map(key -> new Feature(key.name().substring(PREFIX.length()), highestOf(key)))
            .toList();

    /** The protocol between transactional producers and brokers (KIP-890). */
    public static final Feature TRANSACTIONS = named("transaction.version").orElseThrow();

    /** The consumer protocol of groups (KIP-848). */
    public static final Feature GROUPS = named("group.version").orElseThrow();

    /** Share groups (KIP-932). */
    public static final Feature SHARE = named("share.version").orElseThrow();

    /** The death of a broker, and its return to many ISRs, as one fact; from level 2 on, replicas at rest. */
    public static final Feature PARTITIONS = named("partition.version").orElseThrow();

    /** Tiered storage. */
    public static final Feature REMOTE = named("remote.version").orElseThrow();

    /** The features of this release. */
    public static List<Feature> all() {
        return ALL;
    }

    /** The features that a broker of this release supports. */
    public static List<Feature> supported(boolean hasBucket) {
        return ALL.stream()
                .filter(feature -> hasBucket || !feature.equals(REMOTE))
                .toList();
    }

    /** The feature of this name, if this release has it. */
    public static Optional<Feature> named(String name) {
        return ALL.stream().filter(feature -> feature.name.equals(name)).findFirst();
    }

    /** The valid levels among a broker's stored settings, by the names of their features; sorted. */
    public static Map<String, Integer> levelsIn(Map<String, String> stored) {
        Map<String, Integer> levels = new TreeMap<>();
        for (Feature feature : ALL) {
            if (KeyTable.broker().get(feature.key()).findIn(stored) instanceof Integer level) {
                levels.put(feature.name, level);
            }
        }
        return levels;
    }

    /** The broker key that holds the level of the feature with this name, also in another release. */
    public static String keyOf(String name) {
        return PREFIX + name;
    }

    /** The broker key that holds the level. */
    public String key() {
        return keyOf(name);
    }

    /**
     * The level that the operator allows a broker. The one that is stored for all brokers limits that of a single
     * broker, so that one write always lowers it.
     */
    public int allowedBy(Settings broker) {
        int level = broker.getInt(key());
        for (ConfigEntry.Synonym layer :
                broker.entry(KeyTable.broker().get(key())).synonyms()) {
            String value = layer.value();
            if (layer.source() == ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG && value != null) {
                level = Math.min(level, Integer.parseInt(value.strip()));
            }
        }
        return level;
    }

    private static int highestOf(ConfigKey key) {
        for (int level = 1; level <= Short.MAX_VALUE; level++) {
            try {
                key.parse(Integer.toString(level));
            } catch (IllegalArgumentException beyondTheBound) {
                return level - 1;
            }
        }
        throw new IllegalStateException(key.name() + " has no highest level");
    }
}
