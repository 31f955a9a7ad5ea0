package io.moldau.broker.partition;

import io.moldau.broker.log.LastChecksum;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.record.RecordBatch;
import io.moldau.protocol.runtime.Loop;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The log of a partition's leader on another broker, in one leader epoch. Used on the partition's loop, where the
 * futures complete. They fail if the leader does not answer, answers an error or a damaged batch, or leads no longer.
 */
public interface LeaderLog {

    /** Finds leaders; called on the controller loop. */
    @FunctionalInterface
    interface Source {

        /** {@code done} runs on {@code owner}, the partition's loop; it receives null if no other broker is known to lead. */
        void find(TopicPartition partition, Loop owner, Consumer<@Nullable LeaderLog> done);
    }

    /**
     * What tells a batch from others.
     *
     * @param epoch −1 in formats 0 and 1
     * @param rewritten whether compaction may have changed the checksum
     */
    record Batch(long baseOffset, long lastOffset, int epoch, long crc, boolean rewritten) {

        public static Batch of(RecordBatch header) {
            return new Batch(
                    header.baseOffset(),
                    header.lastOffset(),
                    header.partitionLeaderEpoch(),
                    header.crc(),
                    LastChecksum.mayBeRewritten(header));
        }
    }

    /**
     * The offsets of the log.
     *
     * @param orderedStart how far orders explain the start; −1 from Kafka and releases up to 0.7.0
     * @param end exclusive, and may lie above the high watermark
     */
    record Bounds(long start, long orderedStart, long end) {}

    /** See {@link PartitionState#uncleanEpoch}. */
    int uncleanEpoch();

    /** See {@link PartitionState#restartEpoch}. */
    int restartEpoch();

    /** The in-sync replicas, with the leader. */
    List<Integer> isr();

    CompletableFuture<Bounds> bounds();

    /** The batches from an offset on, from the disk or the bucket; none at the high watermark or above. */
    CompletableFuture<List<Batch>> read(long offset, int maxBytes);

    /** Whether the leader's epochs give the record before {@code end} this epoch. */
    CompletableFuture<Boolean> hasEpochUpTo(int epoch, long end);
}
