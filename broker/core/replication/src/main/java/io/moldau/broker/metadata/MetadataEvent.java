package io.moldau.broker.metadata;

import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * One change of the cluster's metadata.
 *
 * @param atMs when this broker received it, by its wall clock
 * @param before the brokers that were live, the controller, the leader, in sync or assigned; null for a topic
 * @param after likewise
 */
public record MetadataEvent(
        long atMs,
        Kind kind,
        @Nullable String topic,
        @Nullable Integer partition,
        @Nullable List<Integer> before,
        @Nullable List<Integer> after) {
    /** What has changed. */
    public enum Kind {
        LIVE_BROKERS,
        CONTROLLER,
        TOPIC_CREATED,
        TOPIC_DELETED,
        REPLICAS,
        LEADER,
        ISR;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
