package io.moldau.broker.partition;

import io.moldau.broker.partition.ReadResult.DivergingEpoch;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A leader's successful response to a follower's fetch of one partition.
 *
 * @param highWatermark of the leader
 * @param logStartOffset of the leader
 * @param orderedStartOffset how far orders explain that start; −1 if the leader does not say
 * @param diverging where the two logs diverge, or null; if present there are no records
 * @param records batches between position and limit, of which the last may be incomplete; the caller may reuse the
 *     buffer when the method that receives the result returns
 */
public record LeaderFetchResult(
        long highWatermark,
        long logStartOffset,
        long orderedStartOffset,
        @Nullable DivergingEpoch diverging,
        ByteBuffer records) {}
