/** The topics of all kinds of coordinator. */
@NullMarked
package io.moldau.broker.coordinator.topics;

import org.jspecify.annotations.NullMarked;
