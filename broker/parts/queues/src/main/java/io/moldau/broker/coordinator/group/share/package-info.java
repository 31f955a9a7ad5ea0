/**
 * The members of share groups (KIP-932), the partitions from which each of them fetches, and their delivery states. An
 * optional kind of group: the rest of the coordinator does not know it. Runs on the loop of the coordinator's partition.
 */
@NullMarked
package io.moldau.broker.coordinator.group.share;

import org.jspecify.annotations.NullMarked;
