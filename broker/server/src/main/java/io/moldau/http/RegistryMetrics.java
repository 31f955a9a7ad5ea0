package io.moldau.http;

import com.codahale.metrics.Counting;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.Metered;
import com.codahale.metrics.Metric;
import com.codahale.metrics.MetricRegistry;
import com.codahale.metrics.Sampling;
import com.codahale.metrics.Snapshot;
import io.moldau.http.MetricsWriter.Family;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import javax.management.ObjectName;
import org.jspecify.annotations.Nullable;

/**
 * Writes a registry whose names are those of Kafka's MBeans, with the names that the usual rules of the JMX exporter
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
    static void write(MetricRegistry registry, MetricsWriter out) {
        // In this order the metrics of one family follow each other: their names differ in the tags at the end.
        List<Map.Entry<String, Metric>> sorted =
                new ArrayList<>(registry.getMetrics().entrySet());
        sorted.sort(Map.Entry.comparingByKey());
        RegistryMetrics metrics = new RegistryMetrics(out);
        int start = 0;
        while (start < sorted.size()) {
            String bean = sorted.get(start).getKey();
            String family = bean.substring(0, endOfName(bean));
            int end = start + 1;
            while (end < sorted.size() && isIn(family, sorted.get(end).getKey())) {
                end++;
            }
            metrics.family(family, sorted.subList(start, end));
            start = end;
        }
    }

    /** Where the tags after {@code name=} begin; for a bean without a name, those after {@code type=}. */
    private static int endOfName(String bean) {
        int name = bean.indexOf(",name=");
        int comma = bean.indexOf(',', name < 0 ? 0 : name + 1);
        return comma < 0 ? bean.length() : comma;
    }

    private static boolean isIn(String family, String bean) {
        return bean.startsWith(family) && (bean.length() == family.length() || bean.charAt(family.length()) == ',');
    }

    private void family(String bean, List<Map.Entry<String, Metric>> members) {
        int type = bean.indexOf(":type=");
        int name = bean.indexOf(",name=");
        if (type < 0) {
            return;
        }
        String prefix = bean.substring(0, type) + "_" + bean.substring(type + 6, name < 0 ? bean.length() : name);
        String last = name < 0 ? "" : bean.substring(name + 6);
        int tags = bean.length();
        help = "MBean " + bean;
        Metric first = members.get(0).getValue();
        if (valueOf(first) instanceof Map) {
            attributes(prefix, tags, members);
        } else if (first instanceof Sampling) {
            summary(metricName(prefix, last), tags, members);
        } else if (first instanceof Gauge) {
            gauge(metricName(prefix, last), tags, members, RegistryMetrics::numberOf);
            if (last.endsWith(PERCENT)) {
                // Some dashboards expect the suffix "_percent".
                gauge(withPercent(prefix, last), tags, members, RegistryMetrics::numberOf);
            }
        } else if (first instanceof Counting) {
            int perSecond = last.indexOf(PER_SECOND);
            counter(
                    perSecond < 0
                            ? metricName(prefix, last) + "_count"
                            : metricName(prefix, last.substring(0, perSecond)) + "_total",
                    tags,
                    members);
            if (last.endsWith(PERCENT)) {
                gauge(withPercent(prefix, last), tags, members, RegistryMetrics::meanRate);
            }
        }
    }

    /** Writes one family for each attribute of the MBeans, as some dashboards expect. */
    private void attributes(String prefix, int tags, List<Map.Entry<String, Metric>> members) {
        Map<String, Map<String, Number>> byAttribute = new TreeMap<>();
        for (Map.Entry<String, Metric> member : members) {
            if (valueOf(member.getValue()) instanceof Map<?, ?> values) {
                values.forEach((name, value) -> {
                    if (value instanceof Number number) {
                        byAttribute
                                .computeIfAbsent(String.valueOf(name), added -> new LinkedHashMap<>())
                                .put(member.getKey(), number);
                    }
                });
            }
        }
        byAttribute.forEach((name, values) -> {
            String metric = metricName(prefix, name);
            out.family(metric, name.endsWith("-total") ? Family.COUNTER : Family.GAUGE, help);
            values.forEach((bean, value) -> {
                sample(metric, bean, tags);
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

    private void gauge(String name, int tags, List<Map.Entry<String, Metric>> members, Reading reading) {
        boolean begun = false;
        for (Map.Entry<String, Metric> member : members) {
            Number value = reading.of(member.getValue());
            if (value == null) {
                continue;
            }
            if (!begun) {
                out.family(name, Family.GAUGE, help);
                begun = true;
            }
            sample(name, member.getKey(), tags);
            if (value instanceof Double || value instanceof Float) {
                out.value(value.doubleValue());
            } else {
                out.value(value.longValue());
            }
        }
    }

    private void counter(String name, int tags, List<Map.Entry<String, Metric>> members) {
        out.family(name, Family.COUNTER, help);
        for (Map.Entry<String, Metric> member : members) {
            if (member.getValue() instanceof Counting counting) {
                sample(name, member.getKey(), tags);
                out.value(counting.getCount());
            }
        }
    }

    private void summary(String name, int tags, List<Map.Entry<String, Metric>> members) {
        out.family(name, Family.SUMMARY, help);
        for (Map.Entry<String, Metric> member : members) {
            if (member.getValue() instanceof Sampling sampling) {
                Snapshot values = sampling.getSnapshot();
                quantile(name, member.getKey(), tags, "0.50", values.getMedian());
                quantile(name, member.getKey(), tags, "0.75", values.get75thPercentile());
                quantile(name, member.getKey(), tags, "0.95", values.get95thPercentile());
                quantile(name, member.getKey(), tags, "0.98", values.get98thPercentile());
                quantile(name, member.getKey(), tags, "0.99", values.get99thPercentile());
                quantile(name, member.getKey(), tags, "0.999", values.get999thPercentile());
            }
            if (member.getValue() instanceof Counting counting) {
                sample(name + "_count", member.getKey(), tags);
                out.value(counting.getCount());
            }
        }
    }

    private void quantile(String name, String bean, int tags, String quantile, double value) {
        sample(name, bean, tags);
        out.label("quantile", quantile);
        out.value(value);
    }

    /** Begins a sample with the tags of a bean as labels. */
    private void sample(String name, String bean, int tags) {
        out.sample(name);
        int at = tags;
        while (at < bean.length()) {
            int equals = bean.indexOf('=', at);
            int end = endOfValue(bean, equals + 1);
            String value = bean.substring(equals + 1, end);
            out.label(bean.substring(at + 1, equals), value.startsWith("\"") ? ObjectName.unquote(value) : value);
            at = end;
        }
    }

    /** Quoted values may have commas, and escaped quotes. */
    private static int endOfValue(String bean, int start) {
        if (start == bean.length() || bean.charAt(start) != '"') {
            int comma = bean.indexOf(',', start);
            return comma < 0 ? bean.length() : comma;
        }
        int at = start + 1;
        while (bean.charAt(at) != '"') {
            at += bean.charAt(at) == '\\' ? 2 : 1;
        }
        return at + 1;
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
