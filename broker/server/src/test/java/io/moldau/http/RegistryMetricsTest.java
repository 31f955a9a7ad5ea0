package io.moldau.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.Histogram;
import com.codahale.metrics.Meter;
import com.codahale.metrics.UniformReservoir;
import io.moldau.broker.metrics.MetricName;
import io.moldau.broker.metrics.MetricTable;
import io.moldau.broker.snapshot.BrokerSnapshot;
import io.moldau.protocol.runtime.system.SystemClock;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The names are those of kafka-2_0_0.yml, an example of the JMX exporter that most dashboards rely on. */
class RegistryMetricsTest {

    private final MetricTable table = new MetricTable(SystemClock.INSTANCE, () -> BrokerSnapshot.EMPTY);

    private String text() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        MetricsWriter out = new MetricsWriter(bytes);
        RegistryMetrics.write(table, out);
        out.flush();
        return bytes.toString(StandardCharsets.UTF_8);
    }

    private String textWithoutHelp() {
        return text().replaceAll("# HELP .*\n", "");
    }

    private void gauge(MetricName name, Object value) {
        Gauge<Object> gauge = () -> value;
        table.add(name, gauge);
    }

    private Meter meter(MetricName name) {
        Meter meter = new Meter();
        table.add(name, meter);
        return meter;
    }

    private static MetricName name(String domain, String type, String name, String... tags) {
        return new MetricName(domain, type, name, List.of(tags));
    }

    @Test
    void metersAreCounters() {
        meter(name("kafka.server", "BrokerTopicMetrics", "BytesInPerSec", "topic", "t"))
                .mark(7);
        meter(name("kafka.server", "BrokerTopicMetrics", "BytesInPerSec")).mark(9);
        meter(name("kafka.server", "BrokerTopicMetrics", "BytesOutPerSec")).mark(1);

        assertThat(textWithoutHelp()).isEqualTo("""
                # TYPE kafka_server_brokertopicmetrics_bytesin_total counter
                kafka_server_brokertopicmetrics_bytesin_total 9
                kafka_server_brokertopicmetrics_bytesin_total{topic="t"} 7
                # TYPE kafka_server_brokertopicmetrics_bytesout_total counter
                kafka_server_brokertopicmetrics_bytesout_total 1
                """);
    }

    @Test
    void gaugesHaveTheirTagsAsLabels() {
        gauge(name("kafka.log", "Log", "Size", "topic", "a.b", "partition", "3"), 12L);
        gauge(name("kafka.coordinator.group", "GroupMetadataManager", "NumGroups"), 2);
        gauge(name("kafka.log", "LogManager", "LogDirectoryOffline", "logDirectory", "/d\"a,b"), true);
        gauge(name("kafka.server", "SessionExpireListener", "SessionState"), "CONNECTED");

        assertThat(textWithoutHelp()).isEqualTo("""
                # TYPE kafka_coordinator_group_groupmetadatamanager_numgroups gauge
                kafka_coordinator_group_groupmetadatamanager_numgroups 2
                # TYPE kafka_log_log_size gauge
                kafka_log_log_size{topic="a.b",partition="3"} 12
                # TYPE kafka_log_logmanager_logdirectoryoffline gauge
                kafka_log_logmanager_logdirectoryoffline{logDirectory="/d\\"a,b"} 1
                """);
    }

    @Test
    void quantilesAreGaugesSoThatPrometheusKeepsTheirLabels() {
        Histogram times = new Histogram(new UniformReservoir());
        times.update(5);
        table.add(name("kafka.network", "RequestMetrics", "TotalTimeMs", "request", "Produce"), times);

        assertThat(text())
                .contains(
                        "# TYPE kafka_network_requestmetrics_totaltimems gauge\n",
                        "kafka_network_requestmetrics_totaltimems{request=\"Produce\",quantile=\"0.50\"} 5.0\n",
                        "kafka_network_requestmetrics_totaltimems{request=\"Produce\",quantile=\"0.5\"} 5.0\n",
                        "kafka_network_requestmetrics_totaltimems{request=\"Produce\",quantile=\"0.99\"} 5.0\n",
                        "kafka_network_requestmetrics_totaltimems{request=\"Produce\",quantile=\"0.999\"} 5.0\n",
                        "kafka_network_requestmetrics_totaltimems_count{request=\"Produce\"} 1\n");
    }

    @Test
    void percentagesHaveTheNamesOfBothUsualSetsOfRules() {
        meter(name("kafka.server", "KafkaRequestHandlerPool", "RequestHandlerAvgIdlePercent"));
        gauge(name("kafka.network", "SocketServer", "NetworkProcessorAvgIdlePercent"), 0.5);

        assertThat(text())
                .contains(
                        "kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent 0.0\n",
                        "kafka_network_socketserver_networkprocessoravgidle_percent 0.5\n",
                        "kafka_network_socketserver_networkprocessoravgidlepercent 0.5\n");
    }

    @Test
    void eachAttributeIsAFamilyOfItsOwn() {
        gauge(
                name("kafka.server", "socket-server-metrics", "", "listener", "A", "networkProcessor", "0"),
                Map.of("connection-count", 2.0, "request-total", 7.0));
        gauge(
                name("kafka.server", "socket-server-metrics", "", "listener", "B", "networkProcessor", "0"),
                Map.of("connection-count", 3.0));
        gauge(name("kafka.server", "app-info", "", "id", "1"), Map.of("Version", "1"));

        assertThat(text()).isEqualTo("""
                # HELP kafka_server_socket_server_metrics_connection_count MBean kafka.server:type=socket-server-metrics
                # TYPE kafka_server_socket_server_metrics_connection_count gauge
                kafka_server_socket_server_metrics_connection_count{listener="A",networkProcessor="0"} 2.0
                kafka_server_socket_server_metrics_connection_count{listener="B",networkProcessor="0"} 3.0
                # HELP kafka_server_socket_server_metrics_request_total MBean kafka.server:type=socket-server-metrics
                # TYPE kafka_server_socket_server_metrics_request_total counter
                kafka_server_socket_server_metrics_request_total{listener="A",networkProcessor="0"} 7.0
                """);
    }

    @Test
    void aClientIdCannotNameAFamily() {
        gauge(name("kafka.server", "Produce", "", "client-id", "a,name=b"), Map.of("byte-rate", 2.0));

        assertThat(textWithoutHelp()).isEqualTo("""
                # TYPE kafka_server_produce_byte_rate gauge
                kafka_server_produce_byte_rate{client_id="a,name=b"} 2.0
                """);
    }

    @Test
    void everyFamilyIsWrittenInOnePiece() {
        for (String name : new String[] {"Size", "SizeX", "Size-Y"}) {
            for (int partition = 0; partition < 12; partition++) {
                gauge(name("kafka.log", "Log", name, "topic", "t", "partition", "" + partition), partition);
            }
            gauge(name("kafka.log", "Log", name), 1);
        }

        Set<String> families = new HashSet<>();
        text().lines()
                .filter(line -> line.startsWith("# TYPE"))
                .forEach(line -> assertThat(families.add(line)).as(line).isTrue());
        assertThat(families).hasSize(3);
    }
}
