package io.moldau.broker.metrics;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.Meter;
import com.codahale.metrics.Metric;
import io.moldau.protocol.metrics.Attributes;
import io.moldau.protocol.metrics.Distribution;
import java.util.Collection;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The metrics of one type, such as {@code kafka.server:type=ReplicaManager}; adds them to the registry. */
public record MetricGroup(MetricTable table, String domain, String type) {

    /** The name of a metric; see {@link MetricName} for the arguments. */
    public MetricName name(String metric, String... tags) {
        return new MetricName(domain, type, metric, List.of(tags));
    }

    /** The metric of that name, or null. Any thread. */
    @Nullable
    Metric find(String metric, String... tags) {
        return table.registry().getMetrics().get(name(metric, tags).bean());
    }

    /** The one-minute rate of a meter; 0 before its first event. Any thread. */
    double rate(String metric, String... tags) {
        return find(metric, tags) instanceof Meter meter ? meter.getOneMinuteRate() : 0;
    }

    /** Adds a gauge; {@code value} may block. */
    public void gauge(String metric, Gauge<?> value, String... tags) {
        table.add(name(metric, tags), value);
    }

    /** Adds a meter of a count that only grows. */
    public void meter(String metric, LongSupplier count, String... tags) {
        table.addMeter(name(metric, tags), count);
    }

    /** Adds a histogram that reports milliseconds, from samples in microseconds. */
    void times(String metric, Supplier<? extends Collection<Distribution>> micros, String... tags) {
        table.add(name(metric, tags), new MeasuredHistogram(new RecentValues(micros, 1e-3)));
    }

    /** Adds a histogram. */
    void histogram(String metric, Supplier<? extends Collection<Distribution>> values, String... tags) {
        table.add(name(metric, tags), new MeasuredHistogram(new RecentValues(values, 1)));
    }

    /** Adds a histogram that counts the samples, but reports each of them as 0. */
    void zeros(String metric, Supplier<? extends Collection<Distribution>> samples, String... tags) {
        table.add(name(metric, tags), new MeasuredHistogram(new RecentValues(samples, 0)));
    }

    /** Adds a timer from durations in microseconds. */
    void timer(String metric, Supplier<? extends Collection<Distribution>> micros, String... tags) {
        table.addTimer(name(metric, tags), new RecentValues(micros, 1e3));
    }

    /** Adds an MBean with several attributes. */
    void attributes(Attributes attributes, String... tags) {
        table.add(name("", tags), new AttributesGauge(attributes));
    }
}
