package io.moldau.consumer.group;

import io.moldau.protocol.api.TopicPartition;
import java.util.Set;

/** What a group reports to its member, in order; the user's thread acts on it at its next poll. */
public sealed interface GroupEvent {

    /**
     * The member has to join, for the first time or again. The user's thread revokes what has to be revoked and answers
     * with {@link ConsumerGroup#join}; until then the member stays in its generation.
     *
     * @param round only an answer to the last round counts
     * @param lost whether the member is out of its generation, so that others may have its partitions already
     */
    record JoinRequired(int round, boolean lost) implements GroupEvent {}

    /** The member reads these partitions from now on; the user's thread answers with {@link ConsumerGroup#onAssigned}. */
    record Assigned(Set<TopicPartition> partitions) implements GroupEvent {}

    /** The member is out of the group and does not join again by itself. */
    record Failed(GroupFailure failure) implements GroupEvent {}

    /** The member may not describe topics to which it subscribes. One poll fails; the member stays in the group. */
    record TopicsDenied(GroupFailure failure) implements GroupEvent {}

    /** The last event of a subscription that the user ended. */
    record Unsubscribed() implements GroupEvent {}

    /** A commit ended; {@code callback} is for the user's thread. */
    record CommitEnded(Runnable callback) implements GroupEvent {}
}
