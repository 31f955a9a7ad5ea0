package io.moldau.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.network.DeprecatedRequests.Software;
import io.moldau.broker.telemetry.Client;
import io.moldau.broker.telemetry.ClientMetrics.Push;
import io.moldau.broker.telemetry.Series;
import io.moldau.protocol.wire.Uuid;
import java.io.ByteArrayOutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TelemetryMetricsTest {

    @Test
    void theTextOfAClientAddsNeitherLinesNorLabels() {
        InetSocketAddress peer = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
        Client client = new Client(new Uuid(0, 2), "a\"} 1", "User:a", new Software("java", "4"), peer);
        List<Series> series = List.of(
                new Series("sent", Map.of(), true, 7),
                new Series("x\nup 0", Map.of("client_id", "\\"), false, Double.NaN));
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        MetricsWriter out = new MetricsWriter(bytes);

        TelemetryMetrics.write(List.of(new Push(client, 0, series)), 3, out);
        out.flush();

        String ofClient = "client_id=\"a\\\"} 1\",client_instance_id=\"AAAAAAAAAAAAAAAAAAAAAg\"";
        assertThat(bytes.toString(StandardCharsets.UTF_8).lines().filter(line -> !line.startsWith("#")))
                .containsExactly(
                        "moldau_telemetry_clients 1",
                        "moldau_telemetry_dropped_series_total 3",
                        "moldau_client_gauge{metric=\"x\\nup 0\"," + ofClient + ",label_client_id=\"\\\\\"} NaN",
                        "moldau_client_counter_total{metric=\"sent\"," + ofClient + "} 7.0");
    }
}
