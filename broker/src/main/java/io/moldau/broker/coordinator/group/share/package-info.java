/**
 * The members of share groups (KIP-932), and the partitions from which each of them fetches. Runs on the loop of the
 * coordinator's partition.
 */
@NullMarked
package io.moldau.broker.coordinator.group.share;

import org.jspecify.annotations.NullMarked;
