package io.moldau.broker.metrics;

import com.codahale.metrics.Meter;
import com.codahale.metrics.Metric;
import com.codahale.metrics.MetricRegistry;
import io.moldau.protocol.runtime.Clock;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;

/**
 * Holds the registry, and ticks the metrics that need periodic updates. Metrics are added and removed by one
 * thread at a time, and read by any.
 */
final class MetricTable {

    private final MetricRegistry registry = new MetricRegistry();
    private final Map<String, Ticking> ticking = new ConcurrentHashMap<>();
    private final List<Ticking> sources = new CopyOnWriteArrayList<>();
    private final Clock clock;
    private volatile long lastTickNs;

    MetricTable(Clock clock) {
        this.clock = clock;
        this.lastTickNs = clock.nanos();
    }

    MetricRegistry registry() {
        return registry;
    }

    Clock clock() {
        return clock;
    }

    /** A metric that reads its counters at intervals. */
    interface Ticking extends Metric {

        /** Computes the current values. */
        void tick(long nowNs);
    }

    void add(String name, Metric metric) {
        registry.register(name, metric);
        if (metric instanceof Ticking needsTicks) {
            ticking.put(name, needsTicks);
        }
    }

    /** Adds a meter of a count that was 0 at the last tick. */
    Meter addMeter(String name, LongSupplier count) {
        Meter meter = new CountedMeter(count, clock, lastTickNs);
        add(name, meter);
        return meter;
    }

    void addTimer(String name, RecentValues nanos) {
        add(name, new MeasuredTimer(new CountedMeter(nanos::count, clock, lastTickNs), nanos));
    }

    /** Adds a meter of accumulated nanoseconds; its rates are fractions of elapsed time, between 0 and 1. */
    void addShare(String name, LongSupplier ns) {
        add(name, new CountedMeter(ns, clock, lastTickNs, 1e-9));
    }

    /** Adds a source that ticks before the metrics that read it. */
    void addTicking(Ticking source) {
        sources.add(source);
    }

    void remove(String name) {
        ticking.remove(name);
        registry.remove(name);
    }

    void tick() {
        long nowNs = clock.nanos();
        sources.forEach(source -> source.tick(nowNs));
        ticking.values().forEach(metric -> metric.tick(nowNs));
        lastTickNs = nowNs;
    }
}
