package io.moldau.admin;

import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Administers the offsets of share groups (KIP-932); {@link GroupAdmin} lists, describes and deletes these groups like
 * others. Futures fail as described in {@link Admin}.
 */
public interface ShareGroupAdmin {
    /** The start offset and lag in each partition where the group has begun; empty for an unknown group, and while the feature {@code share.version} is off. */
    CompletableFuture<Map<TopicPartition, ShareOffset>> offsets(String group);

    /** The leader epoch that is stored with the delivery state, in each partition that has one. */
    default CompletableFuture<Map<TopicPartition, Integer>> leaderEpochs(String group) {
        return CompletableFuture.completedFuture(Map.of());
    }

    /**
     * Sets start offsets of a group without members, and creates the group if it does not exist. The group forgets all
     * deliveries in these partitions.
     *
     * <p>Fails with {@link ErrorCode#NON_EMPTY_GROUP} when it has members, and with {@link
     * ErrorCode#GROUP_ID_NOT_FOUND} when it has another type. If one partition is refused, others may have changed.
     */
    CompletableFuture<Void> alterOffsets(String group, Map<TopicPartition, Long> startOffsets);

    /**
     * Deletes all that a group without members knows of some topics. Fails as {@link #alterOffsets} does.
     *
     * @return the topics that the coordinator refused, with the reason
     */
    CompletableFuture<Map<String, ApiException>> deleteOffsets(String group, Collection<String> topics);

    /**
     * Asks the leaders of partitions what they are delivering to a group. Needs Describe on the group and the topics.
     * A partition is absent if no member fetches from it, or if its leader is not Moldau.
     */
    CompletableFuture<PartialResult<Map<TopicPartition, ShareDeliveries>>> deliveries(
            String group, Set<TopicPartition> partitions);
}
