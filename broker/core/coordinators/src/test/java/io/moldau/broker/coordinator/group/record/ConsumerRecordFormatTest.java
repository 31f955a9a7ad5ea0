package io.moldau.broker.coordinator.group.record;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.coordinator.group.record.MemberAssignment.State;
import io.moldau.protocol.message.ConsumerGroupMemberMetadataValue;
import io.moldau.protocol.message.ConsumerGroupMemberMetadataValue.ClassicMemberMetadata;
import io.moldau.protocol.message.ConsumerGroupMemberMetadataValue.ClassicProtocol;
import io.moldau.protocol.message.ConsumerGroupMetadataValue;
import io.moldau.protocol.message.ConsumerGroupRegularExpressionValue;
import io.moldau.protocol.message.ConsumerGroupTargetAssignmentMetadataValue;
import io.moldau.protocol.wire.Uuid;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The stored samples of the consumer protocol's records, as 0.5.0 writes them; every later release must read them. */
@NullUnmarked
class ConsumerRecordFormatTest {
    private static final PartitionId FIRST = new PartitionId(new Uuid(1, 2), 0);
    private static final PartitionId SECOND = new PartitionId(new Uuid(1, 2), 5);
    private static final String TOPIC = "00000000000000010000000000000002";

    private final GroupRecordFormat format = new GroupRecordFormat();

    static Stream<Arguments> samples() {
        var classic = new ClassicMemberMetadata(9, List.of(new ClassicProtocol("p", new byte[] {7})));
        return Stream.of(
                Arguments.of(
                        new ConsumerGroupRecord.Epoch("g", new ConsumerGroupMetadataValue(4, 9)),
                        "0003 000167",
                        "0000 00000004 01 00 08 0000000000000009"),
                Arguments.of(
                        new ConsumerGroupRecord.Subscription(
                                "g",
                                "m",
                                new ConsumerGroupMemberMetadataValue(
                                        "i", null, "c", "h", List.of("t"), "", 8, null, classic)),
                        "0005 000167 00016d",
                        "0000 0269 00 0263 0268 020274 01 00000008 00 01 00 0c 01 00000009 02 0270 0207 00 00"),
                Arguments.of(
                        new ConsumerGroupRecord.TargetEpoch("g", new ConsumerGroupTargetAssignmentMetadataValue(4, 6)),
                        "0006 000167",
                        "0000 00000004 01 00 08 0000000000000006"),
                Arguments.of(
                        new ConsumerGroupRecord.Target("g", "m", new TreeSet<>(List.of(FIRST, SECOND))),
                        "0007 000167 00016d",
                        "0000 02" + TOPIC + "03 00000000 00000005 00 00"),
                Arguments.of(
                        new ConsumerGroupRecord.Assignment(
                                "g",
                                "m",
                                new MemberAssignment(
                                        4,
                                        3,
                                        State.REVOKING,
                                        new TreeMap<>(Map.of(FIRST, 2)),
                                        new TreeMap<>(Map.of(SECOND, 3)))),
                        "0008 000167 00016d",
                        "0000 00000004 00000003 01 02" + TOPIC + "02 00000000 01 00 05 02 00000002 02" + TOPIC
                                + "02 00000005 01 00 05 02 00000003 00"),
                Arguments.of(
                        new ConsumerGroupRecord.Matches(
                                "g", "t.*", new ConsumerGroupRegularExpressionValue(List.of("t"), 0, 6)),
                        "0010 000167 0003742e2a",
                        "0000 020274 0000000000000000 0000000000000006 00"));
    }

    private static byte[] bytes(String hex) {
        return HexFormat.of().parseHex(hex.replace(" ", ""));
    }

    @ParameterizedTest
    @MethodSource("samples")
    void aSampleIsReadAndWrittenAgain(GroupRecord record, String key, String value) {
        assertThat(format.read(ByteBuffer.wrap(bytes(key)), ByteBuffer.wrap(bytes(value))))
                .isEqualTo(record);
        assertThat(format.key(record)).isEqualTo(bytes(key));
        assertThat(format.value(record)).isEqualTo(bytes(value));
        assertThat(format.value(format.read(ByteBuffer.wrap(bytes(key)), null)))
                .as("a tombstone")
                .isNull();
    }
}
