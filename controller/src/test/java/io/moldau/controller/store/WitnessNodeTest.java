package io.moldau.controller.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class WitnessNodeTest {

    @Test
    void theStoredFormatStays() {
        byte[] node = "{\"version\":1,\"count\":42}".getBytes(StandardCharsets.UTF_8);
        assertThat(WitnessNode.encode(42)).isEqualTo(node);
        assertThat(WitnessNode.decode(node)).isEqualTo(42);
    }
}
