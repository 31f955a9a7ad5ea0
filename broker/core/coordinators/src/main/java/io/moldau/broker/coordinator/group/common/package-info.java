/**
 * What all types of group share. Each type implements {@link io.moldau.broker.coordinator.group.common.GroupKind} and
 * {@link io.moldau.broker.coordinator.group.common.Group} in a package beside this one.
 */
@NullMarked
package io.moldau.broker.coordinator.group.common;

import org.jspecify.annotations.NullMarked;
