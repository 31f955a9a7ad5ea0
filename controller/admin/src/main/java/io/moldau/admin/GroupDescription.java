package io.moldau.admin;

import io.moldau.protocol.api.MemberStatus;
import io.moldau.protocol.api.MemberStatus.Progress;
import io.moldau.protocol.api.TopicPartition;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A group of any type, and its members.
 *
 * @param protocol the assignor, or another protocol that the members of a classic group agreed on; empty for a classic
 *     group without members
 * @param members in the coordinator's order
 * @param epochs null for a classic group
 */
public record GroupDescription(
        GroupListing listing,
        String protocol,
        List<MemberDescription> members,
        @Nullable Epochs epochs) {

    /** A classic group. */
    public GroupDescription(GroupListing listing, String protocol, List<MemberDescription> members) {
        this(listing, protocol, members, null);
    }

    /** Whether the group does not exist. */
    public boolean isDead() {
        return listing.state().equals(GroupListing.DEAD);
    }

    /**
     * The members that a reconciliation waits for: those with partitions to release, or else those that have not
     * heard of their target. Empty for a classic group and a share group.
     */
    public List<MemberDescription> heldUpBy() {
        if (listing.isShare()) {
            return List.of();
        }
        List<MemberDescription> owners = those(status -> !status.unreleased().isEmpty());
        return owners.isEmpty()
                ? those(status -> status.progress() == Progress.BEHIND || status.progress() == Progress.AWAY)
                : owners;
    }

    private List<MemberDescription> those(Predicate<MemberStatus> test) {
        return members.stream()
                .filter(member -> member.status() != null && test.test(member.status()))
                .toList();
    }

    /**
     * The epochs of a group of the consumer protocol, or of a share group.
     *
     * @param group grows when members, their subscriptions or their topics change
     * @param target the group's epoch for which the target was computed; lower while the group is {@code Assigning}
     */
    public record Epochs(int group, int target) {}

    /**
     * One member.
     *
     * @param instanceId the name of a static member, which outlives its process; null for a dynamic one
     * @param host as the coordinator sees it
     * @param assignment the partitions that it owns, in order; empty when the group does not consist of consumers
     * @param status null in a classic group
     */
    public record MemberDescription(
            String memberId,
            @Nullable String instanceId,
            String clientId,
            String host,
            List<TopicPartition> assignment,
            @Nullable MemberStatus status) {

        /** A member of a classic group. */
        public MemberDescription(
                String memberId,
                @Nullable String instanceId,
                String clientId,
                String host,
                List<TopicPartition> assignment) {
            this(memberId, instanceId, clientId, host, assignment, null);
        }
    }
}
