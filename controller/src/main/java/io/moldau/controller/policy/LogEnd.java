package io.moldau.controller.policy;

import io.moldau.controller.cluster.LeaderAndIsr;
import io.moldau.protocol.wire.Uuid;
import java.util.Collection;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;

/**
 * Where the log of a replica ends, as its broker reports it. Brokers of earlier releases report neither the topic id
 * nor the high watermark.
 *
 * @param topicId zero if the log has none, or the broker does not report it
 * @param lastLeaderEpoch of the last batch; −1 if the log is empty
 * @param highestLeaderEpoch that the log knows, with or without a batch; −1 for none
 * @param endOffset exclusive; −1 without a log
 * @param highWatermark as the replica last knew it; −1 if the broker does not report it
 * @param minInSyncReplicas as configured for the topic
 */
public record LogEnd(
        Uuid topicId,
        int lastLeaderEpoch,
        int highestLeaderEpoch,
        long endOffset,
        long highWatermark,
        int minInSyncReplicas) {

    private static final int NO_EPOCH = -1;

    /** The disks of the broker work, and none has the log. */
    public static final LogEnd NONE = new LogEnd(Uuid.ZERO, NO_EPOCH, NO_EPOCH, -1, -1, 0);

    /** The epochs that stay unused after a log has shown that the store is behind: an absent replica may know more. */
    static final int EPOCH_GAP = 1_000;

    /** Only damage gives a higher epoch: no checksum covers the epoch of a batch. */
    static final int MAX_EPOCH = Integer.MAX_VALUE - 1_000 * EPOCH_GAP;

    /** Whether there is a log, and it is not that of another topic of the same name. */
    boolean isOf(Uuid topic) {
        return endOffset >= 0 && (topicId.equals(Uuid.ZERO) || topicId.equals(topic));
    }

    /** False for the answer of a broker of an earlier release. */
    boolean tellsTopicId() {
        return endOffset < 0 || highWatermark >= 0;
    }

    /** Whether the log knows a leader epoch that the store does not. */
    boolean isNewerThan(LeaderAndIsr stored) {
        return highestLeaderEpoch > stored.leaderEpoch() && highestLeaderEpoch <= MAX_EPOCH;
    }

    /** The leader epoch that the next one has to exceed, so that no log has it already. */
    static int usedEpoch(LeaderAndIsr stored, Collection<LogEnd> logs) {
        return logs.stream()
                .filter(log -> log.isNewerThan(stored))
                .mapToInt(log -> log.highestLeaderEpoch + EPOCH_GAP)
                .max()
                .orElse(stored.leaderEpoch());
    }

    /**
     * The broker with the longest log; among equals, the first. The longer of two logs has the higher epoch or, if
     * these are equal, the higher offset. Retention deletes only committed records, so that the end of an empty log
     * counts whatever epoch the deleted ones had.
     */
    static Optional<Integer> longest(Map<Integer, LogEnd> logs) {
        int newestEpoch =
                logs.values().stream().mapToInt(LogEnd::lastLeaderEpoch).max().orElse(NO_EPOCH);
        Comparator<LogEnd> byLength = Comparator.comparingInt((LogEnd end) ->
                        end.lastLeaderEpoch == NO_EPOCH && end.endOffset > 0 ? newestEpoch : end.lastLeaderEpoch)
                .thenComparingLong(LogEnd::endOffset)
                .thenComparingInt(LogEnd::lastLeaderEpoch);
        return logs.entrySet().stream()
                .reduce((best, next) -> byLength.compare(next.getValue(), best.getValue()) > 0 ? next : best)
                .map(Map.Entry::getKey);
    }
}
