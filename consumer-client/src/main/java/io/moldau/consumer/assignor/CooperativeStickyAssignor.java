package io.moldau.consumer.assignor;

import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.wire.InvalidFrameException;
import io.moldau.protocol.wire.WireReader;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Sticky, for members that keep reading during a rebalance. A partition that changes its owner is assigned to no member
 * at first: the old owner revokes it and joins again, and only that second rebalance assigns it to the new owner
 * (KIP-429).
 */
final class CooperativeStickyAssignor implements Assignor {

    @Override
    public String name() {
        return "cooperative-sticky";
    }

    @Override
    public boolean isCooperative() {
        return true;
    }

    /** The generation, for group leaders whose subscriptions have no field for it yet. */
    @Override
    public ByteBuffer userData(@Nullable OwnedPartitions last) {
        int generation = last == null ? OwnedPartitions.NO_GENERATION : last.generation();
        return ByteBuffer.allocate(Integer.BYTES).putInt(generation).flip();
    }

    @Override
    @SuppressWarnings("deprecation")
    public ByteBuffer userData(@Nullable Held last) {
        return userData(last == null ? null : last.toOwned());
    }

    @Override
    public Map<String, List<TopicPartition>> assign(Map<String, Integer> partitionCounts, List<Member> members) {
        Map<String, List<TopicPartition>> assignment =
                StickyAssignment.of(partitionCounts, members, CooperativeStickyAssignor::ownedPartitions);
        withholdMoved(assignment, members);
        return assignment;
    }

    private static OwnedPartitions ownedPartitions(Member member) {
        OwnedPartitions owned = member.subscription().owned();
        ByteBuffer userData = member.subscription().userData();
        if (owned.generation() != OwnedPartitions.NO_GENERATION || userData == null) {
            return owned;
        }
        try {
            int generation = new WireReader(Unpooled.wrappedBuffer(userData)).readInt32();
            return new OwnedPartitions(generation, owned.partitions());
        } catch (InvalidFrameException e) {
            return owned;
        }
    }

    private static void withholdMoved(Map<String, List<TopicPartition>> assignment, List<Member> members) {
        Map<TopicPartition, String> newOwners = new HashMap<>();
        assignment.forEach((id, partitions) -> partitions.forEach(partition -> newOwners.put(partition, id)));
        for (Member member : members) {
            for (TopicPartition owned : member.subscription().owned().partitions()) {
                String newOwner = newOwners.get(owned);
                if (newOwner != null && newOwner.equals(member.id())) {
                    newOwners.remove(owned);
                }
            }
        }
        // The remaining partitions change their owner: withholds each one that another member still owns.
        for (Member member : members) {
            for (TopicPartition owned : member.subscription().owned().partitions()) {
                String newOwner = newOwners.get(owned);
                if (newOwner != null) {
                    List<TopicPartition> newPartitions = assignment.get(newOwner);
                    if (newPartitions != null) {
                        newPartitions.remove(owned);
                    }
                }
            }
        }
    }
}
