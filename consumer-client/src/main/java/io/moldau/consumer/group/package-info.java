/**
 * A consumer's membership in a group, on the consumer's loop: finding the coordinator, joining and staying in the group
 * by the classic or the consumer protocol, assigning partitions as a classic leader, and committed offsets. {@link
 * io.moldau.consumer.group.ConsumerGroup} is the way in. The package waits for the user's thread in one case only:
 * that thread revokes partitions before others may get them. It is notified by {@link
 * io.moldau.consumer.group.GroupEvent}s.
 *
 * <p>Only {@link io.moldau.consumer.group.OffsetAndMetadata} and {@link io.moldau.consumer.group.GroupFailure} are API.
 * The other classes are internal and may change.
 */
@NullMarked
package io.moldau.consumer.group;

import org.jspecify.annotations.NullMarked;
