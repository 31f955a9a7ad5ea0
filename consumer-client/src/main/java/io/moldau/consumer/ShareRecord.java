package io.moldau.consumer;

import io.moldau.consumer.share.Lease;
import io.moldau.protocol.api.TopicPartition;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** One delivery of a record to a {@link ShareConsumer}. Two deliveries of a record are not equal. */
public final class ShareRecord<K, V> {
    private final ConsumerRecord<K, V> record;
    private final int deliveryCount;
    private final Lease lease;

    ShareRecord(ConsumerRecord<K, V> record, int deliveryCount, Lease lease) {
        this.record = record;
        this.deliveryCount = deliveryCount;
        this.lease = lease;
    }

    /** The record, with its timestamp and headers. */
    public ConsumerRecord<K, V> record() {
        return record;
    }

    /** The record's partition. */
    public TopicPartition partition() {
        return record.partition();
    }

    /** The record's offset. */
    public long offset() {
        return record.offset();
    }

    /** The record's key. */
    public @Nullable K key() {
        return record.key();
    }

    /** The record's value. */
    public @Nullable V value() {
        return record.value();
    }

    /** 1 for the first delivery to the group. A new leader may not count a delivery that was never acknowledged. */
    public int deliveryCount() {
        return deliveryCount;
    }

    /** How long the leader locks the record, from the fetch and from each renewal. */
    public Duration lockDuration() {
        return Duration.ofMillis(lease.lockMs());
    }

    Lease lease() {
        return lease;
    }

    @Override
    public String toString() {
        return partition() + "@" + offset() + ", delivery " + deliveryCount;
    }
}
