package io.moldau.broker.partition;

import io.moldau.protocol.api.TopicPartition;
import java.util.List;

/**
 * A snapshot of a replica.
 *
 * @param maximalIsr the members of a leader's confirmed ISR and of the one that it has proposed, if that is unanswered;
 *     empty if the replica does not lead
 * @param highWatermarkSure whether a leader's high watermark is known to be at least that of every earlier leader
 *     (KIP-207); false if the replica does not lead
 * @param endOffset exclusive
 */
public record ReplicaState(
        TopicPartition partition,
        Role role,
        List<Integer> maximalIsr,
        boolean highWatermarkSure,
        long logStartOffset,
        long highWatermark,
        long endOffset) {}
