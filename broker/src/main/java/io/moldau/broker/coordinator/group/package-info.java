/**
 * The group coordinator of one partition of {@code __consumer_offsets}: the members of each group, their assignments
 * and their committed offsets. Groups follow the classic protocol: {@link io.moldau.broker.coordinator.group.GroupState} has one
 * subclass for each state of its diagram. Generations and offsets are
 * {@linkplain io.moldau.broker.group.record records} of the log, from which another broker continues after a failover.
 * Everything here belongs to the partition's loop.
 */
@NullMarked
package io.moldau.broker.coordinator.group;

import org.jspecify.annotations.NullMarked;
