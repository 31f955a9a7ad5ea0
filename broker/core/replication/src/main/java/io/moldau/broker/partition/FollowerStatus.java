package io.moldau.broker.partition;

import io.moldau.broker.log.Log;
import io.moldau.protocol.api.TopicPartition;
import java.util.ArrayList;
import java.util.List;

/**
 * A follower as its leader sees it.
 *
 * @param endOffset −1 before its first fetch in this leader epoch
 * @param behindMs the time since it last had all records of the leader; 0 if it has them now
 */
public record FollowerStatus(
        TopicPartition partition, int broker, boolean isInSync, long endOffset, long leaderEndOffset, long behindMs) {
    static List<FollowerStatus> of(LeaderState leader, Log log, long nowMs) {
        List<FollowerStatus> all = new ArrayList<>();
        List<Integer> isr = leader.role().isr();
        long end = log.endOffset();
        leader.followers()
                .forEach((id, progress) -> all.add(new FollowerStatus(
                        log.partition(),
                        id,
                        isr.contains(id),
                        progress.endOffset(),
                        end,
                        progress.behindMs(end, nowMs))));
        return all;
    }

    /** The followers of a leader that rests, and has led for {@code ledMs}. */
    static List<FollowerStatus> atRest(Role.Leader leader, Log log, int brokerId, long ledMs) {
        long end = log.endOffset();
        return leader.replicas().stream()
                .filter(id -> id != brokerId)
                .sorted()
                .map(id -> leader.isr().contains(id)
                        ? new FollowerStatus(log.partition(), id, true, end, end, 0)
                        : new FollowerStatus(log.partition(), id, false, -1, end, ledMs))
                .toList();
    }
}
