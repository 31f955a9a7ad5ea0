package io.moldau.protocol.api;

import org.jspecify.annotations.Nullable;

/**
 * A consumer as a member of its group. A transactional producer sends it with the offsets that it commits, so that the
 * group's coordinator refuses those of a consumer that is no longer a member (KIP-447).
 *
 * @param generationId −1 for a consumer whose partitions are assigned manually
 * @param memberId empty for such a consumer
 * @param groupInstanceId of a static member, or null
 */
public record ConsumerGroupMetadata(
        String groupId,
        int generationId,
        String memberId,
        @Nullable String groupInstanceId) {

    private static final int NO_GENERATION = -1;

    /** A consumer that is not a member of the group. */
    public static ConsumerGroupMetadata ofGroup(String groupId) {
        return new ConsumerGroupMetadata(groupId, NO_GENERATION, "", null);
    }
}
