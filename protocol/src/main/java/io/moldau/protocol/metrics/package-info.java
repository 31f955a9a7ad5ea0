/**
 * Metric primitives, cheap enough for every batch and every request: {@link
 * io.moldau.protocol.metrics.Counters} for events, {@link io.moldau.protocol.metrics.Distribution} for times and sizes.
 * The readers compute rates and percentiles, and name them.
 */
@NullMarked
package io.moldau.protocol.metrics;

import org.jspecify.annotations.NullMarked;
