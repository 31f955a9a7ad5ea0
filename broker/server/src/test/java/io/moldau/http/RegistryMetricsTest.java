package io.moldau.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.Histogram;
import com.codahale.metrics.MetricRegistry;
import com.codahale.metrics.UniformReservoir;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The names are those of kafka-2_0_0.yml, an example of the JMX exporter that most dashboards rely on. */
class RegistryMetricsTest {

    private final MetricRegistry registry = new MetricRegistry();

    private String text() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        MetricsWriter out = new MetricsWriter(bytes);
        RegistryMetrics.write(registry, out);
        out.flush();
        return bytes.toString(StandardCharsets.UTF_8);
    }

    private String textWithoutHelp() {
        return text().replaceAll("# HELP .*\n", "");
    }

    private void gauge(String name, Object value) {
        Gauge<Object> gauge = () -> value;
        registry.register(name, gauge);
    }

    @Test
    void metersAreCounters() {
        registry.meter("kafka.server:type=BrokerTopicMetrics,name=BytesInPerSec,topic=t")
                .mark(7);
        registry.meter("kafka.server:type=BrokerTopicMetrics,name=BytesInPerSec")
                .mark(9);
        registry.meter("kafka.server:type=BrokerTopicMetrics,name=BytesOutPerSec")
                .mark(1);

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
        gauge("kafka.log:type=Log,name=Size,topic=a.b,partition=3", 12L);
        gauge("kafka.coordinator.group:type=GroupMetadataManager,name=NumGroups", 2);
        gauge("kafka.log:type=LogManager,name=LogDirectoryOffline,logDirectory=\"/d\\\"a,b\"", true);
        gauge("kafka.server:type=SessionExpireListener,name=SessionState", "CONNECTED");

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
    void histogramsAreSummaries() {
        Histogram times = new Histogram(new UniformReservoir());
        times.update(5);
        registry.register("kafka.network:type=RequestMetrics,name=TotalTimeMs,request=Produce", times);

        assertThat(text())
                .contains(
                        "# TYPE kafka_network_requestmetrics_totaltimems summary\n",
                        "kafka_network_requestmetrics_totaltimems{request=\"Produce\",quantile=\"0.99\"} 5.0\n",
                        "kafka_network_requestmetrics_totaltimems{request=\"Produce\",quantile=\"0.999\"} 5.0\n",
                        "kafka_network_requestmetrics_totaltimems_count{request=\"Produce\"} 1\n");
    }

    @Test
    void percentagesHaveTheNamesOfBothUsualSetsOfRules() {
        registry.meter("kafka.server:type=KafkaRequestHandlerPool,name=RequestHandlerAvgIdlePercent");
        gauge("kafka.network:type=SocketServer,name=NetworkProcessorAvgIdlePercent", 0.5);

        assertThat(text())
                .contains(
                        "kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent 0.0\n",
                        "kafka_network_socketserver_networkprocessoravgidle_percent 0.5\n",
                        "kafka_network_socketserver_networkprocessoravgidlepercent 0.5\n");
    }

    @Test
    void eachAttributeIsAFamilyOfItsOwn() {
        gauge(
                "kafka.server:type=socket-server-metrics,listener=A,networkProcessor=0",
                Map.of("connection-count", 2.0, "request-total", 7.0));
        gauge("kafka.server:type=socket-server-metrics,listener=B,networkProcessor=0", Map.of("connection-count", 3.0));
        gauge("kafka.server:type=app-info,id=1", Map.of("Version", "1"));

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
    void everyFamilyIsWrittenInOnePiece() {
        for (String name : new String[] {"Size", "SizeX", "Size-Y"}) {
            for (int partition = 0; partition < 12; partition++) {
                gauge("kafka.log:type=Log,name=" + name + ",topic=t,partition=" + partition, partition);
            }
            gauge("kafka.log:type=Log,name=" + name, 1);
        }

        Set<String> families = new HashSet<>();
        text().lines()
                .filter(line -> line.startsWith("# TYPE"))
                .forEach(line -> assertThat(families.add(line)).as(line).isTrue());
        assertThat(families).hasSize(3);
    }
}
