package io.moldau.broker.coordinator.sharestate;

import io.moldau.protocol.wire.Uuid;
import java.util.Comparator;

/** One partition as one share group consumes it. */
public record SharePartitionKey(String group, Uuid topicId, int partition) implements Comparable<SharePartitionKey> {
    private static final Comparator<SharePartitionKey> ORDER = Comparator.comparing(SharePartitionKey::group)
            .thenComparing(SharePartitionKey::topicId)
            .thenComparingInt(SharePartitionKey::partition);

    /** Also keeps a hash table fast if clients choose group names with equal hashes. */
    @Override
    public int compareTo(SharePartitionKey other) {
        return ORDER.compare(this, other);
    }
}
