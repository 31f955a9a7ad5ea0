package io.moldau.report;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class QuantityTest {

    @Test
    void sizesHaveTheLargestUnitBelowThem() {
        assertThat(Quantity.bytes(0)).isEqualTo("0 bytes");
        assertThat(Quantity.bytes(1023)).isEqualTo("1023 bytes");
        assertThat(Quantity.bytes(1536)).isEqualTo("1.5 KiB");
        assertThat(Quantity.bytes(1L << 40)).isEqualTo("1 TiB");
        assertThat(Quantity.bytes(123L << 20)).isEqualTo("123 MiB");
    }

    @Test
    void durationsHaveTwoUnitsAtMost() {
        assertThat(Quantity.duration(999)).isEqualTo("999 ms");
        assertThat(Quantity.duration(59_999)).isEqualTo("59 s");
        assertThat(Quantity.duration(61_000)).isEqualTo("1 min 1 s");
        assertThat(Quantity.duration(3 * 3_600_000L + 59_000)).isEqualTo("3 h");
        assertThat(Quantity.duration(26 * 3_600_000L)).isEqualTo("1 d 2 h");
    }

    @Test
    void aSettingIsReadableByTheUnitInItsName() {
        assertThat(Quantity.ofSetting("retention.ms", "604800000")).isEqualTo("7 d");
        assertThat(Quantity.ofSetting("flush.ms", Long.toString(Long.MAX_VALUE)))
                .isEqualTo("no limit");
        assertThat(Quantity.ofSetting("retention.bytes", "-1")).isEmpty();
        assertThat(Quantity.ofSetting("flush.ms", "1500")).as("not 1 s").isEmpty();
        assertThat(Quantity.ofSetting("num.partitions", "5000")).isEmpty();
    }
}
