package io.moldau.controller.store;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.moldau.config.Feature;
import io.moldau.config.RemoteConfig;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;

/**
 * What a live broker can do, according to its registration. The highest level of a feature is a field of its own, such as
 * {@code moldau_transaction_version}: Kafka ignores those, while its controllers refuse a broker with anything in
 * {@code features}.
 *
 * @param offersUnasked whether the broker offers transaction version 2 whatever the operator allows, as release 0.2.0
 *     does
 * @param bucket the {@link #tokenOf token} of the broker's bucket; empty without one
 */
public record BrokerAbilities(
        boolean coordinatesTransactions, Map<Feature, Integer> levels, boolean offersUnasked, String bucket) {

    public static final BrokerAbilities NONE = new BrokerAbilities(false, Map.of(), false, "");

    private static final String BUCKET = "moldau_bucket";

    /**
     * Reads a registration.
     *
     * @throws MalformedNodeException if the node is no JSON object
     */
    public static BrokerAbilities of(StoredNode registration) {
        JsonNode root = Json.parse("registration of a broker", registration.data());
        Map<Feature, Integer> levels = new HashMap<>();
        Feature.all()
                .forEach(
                        feature -> levels.put(feature, root.path(field(feature)).asInt(0)));
        return new BrokerAbilities(
                BrokerNode.coordinatesTransactions(registration),
                Map.copyOf(levels),
                root.has(field(Feature.TRANSACTIONS)) && !root.has(BrokerNode.HOLDS),
                root.path(BUCKET).asText(""));
    }

    /** What stands for a bucket in a registration, which everybody may read. */
    public static String tokenOf(String url) {
        return UUID.nameUUIDFromBytes(RemoteConfig.plainUrl(url).getBytes(StandardCharsets.UTF_8))
                .toString();
    }

    /** Adds the levels of this release to a registration; that of tiered storage only with a bucket. */
    static void addTo(ObjectNode registration, String bucket) {
        Feature.supported(!bucket.isEmpty()).forEach(feature -> registration.put(field(feature), feature.highest()));
        if (!bucket.isEmpty()) {
            registration.put(BUCKET, bucket);
        }
    }

    private static String field(Feature feature) {
        return feature.key().replace('.', '_');
    }

    /** Whether the broker serves the APIs of Kafka 4.4, which came in one release with the consumer protocol. */
    public boolean servesKafka4() {
        return highest(Feature.GROUPS) > 0;
    }

    /** The highest level that the broker knows; 0 for a Kafka broker. */
    public int highest(Feature feature) {
        return levels.getOrDefault(feature, 0);
    }
}
