package io.moldau.consumer.assignor;

import io.moldau.protocol.api.TopicPartition;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A rule for spreading partitions over the members of a group. Stateless and thread-safe. */
public interface Assignor {

    /** The name on which the members of a group agree. */
    String name();

    /** Whether members may keep partitions while the group rebalances (KIP-429). */
    default boolean isCooperative() {
        return false;
    }

    /**
     * The user data that a member sends to the group leader with its subscription; null for none.
     *
     * @param last the member's last assignment; null when it never had one
     */
    @SuppressWarnings("deprecation")
    default @Nullable ByteBuffer userData(@Nullable OwnedPartitions last) {
        return userData((Held) last);
    }

    /**
     * The method of version 0.1.0; {@link #userData(OwnedPartitions)} calls it unless it is overridden.
     *
     * @deprecated call and override {@link #userData(OwnedPartitions)}
     */
    @Deprecated(since = "0.3.0")
    default @Nullable ByteBuffer userData(@Nullable Held last) {
        return null;
    }

    /**
     * Assigns the partitions of all subscribed topics.
     *
     * @param partitionCounts the number of partitions of each topic; omits the topics that do not exist
     * @return the partitions of each member, including members without any
     */
    Map<String, List<TopicPartition>> assign(Map<String, Integer> partitionCounts, List<Member> members);
}
