package io.moldau.broker.log.clean;

import io.moldau.protocol.runtime.Clock;

/**
 * The resources that one cleaning may use.
 *
 * @param keyMemoryBytes the size of the offset map
 * @param loadFactor how full that memory may become
 * @param bufferBytes for reading, and as many for writing; more if a single batch needs it
 * @param throttle shared by all cleanings
 */
public record CleanerLimits(
        long keyMemoryBytes, double loadFactor, int bufferBytes, CleanerThrottle throttle, Clock clock) {}
