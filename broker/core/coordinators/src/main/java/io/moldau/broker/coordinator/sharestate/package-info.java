/** The state of a share partition, as its leader and the group's coordinator exchange and store it. */
@NullMarked
package io.moldau.broker.coordinator.sharestate;

import org.jspecify.annotations.NullMarked;
