package io.moldau.controller.active;

import io.moldau.protocol.metrics.Distribution;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;

/** The controller's metrics. The controller's loop writes; any thread reads. */
public final class ControllerMetrics {

    private final Map<ControllerEvent, Distribution> handling = new EnumMap<>(ControllerEvent.class);
    private final Distribution queueing = new Distribution();
    private final LongAdder uncleanElections = new LongAdder();
    private volatile int waiting;

    public ControllerMetrics() {
        for (ControllerEvent event : ControllerEvent.values()) {
            handling.put(event, new Distribution());
        }
    }

    /** The time from the decision until it is stored and sent to the brokers, in microseconds. */
    public Distribution handling(ControllerEvent event) {
        return Objects.requireNonNull(handling.get(event));
    }

    /** The time that events wait for earlier ones, in microseconds. */
    public Distribution queueing() {
        return queueing;
    }

    /** The size of the event queue. */
    public int waiting() {
        return waiting;
    }

    void setWaiting(int events) {
        waiting = events;
    }

    /** How many partitions got a leader that may lack records. */
    public long uncleanElections() {
        return uncleanElections.sum();
    }

    void countUncleanElection() {
        uncleanElections.increment();
    }
}
