package io.moldau.plugins;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.controller.policy.NewTopic;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import java.util.Map;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.server.policy.CreateTopicPolicy;
import org.junit.jupiter.api.Test;

class PolicyAdapterTest {

    private record Throwing(RuntimeException thrown) implements CreateTopicPolicy {
        @Override
        public void validate(RequestMetadata topic) {
            throw thrown;
        }

        @Override
        public void configure(Map<String, ?> configs) {}

        @Override
        public void close() {}
    }

    private static ApiException refusalFor(RuntimeException thrown) {
        return PolicyAdapter.portOf(new Throwing(thrown))
                .refusalOf(new NewTopic("t", 1, 1, Map.of(), Map.of()))
                .orElseThrow();
    }

    @Test
    void onlyAnExceptionWithAnErrorOfTheProtocolIsADecision() {
        assertThat(refusalFor(new PolicyViolationException("no")).error()).isEqualTo(ErrorCode.POLICY_VIOLATION);
        assertThat(refusalFor(new ConfigException("no")).error()).isEqualTo(ErrorCode.INVALID_CONFIG);
        assertThatThrownBy(() -> refusalFor(new IllegalStateException("a defect")))
                .hasMessage("a defect");
    }

    @Test
    void aMessageFitsIntoAResponse() {
        assertThat(refusalFor(new PolicyViolationException("€".repeat(40_000))).getMessage())
                .hasSize(8_000);
    }
}
