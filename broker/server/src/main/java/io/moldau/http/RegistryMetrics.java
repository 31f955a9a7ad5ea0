package io.moldau.http;

import com.codahale.metrics.Counting;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.Metered;
import com.codahale.metrics.Metric;
import com.codahale.metrics.Sampling;
import com.codahale.metrics.Snapshot;
import io.moldau.broker.metrics.MetricName;
import io.moldau.broker.metrics.MetricTable;
import io.moldau.broker.metrics.MetricTable.Named;
import io.moldau.http.MetricsWriter.Family;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Writes a broker's metrics with the names that the usual rules of the JMX exporter
 * (kafka-2_0_0.yml) give them, so that existing dashboards find them: {@code
 * kafka.server:type=BrokerTopicMetrics,name=BytesInPerSec,topic=t} is {@code
 * kafka_server_brokertopicmetrics_bytesin_total{topic="t"}}.
 */
final class RegistryMetrics {

    private static final String PER_SECOND = "PerSec";
    private static final String PERCENT = "Percent";

    private final MetricsWriter out;

    /** The MBeans that the current family shows. */
    private String help = "";

    private RegistryMetrics(MetricsWriter out) {
        this.out = out;
    }

    /** Writes every metric that is a number. */
    static void write(MetricTable table, MetricsWriter out) {
        RegistryMetrics metrics = new RegistryMetrics(out);
        table.all().stream()
                .collect(Collectors.groupingBy(each -> each.name().family(), LinkedHashMap::new, Collectors.toList()))
                .values()
                .forEach(metrics::family);
    }

    private void family(List<Named> members) {
        MetricName name = members.get(0).name();
        String prefix = name.domain() + "_" + name.type();
        String last = name.name();
        help = "MBean " + name.family();
        Metric first = members.get(0).metric();
        if (valueOf(first) instanceof Map) {
            attributes(prefix, members);
        } else if (first instanceof Sampling) {
            quantiles(metricName(prefix, last), members);
            counter(metricName(prefix, last) + "_count", members);
        } else if (first instanceof Gauge) {
            gauge(metricName(prefix, last), members, RegistryMetrics::numberOf);
            if (last.endsWith(PERCENT)) {
                // Some dashboards expect the suffix "_percent".
                gauge(withPercent(prefix, last), members, RegistryMetrics::numberOf);
            }
        } else if (first instanceof Counting) {
            int perSecond = last.indexOf(PER_SECOND);
            counter(
                    perSecond < 0
                            ? metricName(prefix, last) + "_count"
                            : metricName(prefix, last.substring(0, perSecond)) + "_total",
                    members);
            if (last.endsWith(PERCENT)) {
                gauge(withPercent(prefix, last), members, RegistryMetrics::meanRate);
            }
        }
    }

    /** Writes one family for each attribute of the MBeans, as some dashboards expect. */
    private void attributes(String prefix, List<Named> members) {
        Map<String, Map<MetricName, Number>> byAttribute = new TreeMap<>();
        for (Named member : members) {
            if (valueOf(member.metric()) instanceof Map<?, ?> values) {
                values.forEach((name, value) -> {
                    if (value instanceof Number number) {
                        byAttribute
                                .computeIfAbsent(String.valueOf(name), added -> new LinkedHashMap<>())
                                .put(member.name(), number);
                    }
                });
            }
        }
        byAttribute.forEach((name, values) -> {
            String metric = metricName(prefix, name);
            out.family(metric, name.endsWith("-total") ? Family.COUNTER : Family.GAUGE, help);
            values.forEach((bean, value) -> {
                sample(metric, bean);
                out.value(value.doubleValue());
            });
        });
    }

    private static String withPercent(String prefix, String name) {
        return metricName(prefix, name.substring(0, name.length() - PERCENT.length())) + "_percent";
    }

    private static String metricName(String prefix, String name) {
        return (name.isEmpty() ? prefix : prefix + "_" + name)
                .toLowerCase(Locale.ROOT)
                .replaceAll("[^a-z0-9_]", "_");
    }

    /** Reads a value; null if Prometheus cannot represent it. */
    private interface Reading {
        @Nullable
        Number of(Metric metric);
    }

    private void gauge(String name, List<Named> members, Reading reading) {
        boolean begun = false;
        for (Named member : members) {
            Number value = reading.of(member.metric());
            if (value == null) {
                continue;
            }
            if (!begun) {
                out.family(name, Family.GAUGE, help);
                begun = true;
            }
            sample(name, member.name());
            if (value instanceof Double || value instanceof Float) {
                out.value(value.doubleValue());
            } else {
                out.value(value.longValue());
            }
        }
    }

    private void counter(String name, List<Named> members) {
        out.family(name, Family.COUNTER, help);
        for (Named member : members) {
            if (member.metric() instanceof Counting counting) {
                sample(name, member.name());
                out.value(counting.getCount());
            }
        }
    }

    /**
     * Gauges, as the JMX exporter's are: Prometheus 3 would store the label 0.50 of a summary as 0.5. Dashboards for
     * Kafka select the former, and those that were made from a summary the latter.
     */
    private void quantiles(String name, List<Named> members) {
        out.family(name, Family.GAUGE, help);
        for (Named member : members) {
            if (member.metric() instanceof Sampling sampling) {
                Snapshot values = sampling.getSnapshot();
                quantile(name, member.name(), "0.5", values.getMedian());
                quantile(name, member.name(), "0.50", values.getMedian());
                quantile(name, member.name(), "0.75", values.get75thPercentile());
                quantile(name, member.name(), "0.95", values.get95thPercentile());
                quantile(name, member.name(), "0.98", values.get98thPercentile());
                quantile(name, member.name(), "0.99", values.get99thPercentile());
                quantile(name, member.name(), "0.999", values.get999thPercentile());
            }
        }
    }

    private void quantile(String name, MetricName bean, String quantile, double value) {
        sample(name, bean);
        out.label("quantile", quantile);
        out.value(value);
    }

    /** Begins a sample with the tags of a bean as labels. */
    private void sample(String name, MetricName bean) {
        out.sample(name);
        for (int i = 0; i < bean.tags().size(); i += 2) {
            out.label(bean.tags().get(i), bean.tags().get(i + 1));
        }
    }

    private static @Nullable Object valueOf(Metric metric) {
        return metric instanceof Gauge<?> gauge ? gauge.getValue() : null;
    }

    private static @Nullable Number numberOf(Metric metric) {
        Object value = valueOf(metric);
        if (value instanceof Boolean flag) {
            return flag ? 1 : 0;
        }
        return value instanceof Number number ? number : null;
    }

    private static @Nullable Number meanRate(Metric metric) {
        return metric instanceof Metered metered ? metered.getMeanRate() : null;
    }
}
