package io.moldau.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;

class PluginConfigTest {

    private static final String POLICY = "create.topic.policy.class.name";

    @Test
    void namesOnlyTheClassesThatAreNotBuiltIn() {
        String handler = "listener.name.x.plain.sasl.server.callback.handler.class";

        assertThat(PluginConfig.namedIn(Map.of(
                        handler,
                        " a.Handler ",
                        "metric.reporters",
                        "org.apache.kafka.common.metrics.JmxReporter, a.Reporter,",
                        "authorizer.class.name",
                        "kafka.security.authorizer.AclAuthorizer",
                        "my." + POLICY,
                        "a.Other")))
                .map(Object::toString)
                .containsExactlyInAnyOrder(handler + "=a.Handler", "metric.reporters=a.Reporter");
        assertThat(PluginConfig.of(BrokerConfig.of(Map.of()).settings()).isNeeded())
                .isFalse();
    }

    @Test
    void besideAPluginOnlyAKeyThatLooksMisspeltIsReported() {
        assertThat(BrokerConfig.of(Map.of("my.colour", "red")).warnings()).hasSize(1);
        assertThat(BrokerConfig.of(Map.of(POLICY, "a.B", "my.colour", "red", "num.partition", "2"))
                        .warnings())
                .containsExactly("num.partition is not a known key; did you mean num.partitions?");
        assertThatThrownBy(() -> BrokerConfig.of(Map.of(POLICY, "a.B", "super.user", "User:a")))
                .hasMessageContaining("did you mean super.users?");
    }
}
