/**
 * Groups of the classic protocol: members join, and their leader assigns the partitions. {@code GroupState} has one
 * subclass for each state of the protocol's diagram. Everything here belongs to the partition's loop.
 */
@NullMarked
package io.moldau.broker.coordinator.group.classic;

import org.jspecify.annotations.NullMarked;
