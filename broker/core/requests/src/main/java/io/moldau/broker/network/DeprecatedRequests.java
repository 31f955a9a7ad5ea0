package io.moldau.broker.network;

import io.moldau.protocol.api.ApiKey;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;

/**
 * Counts requests in versions that Apache Kafka 4.0 refuses (KIP-896), by the software that sends them: an
 * operator sees which clients have to be replaced first. The loop of the connections counts; any thread reads.
 */
public final class DeprecatedRequests {

    /** The highest deprecated version of each API. */
    private static final Map<ApiKey, Integer> LAST = new EnumMap<>(Map.ofEntries(
            Map.entry(ApiKey.PRODUCE, 2),
            Map.entry(ApiKey.FETCH, 3),
            Map.entry(ApiKey.LIST_OFFSETS, 0),
            Map.entry(ApiKey.OFFSET_COMMIT, 1),
            Map.entry(ApiKey.OFFSET_FETCH, 0),
            Map.entry(ApiKey.CREATE_TOPICS, 1),
            Map.entry(ApiKey.DELETE_TOPICS, 0),
            Map.entry(ApiKey.OFFSET_FOR_LEADER_EPOCH, 1),
            Map.entry(ApiKey.DESCRIBE_CONFIGS, 0),
            Map.entry(ApiKey.ALTER_REPLICA_LOG_DIRS, 0),
            Map.entry(ApiKey.DESCRIBE_LOG_DIRS, 0),
            Map.entry(ApiKey.DESCRIBE_ACLS, 0),
            Map.entry(ApiKey.CREATE_ACLS, 0),
            Map.entry(ApiKey.DELETE_ACLS, 0),
            Map.entry(ApiKey.CREATE_DELEGATION_TOKEN, 0),
            Map.entry(ApiKey.RENEW_DELEGATION_TOKEN, 0),
            Map.entry(ApiKey.EXPIRE_DELEGATION_TOKEN, 0),
            Map.entry(ApiKey.DESCRIBE_DELEGATION_TOKEN, 0)));

    /** A limit is necessary because clients choose their software names. */
    private static final int MAX_SOFTWARE = 100;

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9.-]{0,49}");

    /** The software of a client, as it says in its first request. */
    public record Software(String name, String version) {

        static final Software UNKNOWN = new Software("unknown", "unknown");

        static Software of(String name, String version) {
            return new Software(known(name), known(version));
        }

        private static String known(String text) {
            return NAME.matcher(text).matches() ? text : "unknown";
        }
    }

    /** The key of a count. */
    public record Kind(ApiKey api, int version, Software software) {}

    private final ConcurrentMap<Kind, AtomicLong> counts = new ConcurrentHashMap<>();

    static boolean isDeprecated(ApiKey api, int version) {
        return version <= LAST.getOrDefault(api, -1);
    }

    void count(ApiKey api, int version, Software software) {
        if (isDeprecated(api, version)) {
            Kind kind = new Kind(api, version, software);
            boolean isOverLimit = !counts.containsKey(kind) && counts.size() >= MAX_SOFTWARE;
            counts.computeIfAbsent(
                            isOverLimit ? new Kind(api, version, Software.UNKNOWN) : kind, added -> new AtomicLong())
                    .incrementAndGet();
        }
    }

    /** How many requests there were of each kind: a live view. */
    public Map<Kind, AtomicLong> counts() {
        return Collections.unmodifiableMap(counts);
    }
}
