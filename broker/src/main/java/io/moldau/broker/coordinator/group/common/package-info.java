/**
 * What all types of group share. Each type implements {@link io.moldau.broker.coordinator.group.common.Group} in a
 * package beside this one, and keeps its groups in the shard's {@link
 * io.moldau.broker.coordinator.group.common.Groups}.
 */
@NullMarked
package io.moldau.broker.coordinator.group.common;

import org.jspecify.annotations.NullMarked;
