package io.moldau.broker.share;

import io.moldau.broker.coordinator.sharestate.RecordState;
import io.moldau.broker.coordinator.sharestate.SharePartitionKey;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Gather;
import io.moldau.protocol.runtime.Loop;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A share partition as its leader sees it at one moment.
 *
 * @param endOffset the high watermark
 * @param lag the offsets from the start offset to the high watermark that are not done (KIP-1226)
 * @param inFlightRecords how many count towards the limit of locks
 * @param inFlightRanges how many ranges of offsets the leader has in memory
 * @param unwrittenLetters the records that wait for their dead letters
 * @param waiters the members whose fetches wait
 * @param head null if no record from the start offset on was delivered
 */
public record ShareStatus(
        SharePartitionKey key,
        TopicPartition id,
        int leaderEpoch,
        long startOffset,
        long endOffset,
        long lag,
        int inFlightRecords,
        int inFlightRanges,
        int lockLimit,
        int deliveryLimit,
        long unwrittenLetters,
        int waiters,
        SortedMap<String, Integer> locksByMember,
        @Nullable Head head) {

    /** How many records the members hold. */
    public int locks() {
        return locksByMember.values().stream().mapToInt(Integer::intValue).sum();
    }

    /** Collects the share partitions of some groups from their loops. Begins and ends on {@code loop}. */
    public static void gather(
            List<ShareShard> shards, Predicate<String> groups, Loop loop, Consumer<List<ShareStatus>> done) {
        Gather.<ShareShard, List<ShareStatus>>each(
                loop,
                shards,
                (shard, found) -> shard.loop().execute(() -> found.accept(shard.status())),
                all -> done.accept(all.stream()
                        .flatMap(List::stream)
                        .filter(each -> groups.test(each.key().group()))
                        .toList()));
    }

    /**
     * The record that holds the start offset back.
     *
     * @param member who holds it, if it is acquired
     * @param sinceMs when it came into this state, in milliseconds since the epoch; a renewal does not count
     * @param untilMs when its lock or its back-off ends, in milliseconds since the epoch; −1 without either
     */
    public record Head(
            long offset, RecordState state, @Nullable String member, long sinceMs, long untilMs, int deliveryCount) {}
}
