package io.moldau.broker.telemetry;

import static io.moldau.broker.telemetry.Proto.BYTES;
import static io.moldau.broker.telemetry.Proto.FIXED64;
import static io.moldau.broker.telemetry.Proto.VARINT;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Reads the gauges and sums of OpenTelemetry's message MetricsData, within bounds. The labels of a series are the
 * attributes of its resource and of its point. For one push, on one thread that is no loop.
 */
final class Otlp {

    // The numbers of fields, as MESSAGE_FIELD.
    private static final int DATA_RESOURCES = 1;
    private static final int RESOURCES_RESOURCE = 1;
    private static final int RESOURCES_SCOPES = 2;
    private static final int RESOURCE_ATTRIBUTES = 1;
    private static final int SCOPE_METRICS = 2;
    private static final int METRIC_NAME = 1;
    private static final int METRIC_GAUGE = 5;
    private static final int METRIC_SUM = 7;
    private static final List<Integer> METRIC_DISTRIBUTIONS = List.of(9, 10, 11);
    private static final int KIND_POINTS = 1;
    private static final int SUM_TEMPORALITY = 2;
    private static final int SUM_MONOTONIC = 3;
    private static final int POINT_DOUBLE = 4;
    private static final int POINT_INT = 6;
    private static final int POINT_ATTRIBUTES = 7;
    private static final int ATTRIBUTE_KEY = 1;
    private static final int ATTRIBUTE_VALUE = 2;
    private static final int VALUE_STRING = 1;
    private static final int VALUE_BOOL = 2;
    private static final int VALUE_INT = 3;
    private static final int VALUE_DOUBLE = 4;

    private static final int DELTA = 1;
    private static final Pattern NOT_IN_LABEL = Pattern.compile("\\W");

    private final Predicate<String> isWanted;
    private final int maxSeries;

    /** By name and labels: Prometheus refuses a series that comes twice. Sorted, because clients choose the hashes. */
    private final Map<String, Series> series = new TreeMap<>();

    private int taken;
    private int dropped;

    /** @param dropped how many wanted series were beyond a bound, or of another kind */
    record Decoded(List<Series> series, int dropped) {}

    private Otlp(Predicate<String> isWanted, int maxSeries) {
        this.isWanted = isWanted;
        this.maxSeries = maxSeries;
    }

    /**
     * The first {@code maxSeries} series of the metrics whose names are wanted.
     *
     * @throws Proto.Malformed if the bytes are no message
     */
    static Decoded decode(ByteBuffer data, Predicate<String> isWanted, int maxSeries) {
        Otlp reader = new Otlp(isWanted, maxSeries);
        each(new Proto(data), DATA_RESOURCES, reader::readResource);
        return new Decoded(List.copyOf(reader.series.values()), reader.dropped);
    }

    /** Fields may come in any order, so a message is walked once for each. */
    private static void each(Proto message, int field, Consumer<Proto> read) {
        while (message.next()) {
            if (message.is(field, BYTES)) {
                read.accept(message.message());
            }
        }
    }

    private static String text(Proto message, int field) {
        String text = "";
        while (message.next()) {
            text = message.is(field, BYTES) ? message.text(Series.MAX_TEXT_BYTES) : text;
        }
        return text;
    }

    private void readResource(Proto resources) {
        Map<String, String> shared = new TreeMap<>();
        each(resources, RESOURCES_RESOURCE, resource -> readLabels(resource, RESOURCE_ATTRIBUTES, shared));
        each(resources, RESOURCES_SCOPES, scope -> each(scope, SCOPE_METRICS, metric -> readMetric(metric, shared)));
    }

    private void readMetric(Proto metric, Map<String, String> shared) {
        String name = text(metric, METRIC_NAME);
        if (name.isEmpty() || !isWanted.test(name)) {
            return;
        }
        each(metric, METRIC_GAUGE, gauge -> each(gauge, KIND_POINTS, point -> readPoint(point, name, shared, false)));
        each(metric, METRIC_SUM, sum -> {
            boolean isCounter = isCounter(sum);
            each(sum, KIND_POINTS, point -> readPoint(point, name, shared, isCounter));
        });
        METRIC_DISTRIBUTIONS.forEach(field -> each(metric, field, kind -> dropped++));
    }

    private static boolean isCounter(Proto sum) {
        boolean isMonotonic = false;
        boolean isDelta = false;
        while (sum.next()) {
            isMonotonic |= sum.is(SUM_MONOTONIC, VARINT) && sum.number() != 0;
            isDelta |= sum.is(SUM_TEMPORALITY, VARINT) && sum.number() == DELTA;
        }
        return isMonotonic && !isDelta;
    }

    private void readPoint(Proto point, String name, Map<String, String> shared, boolean isCounter) {
        if (taken == maxSeries) {
            dropped++;
            return;
        }
        taken++;
        Map<String, String> labels = new TreeMap<>(shared);
        readLabels(point, POINT_ATTRIBUTES, labels);
        double value = Double.NaN;
        while (point.next()) {
            if (point.is(POINT_DOUBLE, FIXED64)) {
                value = Double.longBitsToDouble(point.number());
            } else if (point.is(POINT_INT, FIXED64)) {
                value = (double) point.number();
            }
        }
        if (labels.size() > Series.MAX_LABELS) {
            dropped++;
        } else {
            series.put(key(name, labels), new Series(name, Collections.unmodifiableMap(labels), isCounter, value));
        }
    }

    /** The lengths keep apart what would otherwise read alike. */
    private static String key(String name, Map<String, String> labels) {
        List<String> parts = new ArrayList<>(List.of(name.length() + " " + name));
        labels.forEach((label, value) -> parts.add(label + " " + value.length() + " " + value));
        return String.join(" ", parts);
    }

    /** Adds at most one label more than a series may have. */
    private static void readLabels(Proto owner, int field, Map<String, String> labels) {
        each(owner, field, attribute -> {
            if (labels.size() <= Series.MAX_LABELS) {
                String name =
                        NOT_IN_LABEL.matcher(text(attribute, ATTRIBUTE_KEY)).replaceAll("_");
                each(attribute, ATTRIBUTE_VALUE, any -> {
                    String value = plain(any);
                    if (!value.isEmpty()) {
                        labels.put(name, value);
                    }
                });
            }
        });
    }

    /** Empty for lists and bytes. */
    private static String plain(Proto any) {
        String text = "";
        while (any.next()) {
            if (any.is(VALUE_STRING, BYTES)) {
                text = any.text(Series.MAX_TEXT_BYTES);
            } else if (any.is(VALUE_BOOL, VARINT)) {
                text = Boolean.toString(any.number() != 0);
            } else if (any.is(VALUE_INT, VARINT)) {
                text = Long.toString(any.number());
            } else if (any.is(VALUE_DOUBLE, FIXED64)) {
                text = Double.toString(Double.longBitsToDouble(any.number()));
            }
        }
        return text;
    }
}
