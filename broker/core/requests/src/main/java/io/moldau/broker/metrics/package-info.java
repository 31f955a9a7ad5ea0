/**
 * The broker's metrics under the names that Kafka gives them. Counters come from their owners; gauges read {@linkplain
 * io.moldau.broker.snapshot snapshots}. Rates and percentiles are computed here, never on a loop. Each part of the
 * broker adds its metrics to the one {@link io.moldau.broker.metrics.MetricTable}.
 */
@NullMarked
package io.moldau.broker.metrics;

import org.jspecify.annotations.NullMarked;
