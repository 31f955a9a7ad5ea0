package io.moldau.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.config.CruiseControlConfig.Creation;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CruiseControlConfigTest {

    private final Map<String, String> properties = new HashMap<>();

    private CruiseControlConfig with(String key, String value) {
        properties.put("cruise.control.metrics." + key, value);
        return CruiseControlConfig.of(properties, new HostPort("own", 9092));
    }

    @Test
    void theProducerGetsItsKeysAndNoOthers() {
        assertThat(with("reporter.kubernetes.mode", "true").producer()).containsEntry("bootstrap.servers", "own:9092");
        assertThat(with("reporter.metrics.reporting.interval.ms", "5").intervalMs())
                .isEqualTo(5);

        ProducerConfig producer =
                ProducerConfig.of(with("reporter.linger.ms", "7").producer());

        assertThat(producer.lingerMs()).isEqualTo(7);
        assertThat(producer.warnings()).isEmpty();
    }

    @Test
    void theTopicIsCreatedOnlyWithPartitionsAndEnoughReplicas() {
        assertThat(with("topic.auto.create", "true").creation()).isNull();
        assertThat(with("topic.num.partitions", "3").creation()).isNull();
        assertThat(with("topic.replication.factor", "2").creation())
                .isEqualTo(new Creation(3, (short) 2, -1, 18_000_000, 10_000, 5));
        assertThat(with("topic.min.insync.replicas", "3").creation()).isNull();
    }

    @Test
    void aBadValueIsNamed() {
        assertThatThrownBy(() -> with("reporter.metrics.reporting.interval.ms", "0"))
                .hasMessageStartingWith("cruise.control.metrics.reporter.metrics.reporting.interval.ms=0: must be");
    }

    @Test
    void itsKeysAreKnownWhereItIsNamed() {
        properties.put("cruise.control.metrics.topic", "t");
        assertThat(BrokerConfig.of(properties).warnings()).hasSize(1);

        properties.put("metric.reporters", ReporterConfig.CRUISE_CONTROL);
        assertThat(BrokerConfig.of(properties).warnings()).isEmpty();
        assertThat(PluginConfig.namedIn(properties)).isEmpty();

        properties.put("kafka.metrics.reporters", "a.B");
        assertThat(BrokerConfig.of(properties).warnings())
                .singleElement()
                .asString()
                .contains("a.B has no effect");
    }
}
