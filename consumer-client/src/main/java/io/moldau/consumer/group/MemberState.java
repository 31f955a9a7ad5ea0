package io.moldau.consumer.group;

/** The states of a classic member, from outside the group through its rebalances. */
sealed interface MemberState {

    /** Not subscribed. */
    record NotSubscribed() implements MemberState {}

    /**
     * The user's thread is revoking partitions before the member joins. Until then the member is in its last
     * generation.
     */
    record Preparing(int round) implements MemberState {}

    /** A JoinGroup request is in flight, or will be sent after a wait. */
    record Joining() implements MemberState {}

    /** In the new generation, without an assignment yet. */
    record Syncing() implements MemberState {}

    /** Has an assignment. */
    record Stable() implements MemberState {}

    /** Refused, or fenced by another member with the same instance id, until the user subscribes again. */
    record Refused() implements MemberState {}
}
