package io.moldau.broker.api.fetch;

import io.moldau.broker.log.LastChecksum;
import io.moldau.broker.partition.ReadResult;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.wire.Uuid;
import java.util.Comparator;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One partition that a client reads: its position, and what the last response said of it. Mutable; owned by the loop
 * that owns its {@link FetchSession}, and lent to the fetch in flight.
 *
 * <p>Until version 12 clients name topics; from 13 on they send ids, and the name comes from the metadata (KIP-516).
 */
final class FetchTarget {

    /**
     * The identity of a target in a session: by topic id if the client uses ids, by name otherwise. Ordered, so that
     * hash tables stay fast when a client picks names whose hashes are equal.
     *
     * @param usesId the same for all keys of a session; a client may send the zero id, or the empty name
     */
    record Key(Uuid topicId, String topic, int partition, boolean usesId) implements Comparable<Key> {

        private static final Comparator<Key> ORDER =
                Comparator.comparing(Key::topic).thenComparing(Key::topicId).thenComparingInt(Key::partition);

        static Key named(String topic, int partition) {
            return new Key(Uuid.ZERO, topic, partition, false);
        }

        static Key identified(Uuid topicId, int partition) {
            return new Key(topicId, "", partition, true);
        }

        @Override
        public int compareTo(Key other) {
            return ORDER.compare(this, other);
        }
    }

    private static final long NEVER_SENT = -1;

    private final Key key;
    private @Nullable TopicPartition resolved;

    /** The shard that reads the partition, once its topic is known. */
    private @Nullable ShardFetch shardFetch;

    private long turn;

    private int currentLeaderEpoch;
    private long fetchOffset;
    private int lastFetchedEpoch;
    private long lastChecksum = LastChecksum.NONE;
    private long logStartOffset;
    private int maxBytes;

    private long sentHighWatermark = NEVER_SENT;
    private long sentLogStartOffset = NEVER_SENT;
    private long sentOrderedStartOffset = -1;
    private boolean sentError;

    FetchTarget(Key key) {
        this.key = key;
        this.resolved = key.usesId() ? null : new TopicPartition(key.topic(), key.partition());
    }

    /** Sets the position from a request. */
    FetchTarget at(int currentLeaderEpoch, long fetchOffset, int lastFetchedEpoch, long logStartOffset, int maxBytes) {
        this.currentLeaderEpoch = currentLeaderEpoch;
        this.fetchOffset = fetchOffset;
        this.lastFetchedEpoch = lastFetchedEpoch;
        this.logStartOffset = logStartOffset;
        this.maxBytes = maxBytes;
        return this;
    }

    /** Sets the checksum of the batch before the position. */
    FetchTarget after(long checksum) {
        lastChecksum = checksum;
        return this;
    }

    /**
     * Takes the position of {@code other}, the same partition in a newer request; keeps what the last response said.
     */
    void moveTo(FetchTarget other) {
        at(other.currentLeaderEpoch, other.fetchOffset, other.lastFetchedEpoch, other.logStartOffset, other.maxBytes);
        lastChecksum = other.lastChecksum;
    }

    Key key() {
        return key;
    }

    Uuid topicId() {
        return key.topicId();
    }

    /** The partition by name, or null while this broker does not know the topic id. */
    @Nullable
    TopicPartition resolved() {
        return resolved;
    }

    /** The partition by name, which must be known. */
    TopicPartition partition() {
        return Objects.requireNonNull(resolved);
    }

    /** Looks the name up again for clients that use topic ids: the topic may have been created or deleted since. */
    void resolve(Function<Uuid, @Nullable String> topicNames) {
        if (key.usesId()) {
            String topic = topicNames.apply(key.topicId());
            resolved = topic == null ? null : new TopicPartition(topic, key.partition());
        }
    }

    /** The shard that reads the partition, or null while its topic is unknown. */
    @Nullable
    ShardFetch shardFetch() {
        return shardFetch;
    }

    /** Moves this target to the shard that reads its partition, where the next fetch reads it. */
    void moveToShard(ShardFetch shardFetch) {
        this.shardFetch = shardFetch;
        shardFetch.add(this);
    }

    /** Removes this target from its shard. */
    void leaveShard() {
        if (shardFetch != null) {
            shardFetch.remove(this);
            shardFetch = null;
        }
    }

    /** The target's turn: targets with smaller numbers come first. */
    long turn() {
        return turn;
    }

    void takeTurn(long turn) {
        this.turn = turn;
    }

    int currentLeaderEpoch() {
        return currentLeaderEpoch;
    }

    long fetchOffset() {
        return fetchOffset;
    }

    int lastFetchedEpoch() {
        return lastFetchedEpoch;
    }

    long lastChecksum() {
        return lastChecksum;
    }

    long logStartOffset() {
        return logStartOffset;
    }

    int maxBytes() {
        return maxBytes;
    }

    /**
     * Whether an incremental response must name this partition: it has records or an error, or an offset has changed
     * since the last response that named it (KIP-227).
     */
    boolean hasChanged(ReadResult fetched) {
        return fetched.isUrgent()
                || fetched.isError()
                || fetched.hasRecords()
                || sentError
                || fetched.highWatermark() != sentHighWatermark
                || fetched.logStartOffset() != sentLogStartOffset
                || fetched.orderedStartOffset() != sentOrderedStartOffset;
    }

    /** Notes the partition's result in the response that is being sent. */
    void sent(ReadResult fetched) {
        sentHighWatermark = fetched.highWatermark();
        sentLogStartOffset = fetched.logStartOffset();
        sentOrderedStartOffset = fetched.orderedStartOffset();
        sentError = fetched.isError();
    }

    /** Makes the next response name this partition. */
    void forgetSent() {
        sentHighWatermark = NEVER_SENT;
    }
}
