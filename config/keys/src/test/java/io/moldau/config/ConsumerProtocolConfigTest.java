package io.moldau.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

/** Kafka 3.9 and Moldau 0.4.0 ignore the keys of the consumer protocol, so no value of them may prevent a start. */
class ConsumerProtocolConfigTest {

    @Test
    void whatKafka4RefusesIsAWarning() {
        BrokerConfig broker = BrokerConfig.of(Map.of(
                "group.consumer.session.timeout.ms", "3000", "group.consumer.assignors", "com.example.Mine,range"));

        assertThat(broker.warnings())
                .satisfiesExactly(
                        line -> assertThat(line).contains("com.example.Mine is left out"),
                        line -> assertThat(line).contains("at least group.consumer.min.session.timeout.ms=45000"),
                        line -> assertThat(line).contains("must be below group.consumer.session.timeout.ms=3000"));
        ConsumerProtocolConfig config = ConsumerProtocolConfig.of(broker.settings());
        assertThat(config.assignors()).containsExactly("range");
        assertThat(config.sessionTimeoutMs()).isEqualTo(3_000);
        assertThat(config.heartbeatIntervalMs()).isEqualTo(1_000);
    }

    @Test
    void theDefaultsHaveNoWarning() {
        assertThat(BrokerConfig.of(Map.of()).warnings()).isEmpty();
    }
}
