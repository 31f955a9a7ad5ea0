/**
 * A log directory that is in use: whether it is online, what its checkpoints say, and the context in which the log of
 * one partition works there.
 */
@NullMarked
package io.moldau.broker.log.directory;

import org.jspecify.annotations.NullMarked;
