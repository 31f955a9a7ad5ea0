package io.moldau.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InterBrokerProtocolTest {
    @ParameterizedTest
    @CsvSource({
        "0.10.2.1, false, false",
        "0.11.0-IV2, false, false",
        "1.0, true, false",
        "2.7-IV2, true, false",
        "2.7.1, true, false",
        "2.8, true, true",
        "3.0, true, true"
    })
    void readsKafkasSpellings(String value, boolean isSupported, boolean hasTopicIds) {
        InterBrokerProtocol protocol = InterBrokerProtocol.parse(value);
        assertThat(protocol.isSupported()).isEqualTo(isSupported);
        assertThat(protocol.hasTopicIds()).isEqualTo(hasTopicIds);
    }

    @Test
    void namesAValueThatIsNoRelease() {
        assertThatThrownBy(() -> InterBrokerProtocol.parse("latest"))
                .hasMessageContaining("inter.broker.protocol.version=latest");
    }
}
