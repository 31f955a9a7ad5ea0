package io.moldau.broker.partition;

/**
 * A follower that has stopped, because it would have to truncate records that it must keep.
 *
 * @param state under which it followed
 * @param reason a phrase for the operator
 */
record Divergence(Partition replica, PartitionState state, String reason) {}
