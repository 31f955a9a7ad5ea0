package io.moldau.admin;

import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.TopicPartition;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Administers the groups of a cluster. Futures fail as described in {@link Admin}; a request that fails
 * because a coordinator is moving is retried until the timeout.
 */
public interface GroupAdmin {

    /** Every group of every coordinator that answers, sorted by name. */
    CompletableFuture<PartialResult<List<GroupListing>>> list();

    /** The groups that one broker coordinates. */
    CompletableFuture<List<GroupListing>> list(int broker);

    /** One group of any type with its members; its state is {@link GroupListing#DEAD} if it does not exist. */
    CompletableFuture<GroupDescription> describe(String group);

    /** The committed offset of the group in each partition that has one; empty for an unknown group and a share group. */
    CompletableFuture<Map<TopicPartition, Long>> committed(String group);

    /** The committed offsets of a listed group, or its start offsets if it is a share group. */
    default CompletableFuture<Map<TopicPartition, Long>> offsets(GroupListing group) {
        return !group.isShare()
                ? committed(group.group())
                : shares().offsets(group.group()).thenApply(found -> {
                    Map<TopicPartition, Long> starts = new TreeMap<>();
                    found.forEach((partition, offset) -> starts.put(partition, offset.startOffset()));
                    return starts;
                });
    }

    /** The {@link #offsets} of many groups, by name. A group whose offsets ACLs hide is absent. */
    default CompletableFuture<Map<String, Map<TopicPartition, Long>>> committedBy(Collection<GroupListing> groups) {
        return Futures.union(groups.stream()
                .map(listed -> Futures.ifPermitted(offsets(listed))
                        .thenApply(found -> found.map(offsets -> Map.of(listed.group(), offsets))
                                .orElse(Map.of())))
                .toList());
    }

    /** The leader epoch that the group has committed with its offset, in each partition that has one. */
    default CompletableFuture<Map<TopicPartition, Integer>> committedLeaderEpochs(String group) {
        return CompletableFuture.completedFuture(Map.of());
    }

    /**
     * Commits offsets for a group without members, and creates the group if it does not exist.
     *
     * <p>Fails with {@link io.moldau.protocol.api.ErrorCode#UNKNOWN_MEMBER_ID} when it has members.
     */
    CompletableFuture<Void> commit(String group, Map<TopicPartition, Long> offsets);

    /**
     * Deletes committed offsets of a group, except in topics that its members subscribe to.
     *
     * @return the partitions that the coordinator refused, with the reason
     */
    CompletableFuture<Map<TopicPartition, ApiException>> deleteOffsets(
            String group, Collection<TopicPartition> partitions);

    /** Deletes a group without members, and its committed offsets. */
    CompletableFuture<Void> delete(String group);

    /** What only share groups have. */
    default ShareGroupAdmin shares() {
        throw new UnsupportedOperationException("this implementation does not know share groups");
    }
}
