package io.moldau.sim;

import io.moldau.protocol.runtime.Ordered;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * The settings of a run's cluster and clients, drawn from its seed: each run stays small, and all runs together reach
 * most limits and settings.
 *
 * @param brokers settings of every broker
 * @param orders settings of the main topic; if empty, the first client's metadata request creates the topic
 * @param changing settings of the topic that an operator changes; it has one replica if they require no other
 * @param reader settings of the main topic's readers
 * @param largestBytes the largest size of a record's value
 * @param ageMs how old the records of the main topic's first writer are when they are written
 * @param activity a further activity besides the writing and reading of the main topic
 */
record Variant(
        Map<String, String> brokers,
        Map<String, String> orders,
        Map<String, String> changing,
        Map<String, String> reader,
        int largestBytes,
        long ageMs,
        Activity activity) {

    /** Activities besides the writing and reading of the main topic; each takes a fifth of a run's time. */
    enum Activity {
        /** A group whose members join, leave and miss their poll interval. */
        GROUP,
        /** A topic that loses its oldest records, is reconfigured, and is deleted and created again. */
        CHANGING_TOPIC,
        /** Transactions, and a read_committed consumer. */
        TRANSACTIONS
    }

    /** Limits that some records and batches exceed, and fetch responses of few batches. */
    private static final Map<String, String> SMALL_LIMITS = Map.of(
            "message.max.bytes", "3500",
            "replica.fetch.max.bytes", "900",
            "replica.fetch.response.max.bytes", "2000");

    private static final Map<String, String> SMALL_FETCHES =
            Map.of("max.partition.fetch.bytes", "700", "fetch.max.bytes", "1000");

    private static final Map<String, String> ONE_REPLICA = Map.of("min.insync.replicas", "1");

    private static final List<Map<String, String>> CHANGING =
            List.of(Map.of(), ONE_REPLICA, Map.of("retention.ms", "-1"));

    /** Longer than brokers remember a silent producer, and shorter than they keep records. */
    private static final long OLD_MS = 2 * 86_400_000L;

    /** In one of so many runs the brokers audit their logs all the time. */
    private static final int AUDITED_EVERY = 7;

    static final int PLUGIN_EVERY = 13;

    private static final int USUAL_BYTES = 400;
    private static final int LARGEST_BYTES = 6_000;

    /** Brokers keep records for a second, unless the topic's settings differ. */
    private static final Map<String, String> SHORT_RETENTION = Map.of(
            "log.retention.ms", "1000",
            "log.retention.check.interval.ms", "200",
            "log.segment.delete.delay.ms", "500");

    /**
     * The log cleaner runs all the time, and also compacts {@code __consumer_offsets}, which is large enough after a
     * second or two.
     */
    static final Map<String, String> BUSY_CLEANER = Map.of(
            "log.cleaner.enable", "true",
            "log.cleaner.backoff.ms", "100",
            "log.cleaner.min.cleanable.ratio", "0.1",
            "log.cleaner.dedupe.buffer.size", "1048576",
            "log.cleaner.io.buffer.size", "16384",
            "offsets.topic.segment.bytes", "1000",
            "transaction.state.log.segment.bytes", "1000");

    static Variant draw(long seed, RandomGenerator chance) {
        Activity[] activities = Activity.values();
        Activity activity = activities[(int) (seed % activities.length)];
        Map<String, String> brokers = new HashMap<>();
        Map<String, String> orders = new HashMap<>();
        boolean cleaned = seed % 2 != 0;
        if (cleaned) {
            brokers.putAll(BUSY_CLEANER);
        }
        if (seed % AUDITED_EVERY == 0) {
            brokers.put("moldau.audit.interval.ms", "2000");
        }
        brokers.putAll(factSettings(seed));
        boolean small = chance.nextInt(4) == 0;
        if (small) {
            brokers.putAll(SMALL_LIMITS);
        }
        if (chance.nextBoolean()) {
            brokers.put("log.dirs", "/data1,/data2");
        }
        if (activity == Activity.CHANGING_TOPIC || chance.nextInt(4) == 0) {
            brokers.putAll(SHORT_RETENTION);
            orders.put("retention.ms", "-1");
            if (cleaned && activity == Activity.GROUP) {
                brokers.put("log.cleanup.policy", "compact");
                orders.put("cleanup.policy", "delete");
            }
        }
        return new Variant(
                Ordered.copyOf(brokers),
                Ordered.copyOf(orders),
                CHANGING.get(chance.nextInt(CHANGING.size())),
                small ? SMALL_FETCHES : Map.of(),
                small ? LARGEST_BYTES : USUAL_BYTES,
                chance.nextInt(4) == 0 ? OLD_MS : 0,
                activity);
    }

    /** Whether a seed's brokers wait for the decisions of a plug-in. */
    static boolean hasPlugin(long seed) {
        return seed % PLUGIN_EVERY == 0;
    }

    /** Whether a seed's group has members of both protocols: in half of the runs with a group. */
    static boolean hasMixedGroup(long seed) {
        return seed % 12 == 3 || seed % 12 == 6;
    }

    /** The seed of that number among those, counted from 1. */
    static long seedWithMixedGroup(long number) {
        return (number - 1) / 2 * 12 + (number % 2 == 1 ? 3 : 6);
    }

    /** The replicas of the topic that an operator changes; -1 for the brokers' default. */
    int changingReplicas() {
        return changing.equals(ONE_REPLICA) ? 1 : -1;
    }

    boolean hasTwoLogDirs() {
        return brokers.containsKey("log.dirs");
    }

    /** Whether {@code __consumer_offsets} is compacted during the run. */
    boolean isCleaned() {
        return brokers.containsKey("log.cleaner.enable");
    }

    /** Even one changed partition makes a fact. About half of the seeds begin with the level, whatever else they have. */
    static Map<String, String> factSettings(long seed) {
        return new TreeMap<>(Map.of(
                "moldau.controller.fact.min.partitions",
                "1",
                "moldau.partition.version",
                Integer.toString(Long.bitCount(seed) % 2)));
    }
}
