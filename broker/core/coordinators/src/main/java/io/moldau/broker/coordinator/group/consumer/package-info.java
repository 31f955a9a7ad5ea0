/**
 * Groups of the consumer protocol (KIP-848): the coordinator computes a target for each member, and moves the member
 * towards it with each heartbeat. A member gets a partition only after its holder has confirmed that it gave it up, or
 * has been removed. All that a failover must keep is in the log's state; this package adds the timers. Everything here
 * belongs to the partition's loop.
 */
@NullMarked
package io.moldau.broker.coordinator.group.consumer;

import org.jspecify.annotations.NullMarked;
