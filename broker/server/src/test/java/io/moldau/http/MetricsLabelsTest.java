package io.moldau.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class MetricsLabelsTest {

    @Test
    void aLabelHasNoControlCharacters() {
        assertThat(sample("ä\u001b\r\n\"\\")).isEqualTo("m{group=\"ä\\\\u001b\\\\u000d\\n\\\"\\\\\"} 1\n");
    }

    @Test
    void aNameThatSpellsAnEscapeIsAnotherSeries() {
        assertThat(sample("\\u001b")).isNotEqualTo(sample("\u001b")).contains("\\\\u005cu001b");
    }

    private static String sample(String group) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        MetricsWriter writer = new MetricsWriter(bytes);
        writer.sample("m").label("group", group).value(1);
        writer.flush();
        return bytes.toString(StandardCharsets.UTF_8);
    }
}
