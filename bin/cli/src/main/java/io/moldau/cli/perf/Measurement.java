package io.moldau.cli.perf;

import io.moldau.report.Format;
import io.moldau.report.Json;
import io.moldau.report.Listing;
import java.io.PrintStream;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.HdrHistogram.Histogram;

/**
 * The throughput and the latencies of one interval.
 *
 * @param latencies in nanoseconds, one for each record
 */
public record Measurement(Histogram latencies, long bytes, long durationNanos) {

    private static final double[] PERCENTILES = {50, 95, 99, 99.9, 99.99};

    /** Converts a total of this measurement to a rate per second. */
    public double perSecond(long count) {
        return 1e9 * count / Math.max(1, durationNanos);
    }

    /** A percentile of the latency, in milliseconds. */
    public double latencyMs(double percentile) {
        return latencies.getValueAtPercentile(percentile) / 1e6;
    }

    /** Throughput, and latency if it was measured, in one line. */
    String line(boolean hasLatency) {
        String throughput = String.format(
                Locale.ROOT,
                "%,d records, %,.0f records/s, %.1f MB/s",
                latencies.getTotalCount(),
                perSecond(latencies.getTotalCount()),
                perSecond(bytes) / 1e6);
        return hasLatency
                ? throughput
                        + String.format(
                                Locale.ROOT,
                                ", p50 %.2f ms, p99 %.2f ms, max %.2f ms",
                                latencyMs(50),
                                latencyMs(99),
                                latencyMs(100))
                : throughput;
    }

    /** Prints everything: a table, or a JSON object of numbers. */
    void print(boolean hasLatency, Format format, PrintStream out) {
        Map<String, Object> values = new LinkedHashMap<>();
        values.put("records", latencies.getTotalCount());
        values.put("seconds", rounded(durationNanos / 1e9));
        values.put("records_per_second", Math.round(perSecond(latencies.getTotalCount())));
        values.put("mb_per_second", rounded(perSecond(bytes) / 1e6));
        if (hasLatency) {
            values.put("mean_ms", rounded(latencies.getMean() / 1e6));
            for (double percentile : PERCENTILES) {
                values.put("p" + Double.toString(percentile).replace(".0", "") + "_ms", rounded(latencyMs(percentile)));
            }
            values.put("max_ms", rounded(latencyMs(100)));
        }
        if (format == Format.JSON) {
            Json.print(values, out);
        } else {
            new Listing(values.keySet().toArray(String[]::new))
                    .row(values.values().toArray())
                    .print(Format.TEXT, out);
        }
        out.flush();
    }

    private static double rounded(double value) {
        return Math.round(value * 1_000) / 1e3;
    }
}
