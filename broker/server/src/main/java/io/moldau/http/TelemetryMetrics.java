package io.moldau.http;

import io.moldau.broker.telemetry.ClientMetrics;
import io.moldau.broker.telemetry.ClientMetrics.Push;
import io.moldau.broker.telemetry.Series;
import io.moldau.http.MetricsWriter.Family;
import java.util.Collection;

/**
 * Writes the metrics that clients have pushed. Their names are values of a label, and their labels have a prefix: no
 * client can add a family, or pose as a broker or another client.
 */
final class TelemetryMetrics {

    private static final String GAUGES = "moldau_client_gauge";
    private static final String COUNTERS = "moldau_client_counter_total";
    private static final String CLIENTS = "moldau_telemetry_clients";
    private static final String DROPPED = "moldau_telemetry_dropped_series_total";

    private TelemetryMetrics() {}

    static void write(ClientMetrics metrics, MetricsWriter out) {
        if (metrics.isEnabled()) {
            write(metrics.latest(), metrics.dropped(), out);
        }
    }

    static void write(Collection<Push> pushes, long dropped, MetricsWriter out) {
        out.family(CLIENTS, Family.GAUGE, "Clients whose metrics this broker keeps");
        out.sample(CLIENTS).value(pushes.size());
        out.family(DROPPED, Family.COUNTER, "Series that clients have pushed, and that were beyond a bound");
        out.sample(DROPPED).value(dropped);
        out.family(GAUGES, Family.GAUGE, "The latest value of a gauge that a client has pushed");
        pushes.forEach(push -> write(push, false, out));
        out.family(COUNTERS, Family.COUNTER, "The latest value of a counter that a client has pushed");
        pushes.forEach(push -> write(push, true, out));
    }

    private static void write(Push push, boolean counters, MetricsWriter out) {
        String id = push.client().id().toString();
        for (Series series : push.series()) {
            if (series.isCounter() == counters) {
                out.sample(counters ? COUNTERS : GAUGES)
                        .label("metric", series.metric())
                        .label("client_id", push.client().clientId())
                        .label("client_instance_id", id);
                series.labels().forEach((name, value) -> out.label("label_" + name, value));
                out.value(series.value());
            }
        }
    }
}
