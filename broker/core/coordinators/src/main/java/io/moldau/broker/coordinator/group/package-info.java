/**
 * The group coordinator of one partition of {@code __consumer_offsets}. This package keeps the committed offsets,
 * expires and deletes them, and lists the groups, whatever their type. Each type of group has a package below it, such
 * as {@code classic}, which builds on {@code common}. Generations and offsets are {@linkplain
 * io.moldau.broker.coordinator.group.record records} of the log, from which another broker continues after a failover.
 * Everything here belongs to the partition's loop.
 */
@NullMarked
package io.moldau.broker.coordinator.group;

import org.jspecify.annotations.NullMarked;
