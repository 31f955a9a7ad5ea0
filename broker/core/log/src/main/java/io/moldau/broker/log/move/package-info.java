/**
 * Copies the files of a log into a future directory on another disk, byte for byte and within a rate. {@code LogMove}
 * decides when, and switches the log to the copy.
 */
@NullMarked
package io.moldau.broker.log.move;

import org.jspecify.annotations.NullMarked;
