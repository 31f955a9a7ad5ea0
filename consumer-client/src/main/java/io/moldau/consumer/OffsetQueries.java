package io.moldau.consumer;

import io.moldau.config.ConsumerConfig;
import io.moldau.consumer.fetch.OffsetAndTimestamp;
import io.moldau.consumer.fetch.OffsetLookup;
import io.moldau.consumer.fetch.TopicLookup;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.transport.client.Backoff;
import io.moldau.protocol.transport.client.ClusterClient;
import io.moldau.protocol.transport.client.ClusterMetadata;
import io.moldau.protocol.transport.client.ClusterMetadata.Topic;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Queries about offsets and topics, whether or not their partitions are assigned. User's thread only. */
final class OffsetQueries {

    private final ConsumerConfig config;
    private final ClusterClient client;
    private final Backoff backoff;
    private final BackgroundEvents events;

    OffsetQueries(ConsumerConfig config, ClusterClient client, Backoff backoff, BackgroundEvents events) {
        this.config = config;
        this.client = client;
        this.backoff = backoff;
        this.events = events;
    }

    /**
     * The first or the end offset of each partition; {@code timestamp} is the ListOffsets value for earliest or latest.
     */
    Map<TopicPartition, Long> ends(Collection<TopicPartition> partitions, long timestamp, Duration timeout) {
        Map<TopicPartition, Long> timestamps = new HashMap<>();
        partitions.forEach(partition -> timestamps.put(partition, timestamp));
        Map<TopicPartition, Long> offsets = new HashMap<>();
        find(timestamps, timeout).forEach((partition, found) -> offsets.put(partition, found.offset()));
        return offsets;
    }

    /** The first record of each partition at or after a time; omits the partitions that have none. */
    Map<TopicPartition, OffsetAndTimestamp> byTime(Map<TopicPartition, Long> timestampsMs, Duration timeout) {
        timestampsMs.forEach((partition, timestampMs) -> {
            if (timestampMs < 0) {
                throw new IllegalArgumentException(partition + ": timestamp is negative: " + timestampMs);
            }
        });
        Map<TopicPartition, OffsetAndTimestamp> found = new HashMap<>(find(timestampsMs, timeout));
        found.values().removeIf(offset -> offset.offset() < 0);
        return found;
    }

    private Map<TopicPartition, OffsetAndTimestamp> find(Map<TopicPartition, Long> timestamps, Duration timeout) {
        return timestamps.isEmpty()
                ? Map.of()
                : events.call(
                        client.loop(),
                        result -> OffsetLookup.start(config, client, backoff, timestamps, result),
                        timeout);
    }

    /** The partitions of a topic; none if it does not exist. */
    List<ClusterMetadata.Partition> partitions(String topic, Duration timeout) {
        Topic found = topics(topic, timeout).get(topic);
        return found == null ? List.of() : found.partitions();
    }

    /** One topic, or all if {@code topic} is null. */
    Map<String, Topic> topics(@Nullable String topic, Duration timeout) {
        return events.call(
                client.loop(), result -> new TopicLookup(config, client, backoff, topic, result).start(), timeout);
    }
}
