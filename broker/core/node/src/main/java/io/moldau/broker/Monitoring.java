package io.moldau.broker;

import io.moldau.broker.metrics.MetricTable;
import io.moldau.broker.snapshot.Snapshots;
import io.moldau.protocol.runtime.Alarms;

/**
 * The state and the metrics of a broker. Safe from any thread.
 *
 * @param snapshots the state of the broker
 * @param metrics its metrics, whose rates need {@link MetricTable#tick ticks}
 * @param alarms the conditions that an operator has to know of
 */
public record Monitoring(Snapshots snapshots, MetricTable metrics, Alarms alarms) {}
