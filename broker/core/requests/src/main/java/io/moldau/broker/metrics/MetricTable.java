package io.moldau.broker.metrics;

import com.codahale.metrics.Meter;
import com.codahale.metrics.Metric;
import com.codahale.metrics.MetricRegistry;
import io.moldau.broker.snapshot.BrokerSnapshot;
import io.moldau.broker.snapshot.Snapshots;
import io.moldau.protocol.runtime.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * All metrics of one broker. Metrics are added and removed by one thread at a time, and read by any. Reading a gauge may
 * wait for the loops for a moment, so a loop must not read one: it asks {@link Snapshots} itself.
 */
public final class MetricTable {

    /** How often {@link #tick} is to be called. */
    public static final int TICK_SECONDS = 5;

    /** A metric with its name. */
    public record Named(MetricName name, Metric metric) {}

    private final Map<String, Named> byBean = new ConcurrentHashMap<>();
    private final List<Runnable> tasks = new CopyOnWriteArrayList<>();
    private final List<Details> details = new CopyOnWriteArrayList<>();
    private final Supplier<BrokerSnapshot> snapshot;
    private final MetricRegistry registry = new MetricRegistry();
    private final Map<String, Ticking> ticking = new ConcurrentHashMap<>();
    private final List<Ticking> sources = new CopyOnWriteArrayList<>();
    private final Clock clock;
    private volatile long lastTickNs;

    /** An empty table. The threads that read its gauges call {@code snapshot}, which may block. */
    public MetricTable(Clock clock, Supplier<BrokerSnapshot> snapshot) {
        this.snapshot = snapshot;
        this.clock = clock;
        this.lastTickNs = clock.nanos();
    }

    /** The metrics of one type, such as {@code kafka.log:type=Log}. */
    public MetricGroup group(String domain, String type) {
        return new MetricGroup(this, domain, type);
    }

    /** The metrics of one type in the domain {@code kafka.server}. */
    public MetricGroup server(String type) {
        return group("kafka.server", type);
    }

    /** Gauges of which there are some for each replica. They are made for each reader, and the table keeps none. */
    interface Details {
        /** Grows whenever gauges come or go. Any thread. */
        long version();

        /** Any thread. */
        void forEach(Consumer<Named> action);
    }

    void add(Details more) {
        details.add(more);
    }

    /** The gauges of single replicas, which are not in the {@link #registry}. */
    public List<Named> details() {
        List<Named> all = new ArrayList<>();
        details.forEach(each -> each.forEach(all::add));
        return all;
    }

    /** Grows whenever {@link #details} come or go. */
    public long detailsVersion() {
        return details.stream().mapToLong(Details::version).sum();
    }

    /** The metrics in the order of their MBeans' names, without the {@link #details}. */
    public List<Named> registered() {
        return List.copyOf(new TreeMap<>(byBean).values());
    }

    /** The {@link #registered} metrics, and then the {@link #details}. */
    public List<Named> all() {
        List<Named> all = new ArrayList<>(registered());
        all.addAll(details());
        return all;
    }

    BrokerSnapshot snapshot() {
        return snapshot.get();
    }

    /** All metrics but the {@link #details}, by the names of their MBeans; only this table may change it. */
    public MetricRegistry registry() {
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

    /** Adds a metric under a name that no other has. */
    public void add(MetricName name, Metric metric) {
        String bean = name.bean();
        registry.register(bean, metric);
        byBean.put(bean, new Named(name, metric));
        if (metric instanceof Ticking needsTicks) {
            ticking.put(bean, needsTicks);
        }
    }

    /** Adds a meter of a count that was 0 at the last tick. */
    Meter addMeter(MetricName name, LongSupplier count) {
        Meter meter = new CountedMeter(count, clock, lastTickNs);
        add(name, meter);
        return meter;
    }

    void addTimer(MetricName name, RecentValues nanos) {
        add(name, new MeasuredTimer(new CountedMeter(nanos::count, clock, lastTickNs), nanos));
    }

    /** Adds a meter of accumulated nanoseconds; its rates are fractions of elapsed time, between 0 and 1. */
    void addShare(MetricName name, LongSupplier ns) {
        add(name, new CountedMeter(ns, clock, lastTickNs, 1e-9));
    }

    /** Adds a source that ticks before the metrics that read it. */
    void addTicking(Ticking source) {
        sources.add(source);
    }

    /** Removes a metric, if there is one of that name. */
    public void remove(MetricName name) {
        String bean = name.bean();
        ticking.remove(bean);
        byBean.remove(bean);
        registry.remove(bean);
    }

    /** Runs a task at the start of each {@link #tick}; it may add and remove metrics. */
    public void onTick(Runnable task) {
        tasks.add(task);
    }

    /** Runs the tasks, then computes rates. To be called at intervals by one thread that is not a loop. */
    public void tick() {
        tasks.forEach(Runnable::run);
        long nowNs = clock.nanos();
        sources.forEach(source -> source.tick(nowNs));
        ticking.values().forEach(metric -> metric.tick(nowNs));
        lastTickNs = nowNs;
    }
}
