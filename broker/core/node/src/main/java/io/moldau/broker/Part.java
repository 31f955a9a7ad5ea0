package io.moldau.broker;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.coordinator.Coordinators;
import io.moldau.broker.metrics.MetricTable;
import io.moldau.broker.snapshot.Source;
import java.util.List;

/**
 * A part of a broker's graph, and what it offers. {@link Broker} joins the offers of all parts; it asks for each once, on
 * the controller loop unless the method says otherwise.
 */
public interface Part {

    /** The handlers of its APIs. */
    default List<ApiHandler<?>> handlers() {
        return List.of();
    }

    /** Runs when the logs and the listeners are open, before the broker registers. */
    default void start() {}

    /** Runs on any thread when a clean stop begins. */
    default void stop() {}

    default void addMetrics(MetricTable table) {}

    /** Its relations. Called on any thread at the first lookup, so that a start loads no definition. */
    default List<Source<?>> relations() {
        return List.of();
    }

    /** Its kinds of coordinators, which then follow the roles of the partitions and appear in snapshots. */
    default List<Coordinators<?>> coordinators() {
        return List.of();
    }
}
