package io.moldau.cli.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.protocol.api.TopicPartition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OffsetFileTest {

    private static final TopicPartition FIRST = new TopicPartition("orders", 0);

    private final List<String> warnings = new ArrayList<>();

    @TempDir
    Path directory;

    private Map<String, Map<TopicPartition, Long>> read(String text) throws IOException {
        return OffsetFile.read(Files.writeString(directory.resolve("r.csv"), text), List.of("g"), warnings::add);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\uFEFForders,0,3\r\norders,1,4\r\n",
                "\norders,0,3\n \n,,\norders,1,4\n\n",
                "\"orders\",\"0\",\"3\"\n\"orders\", \"1\" ,\"4\"",
                " orders , 0,\t3\u00a0\norders, 1, 4",
                "sep=;\nTopic;Partition;Offset\norders;0;3;;\norders;1;4;;",
                "orders\t0.0\t3.00\norders\t1\t4",
                "GROUP,TOPIC,PARTITION,NEW-OFFSET\ng,orders,0,3\ng,orders,1,4"
            })
    void eachFormGivesTheSameOffsets(String text) throws IOException {
        assertThat(read(text)).isEqualTo(Map.of("g", Map.of(FIRST, 3L, new TopicPartition("orders", 1), 4L)));
        assertThat(warnings).isEmpty();
    }

    @Test
    void aGroupMayHaveSeparatorsAndQuotes() throws IOException {
        assertThat(read("a;b;c;d,orders,0,3\n\" x,\"\"y\",orders,0,3\na,b;orders;0;3"))
                .containsOnlyKeys("a;b;c;d", " x,\"y", "a,b");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "orders,1,1,234",
                "orders;1;1.000",
                "orders,1,1.2E+11",
                "orders,1,-1",
                "orders,1,",
                "orders,,4",
                "\"orders,1,4",
                "topic,offset,partition",
                "orders,1,99999999999999999999"
            })
    void whatIsAmbiguousIsRefusedWithItsLine(String line) {
        assertThatThrownBy(() -> read("orders,0,3\n\n" + line)).hasMessageContaining("r.csv, line 3");
    }

    @Test
    void tooManyLinesAreRefused() {
        assertThatThrownBy(() -> read("\n".repeat(500_001))).hasMessageContaining("more than 500000 lines");
    }

    @Test
    void aPartitionGivenTwiceHasAWarningWithBothLines() throws IOException {
        assertThat(read("orders,0,3\norders,0,4")).isEqualTo(Map.of("g", Map.of(FIRST, 4L)));
        assertThat(warnings).singleElement().asString().contains("line 2: orders-0 is also in line 1");
    }
}
