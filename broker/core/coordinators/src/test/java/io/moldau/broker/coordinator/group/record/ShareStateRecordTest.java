package io.moldau.broker.coordinator.group.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.moldau.broker.coordinator.sharestate.RecordState;
import io.moldau.broker.coordinator.sharestate.SharePartitionKey;
import io.moldau.broker.coordinator.sharestate.ShareState;
import io.moldau.broker.coordinator.sharestate.ShareState.Range;
import io.moldau.protocol.wire.Uuid;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class ShareStateRecordTest {
    /** As 0.7.0 stores {@link #SAMPLE}. */
    private static final String KEY = "4e84" + "000167" + "00000000000000010000000000000002" + "00000003";

    private static final String VALUE = "0000" + "0274" + "00000000000003e8" + "00000004" + "0000000000000005"
            + "0000010000000006" + "12" + "0000000000000007" + "ad02" + "04" + "000010" + "02040a" + "00";

    private static final ShareStateRecord SAMPLE = record(new ShareState(
            7,
            300,
            List.of(new Range(300, 300, RecordState.AVAILABLE, 2), new Range(303, 307, RecordState.ACKNOWLEDGED, 1)),
            3));

    private final GroupRecordFormat format = new GroupRecordFormat();

    private static ShareStateRecord record(ShareState state) {
        return new ShareStateRecord(
                new SharePartitionKey("g", new Uuid(1, 2), 3),
                new StoredShareState("t", 1_000, 4, 5, (1L << 40) + 6, state));
    }

    private static ByteBuffer bytes(String hex) {
        return ByteBuffer.wrap(HexFormat.of().parseHex(hex));
    }

    @Test
    void theStoredSampleIsWrittenAndRead() {
        assertThat(format.key(SAMPLE)).asHexString().isEqualToIgnoringCase(KEY);
        assertThat(format.value(SAMPLE)).asHexString().isEqualToIgnoringCase(VALUE);
        assertThat(format.read(bytes(KEY), bytes(VALUE))).isEqualTo(SAMPLE);
        assertThat(format.read(bytes(KEY), null)).isEqualTo(new ShareStateRecord(SAMPLE.key(), null));
    }

    /** At most 10,000 records are locked; here each lies between two ranges of gaps, a trillion offsets long. */
    @Test
    void theLargestStateFitsHalfOfADefaultBatch() {
        List<Range> ranges = new ArrayList<>();
        for (long i = 0; i < 30_000; i++) {
            ranges.add(new Range(i << 41, (i << 41) + (1L << 40), RecordState.ARCHIVED, Short.MAX_VALUE));
        }
        ShareStateRecord largest = record(new ShareState(Long.MAX_VALUE, 0, ranges));
        byte[] value = Objects.requireNonNull(format.value(largest));

        assertThat(value.length).isLessThan(512 * 1024);
        assertThat(format.read(bytes(KEY), ByteBuffer.wrap(value))).isEqualTo(largest);
    }

    @Test
    void aDamagedStateIsRefusedWithItsCause() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> format.read(bytes(KEY), bytes(VALUE.replace("02040a", "02040f"))))
                .withMessage("offset 303 has the unknown delivery state 7");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> format.read(bytes(KEY), bytes(VALUE.replace("02040a", "02048a"))))
                .withMessageContaining("cut off");
    }
}
