package io.moldau.admin;

import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.TopicPartition;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Reads the offsets and timestamps of partitions' logs from their leaders, and the sizes of all replicas. A partition
 * that does not exist or has no leader is absent from the offsets and timestamps. Futures fail as described in {@link
 * Admin}.
 */
public interface LogAdmin {

    /**
     * The offset of the oldest record of each log, or the log end offset of an empty log. Omits leaders that do not
     * answer.
     */
    CompletableFuture<PartialResult<Map<TopicPartition, Long>>> starts(Collection<TopicPartition> partitions);

    /** The log end offset of each log: the offset of the next record. Omits leaders that do not answer. */
    CompletableFuture<PartialResult<Map<TopicPartition, Long>>> ends(Collection<TopicPartition> partitions);

    /** The offset of the first record with this timestamp or a later one; a log without such a record is absent. */
    CompletableFuture<Map<TopicPartition, Long>> offsetsAt(Collection<TopicPartition> partitions, long timestampMs);

    /**
     * The timestamp in ms of the first record at or after each offset. A log without such a record is absent, and so is
     * one that this client may not read.
     */
    CompletableFuture<Map<TopicPartition, Long>> timestampsAt(Map<TopicPartition, Long> offsets);

    /**
     * The log end offset of one broker's replicas, whether or not they lead; a partition without a replica there is
     * absent.
     */
    CompletableFuture<Map<TopicPartition, Long>> ends(int broker, Collection<TopicPartition> replicas);

    /**
     * A batch as a replica stores it.
     *
     * @param checksum of its records: the same in every replica
     */
    record StoredBatch(long lastOffset, long checksum) {}

    /**
     * The next batches of a replica.
     *
     * @param highWatermark as the broker knows it
     */
    record ReplicaBatches(long highWatermark, List<StoredBatch> batches) {}

    /**
     * Reads one broker's replicas, leaders and followers alike, each from its given offset. Omits a replica that has
     * been deleted or whose offset is out of range.
     *
     * @param maxBytes how much to read of each replica; at least one batch is read
     * @param waitMs how long the broker may wait for the first new batch
     */
    CompletableFuture<Map<TopicPartition, ReplicaBatches>> batches(
            int broker, Map<TopicPartition, Long> offsets, int maxBytes, int waitMs);

    /**
     * Deletes the oldest records of a partition.
     *
     * @param before the first offset to keep; -1 to delete all records
     * @return the new start of the log
     */
    CompletableFuture<Long> deleteRecords(TopicPartition partition, long before);

    /**
     * Begins to move replicas of one broker to its log directories, in place of the moves that are under way. Naming
     * the present directory cancels a move. {@link #directories(int)} shows the copies until the moves have ended.
     *
     * @param directories the absolute path for each partition, as in {@link LogDirDescription#path()}
     * @return why partitions were refused. With REPLICA_NOT_AVAILABLE and UNKNOWN_TOPIC_OR_PARTITION the broker has no
     *     such replica, and creates it in that directory if it gets one before its next restart
     */
    default CompletableFuture<Map<TopicPartition, ApiException>> move(
            int broker, Map<TopicPartition, String> directories) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("moves between log directories"));
    }

    /** The log directories of one broker. */
    CompletableFuture<List<LogDirDescription>> directories(int broker);

    /**
     * The segments of each log, oldest first, with their retention status. Fails with
     * {@link io.moldau.protocol.api.ErrorCode#UNSUPPORTED_VERSION} on Kafka brokers, which lack this API.
     */
    CompletableFuture<Map<TopicPartition, List<SegmentDescription>>> segments(Collection<TopicPartition> partitions);

    /** The log directories of all live brokers that answer, with the replicas in them; sorted by broker, then path. */
    CompletableFuture<PartialResult<List<LogDirDescription>>> directories();

    /** The tiers of those of these partitions that are tiered, from their leaders. No broker asks its bucket for this. */
    default CompletableFuture<Map<TopicPartition, TierDescription>> tiers(Collection<TopicPartition> partitions) {
        return CompletableFuture.completedFuture(Map.of());
    }
}
