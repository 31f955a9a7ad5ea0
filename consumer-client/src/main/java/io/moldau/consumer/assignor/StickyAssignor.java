package io.moldau.consumer.assignor;

import io.moldau.protocol.api.TopicPartition;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * As balanced as possible, and then with as few moves as possible. Members revoke all partitions during a rebalance
 * (KIP-54), so each member sends its previous ones to the group leader in its user data.
 */
final class StickyAssignor implements Assignor {

    @Override
    public String name() {
        return "sticky";
    }

    @Override
    public @Nullable ByteBuffer userData(@Nullable OwnedPartitions last) {
        return last == null ? null : StickyUserData.write(last);
    }

    @Override
    @SuppressWarnings("deprecation")
    public @Nullable ByteBuffer userData(@Nullable Held last) {
        return userData(last == null ? null : last.toOwned());
    }

    @Override
    public Map<String, List<TopicPartition>> assign(Map<String, Integer> partitionCounts, List<Member> members) {
        return StickyAssignment.of(
                partitionCounts,
                members,
                member -> StickyUserData.read(member.subscription().userData()));
    }
}
