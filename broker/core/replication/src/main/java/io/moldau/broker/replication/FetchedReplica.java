package io.moldau.broker.replication;

import io.moldau.broker.partition.FollowerLog;
import io.moldau.broker.partition.LeaderFetchResult;
import io.moldau.broker.partition.ReadResult.DivergingEpoch;
import io.moldau.broker.partition.ReplicaPosition;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.FetchResponse.EpochEndOffset;
import io.moldau.protocol.message.FetchResponse.PartitionData;
import io.moldau.protocol.record.MemoryRecords;
import io.moldau.protocol.wire.Uuid;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * One replica that fetches from its leader during one leader epoch; each epoch has its own instance. Belongs to a
 * {@link ReplicaFetcher}, which keeps it in one place at a time: in the fetch session, among the replicas that are out
 * of range, backed off or throttled, or in none of them if the leader has fenced the replica.
 */
final class FetchedReplica {

    private static final ByteBuffer NO_RECORDS = ByteBuffer.allocate(0).asReadOnlyBuffer();

    /** Identifies the partition in requests and responses. */
    record WireId(Uuid topicId, String topic, int partition) {

        boolean hasTopicId() {
            return !topicId.equals(Uuid.ZERO);
        }
    }

    private final FollowerLog log;
    private final int leaderEpoch;
    private final WireId wireId;
    private int failures;

    /** Where the replica continued when it was last out of range, or −1. */
    private long lastStart = -1;

    /** Where the replica last began at the end of the bucket. */
    private long lastTail = -1;

    /** From the leader's last response, or −1. */
    private long leaderHighWatermark = -1;

    private boolean comparesEpochs = true;

    /** Whether this leader has accepted the replica's position. */
    private boolean agrees;

    FetchedReplica(FollowerLog log, int leaderEpoch) {
        this.log = log;
        this.leaderEpoch = leaderEpoch;
        Uuid topicId = log.topicId();
        this.wireId = new WireId(
                topicId == null ? Uuid.ZERO : topicId,
                log.partition().topic(),
                log.partition().partition());
    }

    TopicPartition partition() {
        return log.partition();
    }

    WireId wireId() {
        return wireId;
    }

    FollowerLog log() {
        return log;
    }

    /** Where the replica continues: the end of its log. */
    long endOffset() {
        return log.position().endOffset();
    }

    int leaderEpoch() {
        return leaderEpoch;
    }

    /** Counts a failure; returns the number of failures in a row. */
    int recordFailure() {
        return ++failures;
    }

    /** Whether this out-of-range reset led to a different offset than the previous one. */
    boolean isNewStart() {
        long start = endOffset();
        boolean isNew = start != lastStart;
        lastStart = start;
        return isNew;
    }

    /** Whether the replica, which has just begun at the end of the bucket, has not begun there before. */
    boolean isNewTail() {
        boolean isNew = endOffset() != lastTail;
        lastTail = endOffset();
        return isNew;
    }

    /** Whether fetches name the epoch of the last record, so that the leader can find where the logs diverge. */
    boolean comparesEpochs() {
        return comparesEpochs;
    }

    /**
     * Continues with a leader that refuses an offset in its range because it has no leader epochs, as Kafka has none in
     * a topic with record format 0 or 1. Until that leader has accepted a fetch, only the records below the high
     * watermark are certain.
     *
     * @return false if that changes nothing
     * @throws io.moldau.protocol.api.ApiException if the log refuses it
     */
    boolean continueWithoutEpochs() {
        if (!comparesEpochs || log.position().lastEpoch() < 0) {
            return false;
        }
        if (!agrees && !log.truncateToHighWatermark()) {
            return false;
        }
        comparesEpochs = false;
        return true;
    }

    /**
     * Applies a response without an error to the replica's log.
     *
     * @return whether the replica's position has changed, so that the next request must contain it
     * @throws io.moldau.protocol.api.ApiException if the log refuses it
     */
    boolean apply(PartitionData data) {
        ReplicaPosition before = log.position();
        log.take(
                new LeaderFetchResult(
                        data.highWatermark(),
                        data.logStartOffset(),
                        data.orderedStartOffset(),
                        diverging(data),
                        records(data)),
                leaderEpoch);
        leaderHighWatermark = data.highWatermark();
        agrees = diverging(data) == null;
        failures = 0;
        return !log.position().equals(before);
    }

    /** Whether the replica is behind the leader's last known high watermark: only such a replica may be throttled. */
    boolean lags() {
        return leaderHighWatermark < 0 || endOffset() < leaderHighWatermark;
    }

    private static @Nullable DivergingEpoch diverging(PartitionData data) {
        EpochEndOffset epoch = data.divergingEpoch();
        return epoch.endOffset() < 0 ? null : new DivergingEpoch(epoch.epoch(), epoch.endOffset());
    }

    /** The records in a partition's response. */
    static ByteBuffer records(PartitionData data) {
        return data.records() instanceof MemoryRecords records
                ? records.buffer().nioBuffer()
                : NO_RECORDS;
    }

    @Override
    public String toString() {
        return log.partition() + " epoch " + leaderEpoch;
    }
}
