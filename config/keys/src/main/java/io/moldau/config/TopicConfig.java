package io.moldau.config;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;

/**
 * The configuration in force for one topic: its overrides, else the broker's values, else the defaults. Immutable; a
 * changed override results in a new instance.
 *
 * @param settings every topic key by name with its source, for DescribeConfigs
 * @param compressionType how batches are stored: in a codec, {@code uncompressed}, or {@code producer} to keep the
 *     producer's codec
 * @param compressionLevel of that codec; -1 for its own default
 * @param maxMessageBytes largest batch accepted, as compressed
 * @param minInSyncReplicas in-sync replicas that a write with acks=all needs
 * @param uncleanLeaderElection whether a replica outside the ISR may become the leader
 */
public record TopicConfig(
        Settings settings,
        Segments segments,
        Retention retention,
        Compaction compaction,
        Flush flush,
        Timestamps timestamps,
        Throttled throttled,
        String compressionType,
        int compressionLevel,
        int maxMessageBytes,
        int minInSyncReplicas,
        boolean uncleanLeaderElection) {

    /** The key that marks a topic whose settings may be lost or out of date. */
    public static final String UNCONFIRMED = "moldau.settings.unconfirmed";

    private static final String COMPRESSION = "compression.type";
    private static final String MIN_LAG = "min.compaction.lag.ms";
    private static final String MAX_LAG = "max.compaction.lag.ms";

    private static final String MIN_IN_SYNC = "min.insync.replicas";
    private static final String UNCLEAN = "unclean.leader.election.enable";
    private static final String TIMESTAMP_DIFFERENCE = "message.timestamp.difference.max.ms";

    /**
     * When the log rolls to a new segment, and how segment files are stored.
     *
     * @param maxJitterMs largest random reduction of a segment's {@code maxAgeMs}
     * @param deleteDelayMs how long a deleted file stays, renamed, before it is removed
     */
    public record Segments(
            int maxBytes,
            long maxAgeMs,
            long maxJitterMs,
            int maxIndexBytes,
            int indexIntervalBytes,
            boolean preallocate,
            long deleteDelayMs) {}

    /**
     * When old segments are deleted.
     *
     * @param enabled whether old segments are deleted
     * @param maxAgeMs -1 for no limit
     * @param maxBytes size limit of one partition; -1 for no limit
     */
    public record Retention(boolean enabled, long maxAgeMs, long maxBytes) {}

    /**
     * How compaction removes records that a later record with the same key replaces.
     *
     * @param enabled whether only the last record of each key is kept
     */
    public record Compaction(
            boolean enabled, long minLagMs, long maxLagMs, double minDirtyRatio, long deleteRetentionMs) {}

    /**
     * When appended records are synced to disk.
     *
     * @param maxRecords number of unsynced records that triggers a sync
     * @param maxAgeMs age of the oldest unsynced record that triggers a sync
     */
    public record Flush(long maxRecords, long maxAgeMs) {}

    /**
     * The timestamps that records may have.
     *
     * @param logAppendTime whether the broker's time replaces the producer's
     * @param maxBeforeMs how far in the past a producer's timestamp may lie
     * @param maxAfterMs how far in the future a producer's timestamp may lie
     */
    public record Timestamps(boolean logAppendTime, long maxBeforeMs, long maxAfterMs) {}

    /**
     * The replicas that the broker's replication rates apply to (KIP-73).
     *
     * @param leaders while they lead
     * @param followers while they follow
     */
    public record Throttled(ThrottledReplicas leaders, ThrottledReplicas followers) {}

    /**
     * Whether the settings may be lost or out of date, as after a restore of the metadata. Until an operator confirms
     * them, no broker removes a record of the topic.
     */
    public boolean isUnconfirmed() {
        return settings.explicit().containsKey(UNCONFIRMED) && settings.getBoolean(UNCONFIRMED);
    }

    /**
     * The configuration of a topic with these overrides on this broker.
     *
     * @throws ConfigException if an override is unknown or invalid; each problem names key and value
     */
    public static TopicConfig of(Map<String, String> overrides, BrokerConfig broker) {
        List<String> problems = new ArrayList<>();
        overrides.forEach((name, value) -> problemOf(name, value).ifPresent(problems::add));
        if (problems.isEmpty()) {
            problems.addAll(contradictionsIn(overrides, broker));
        }
        if (!problems.isEmpty()) {
            throw new ConfigException(problems);
        }
        return unchecked(overrides, broker);
    }

    /**
     * Like {@link #of}, for stored overrides, which another version may have written: an unknown or invalid override is
     * reported and ignored, so that the topic still loads.
     *
     * @param ignored receives one line for each override that is left out or {@link #withoutEffect has no effect}
     */
    public static TopicConfig ofStored(Map<String, String> overrides, BrokerConfig broker, Consumer<String> ignored) {
        Map<String, String> valid = valid(overrides, ignored);
        valid.forEach((name, value) -> withoutEffect(name, value).ifPresent(ignored));
        TopicConfig topic = unchecked(valid, broker);
        if (topic.compaction().enabled() && TopicTiering.isOn(TopicTiering.ENABLE, valid)) {
            ignored.accept(TopicTiering.COMPACTED);
        }
        return topic;
    }

    private static Map<String, String> valid(Map<String, String> overrides, Consumer<String> ignored) {
        Map<String, String> valid = new HashMap<>();
        overrides.forEach((name, value) -> {
            Optional<String> problem = problemOf(name, value);
            problem.ifPresent(ignored);
            // Unknown overrides belong to another version or a plug-in, and are described like the others.
            if (problem.isEmpty() || KeyTable.topic().find(name) == null) {
                valid.put(name, value);
            }
        });
        return valid;
    }

    /**
     * Describes overrides that are individually valid but contradict each other or the broker's settings. Empty if
     * there are none, and if the broker's settings alone contradict each other.
     */
    public static Optional<String> contradictionIn(Map<String, String> overrides, BrokerConfig broker) {
        return contradictionsIn(overrides, broker).stream().findFirst();
    }

    /** Like {@link #contradictionIn}, with one line for each contradiction. */
    public static List<String> contradictionsIn(Map<String, String> overrides, BrokerConfig broker) {
        List<String> found = new ArrayList<>();
        if (overrides.containsKey(MIN_LAG) || overrides.containsKey(MAX_LAG)) {
            Settings.ofTopic(valid(overrides, ignored -> {}), broker.settings())
                    .orderProblem(MIN_LAG, MAX_LAG)
                    .ifPresent(found::add);
        }
        if (TopicTiering.isOn(TopicTiering.ENABLE, overrides)) {
            found.addAll(TopicTiering.contradictionsIn(
                    Settings.ofTopic(valid(overrides, ignored -> {}), broker.settings())));
        }
        return found;
    }

    /** The value of min.insync.replicas in these overrides, if set. */
    public static OptionalInt minInSyncReplicas(Map<String, String> overrides) {
        return KeyTable.topic().get(MIN_IN_SYNC).findIn(overrides) instanceof Integer replicas
                ? OptionalInt.of(replicas)
                : OptionalInt.empty();
    }

    /** The value of unclean.leader.election.enable in these overrides of a topic or a broker, if set. */
    public static Optional<Boolean> uncleanLeaderElection(Map<String, String> overrides) {
        return Optional.ofNullable((Boolean) KeyTable.topic().get(UNCLEAN).findIn(overrides));
    }

    /** A warning if an override is valid and differs from the default, but has no effect in Moldau; empty otherwise. */
    public static Optional<String> withoutEffect(String name, String value) {
        ConfigKey key = KeyTable.topic().find(name);
        return key == null || key.isEffective() || problemOf(name, value).isPresent() || key.isDefault(value)
                ? Optional.empty()
                : Optional.of(key.show(value) + ": has no effect in Moldau yet");
    }

    /** The problem of an invalid override, with key and value; empty if it is valid. */
    public static Optional<String> problemOf(String name, String value) {
        ConfigKey key = KeyTable.topic().find(name);
        if (key == null) {
            String hint = KeyTable.topic()
                    .nearest(name)
                    .map(n -> "; did you mean " + n + "?")
                    .orElse("");
            return Optional.of(name + "=" + value + ": topics have no such key" + hint);
        }
        try {
            key.parse(value);
            return Optional.empty();
        } catch (IllegalArgumentException e) {
            return Optional.of(key.show(value) + ": " + e.getMessage());
        }
    }

    private static TopicConfig unchecked(Map<String, String> overrides, BrokerConfig broker) {
        Settings settings = Settings.ofTopic(overrides, broker.settings());
        List<String> cleanup = settings.getList("cleanup.policy");
        boolean unconfirmed = settings.getBoolean(UNCONFIRMED);
        return new TopicConfig(
                settings,
                new Segments(
                        settings.getInt("segment.bytes"),
                        maxSegmentAgeMs(settings, cleanup),
                        settings.getLong("segment.jitter.ms"),
                        settings.getInt("segment.index.bytes"),
                        settings.getInt("index.interval.bytes"),
                        settings.getBoolean("preallocate"),
                        settings.getLong("file.delete.delay.ms")),
                new Retention(
                        cleanup.contains("delete"),
                        unconfirmed ? -1 : Math.max(-1, settings.getLong("retention.ms")),
                        unconfirmed ? -1 : settings.getLong("retention.bytes")),
                new Compaction(
                        cleanup.contains("compact"),
                        settings.getLong(MIN_LAG),
                        settings.getLong(MAX_LAG),
                        settings.getDouble("min.cleanable.dirty.ratio"),
                        settings.getLong("delete.retention.ms")),
                new Flush(settings.getLong("flush.messages"), settings.getLong("flush.ms")),
                new Timestamps(
                        settings.getString("message.timestamp.type").equals("LogAppendTime"),
                        timestampLimit(settings, broker, "message.timestamp.before.max.ms"),
                        timestampLimit(settings, broker, "message.timestamp.after.max.ms")),
                new Throttled(
                        ThrottledReplicas.of(settings.getList("leader.replication.throttled.replicas")),
                        ThrottledReplicas.of(settings.getList("follower.replication.throttled.replicas"))),
                settings.getString(COMPRESSION),
                settings.compressionLevel(settings.getString(COMPRESSION)),
                settings.getInt("max.message.bytes"),
                settings.getInt(MIN_IN_SYNC),
                settings.getBoolean(UNCLEAN));
    }

    /** Only closed segments are cleaned, so max.compaction.lag.ms limits the age of a segment, too (KIP-354). */
    private static long maxSegmentAgeMs(Settings settings, List<String> cleanup) {
        long maxAgeMs = settings.getLong("segment.ms");
        return cleanup.contains("compact") ? Math.min(maxAgeMs, settings.getLong(MAX_LAG)) : maxAgeMs;
    }

    /** The older key takes the place of a newer one that is unlimited: first among the broker's keys, then the topic's. */
    private static long timestampLimit(Settings settings, BrokerConfig broker, String name) {
        long limit = settings.getLong(name);
        if (limit == Long.MAX_VALUE && !settings.isSet(name)) {
            limit = broker.settings().getLong("log." + TIMESTAMP_DIFFERENCE);
        }
        return limit == Long.MAX_VALUE ? settings.getLong(TIMESTAMP_DIFFERENCE) : limit;
    }
}
