/**
 * Computes the targets of a group of the consumer protocol, as pure functions. Even shares come first, then a replica
 * in the member's rack, then the member that has a partition now. Of equal members the one whose heartbeat is due
 * first gives or takes a partition.
 */
@NullMarked
package io.moldau.broker.coordinator.group.assignor;

import org.jspecify.annotations.NullMarked;
