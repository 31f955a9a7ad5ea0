package io.moldau.broker.coordinator.txn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.coordinator.TransactionalProducer;
import io.moldau.broker.coordinator.Versioned;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.TransactionLogValue;
import io.moldau.protocol.message.TransactionLogValue.PartitionsSchema;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class TransactionRecordFormatTest {

    private static final TransactionalProducer PRODUCER = new TransactionalProducer(7, (short) 2);

    private final TransactionRecordFormat format = new TransactionRecordFormat();

    private @Nullable TransactionRecord read(byte[] key, byte @Nullable [] value) {
        return format.read(ByteBuffer.wrap(key), value == null ? null : ByteBuffer.wrap(value));
    }

    private static TransactionRecord record(TransactionState state, TopicPartition... partitions) {
        return new TransactionRecord(
                "id", new TransactionMetadata(PRODUCER, null, 60_000, state, Set.of(partitions), 5, 6, false));
    }

    private String valueOf(TransactionRecord record) {
        return HexFormat.of().formatHex(Objects.requireNonNull(format.value(record)));
    }

    @Test
    void recordsAreWrittenAsKafkaDoes() {
        TransactionRecord ongoing = record(TransactionState.ONGOING, new TopicPartition("t", 3));
        assertThat(HexFormat.of().formatHex(format.key(ongoing))).isEqualTo("0000" + "00026964");
        assertThat(valueOf(ongoing))
                .isEqualTo("0000" + "0000000000000007" + "0002" + "0000ea60" + "01"
                        + ("00000001" + "000174" + "00000001" + "00000003")
                        + ("0000000000000006" + "0000000000000005"));
        assertThat(read(format.key(ongoing), format.value(ongoing))).isEqualTo(ongoing);
    }

    @Test
    void anIdWithoutATransactionHasNoPartitions() {
        TransactionRecord empty = record(TransactionState.EMPTY);
        assertThat(valueOf(empty)).contains("00" + "ffffffff");
        assertThat(read(format.key(empty), format.value(empty))).isEqualTo(empty);
        TransactionRecord complete = record(TransactionState.COMPLETE_ABORT);
        assertThat(valueOf(complete)).contains("05" + "00000000");
        assertThat(read(format.key(complete), format.value(complete))).isEqualTo(complete);
    }

    @Test
    void anIdThatIsRemovedHasNoValue() {
        TransactionRecord removed = new TransactionRecord("id", null);
        assertThat(format.value(removed)).isNull();
        assertThat(read(format.key(removed), null)).isEqualTo(removed);
    }

    @Test
    void theVersionOfLaterReleasesIsUnderstood() {
        TransactionLogValue value = value(1, List.of(new PartitionsSchema("t", List.of(3))));
        assertThat(read(format.key(new TransactionRecord("id", null)), Versioned.write(value, 1)))
                .isEqualTo(record(TransactionState.ONGOING, new TopicPartition("t", 3)));
    }

    private static TransactionLogValue value(int status, @Nullable List<PartitionsSchema> partitions) {
        return TransactionLogValue.builder()
                .producerId(7)
                .producerEpoch((short) 2)
                .transactionTimeoutMs(60_000)
                .transactionStatus((byte) status)
                .transactionPartitions(partitions)
                .transactionLastUpdateTimestampMs(6)
                .transactionStartTimestampMs(5)
                .build();
    }

    /** KIP-890. Kafka 3.9 passes over the fields that it does not know. */
    @Test
    void anEndThatRaisedTheEpochIsKnownAfterwards() {
        for (TransactionalProducer previous : List.of(
                new TransactionalProducer(7, (short) 1),
                new TransactionalProducer(6, TransactionMetadata.LAST_EPOCH))) {
            TransactionalProducer next = new TransactionalProducer(7, (short) (previous.id() == 7 ? 2 : 0));
            TransactionRecord ended = new TransactionRecord(
                    "id",
                    new TransactionMetadata(
                            next, previous, 60_000, TransactionState.COMPLETE_COMMIT, Set.of(), 5, 6, true));
            assertThat(valueOf(ended)).startsWith("0001");
            assertThat(read(format.key(ended), format.value(ended))).isEqualTo(ended);
        }
    }

    /** The last tagged field is Kafka's for the client's transaction version. */
    @Test
    void anOpenTransactionWithItsOwnEpochIsKnownAfterwards() {
        TransactionRecord open = new TransactionRecord(
                "id",
                new TransactionMetadata(
                        PRODUCER,
                        null,
                        60_000,
                        TransactionState.ONGOING,
                        Set.of(new TopicPartition("t", 3)),
                        5,
                        6,
                        true));
        String stored = "0001" + "0000000000000007" + "0002" + "0000ea60" + "01"
                + ("02" + "0274" + "02" + "00000003" + "00")
                + ("0000000000000006" + "0000000000000005")
                + ("01" + "02" + "02" + "0002");
        assertThat(valueOf(open)).isEqualTo(stored);
        assertThat(read(format.key(open), HexFormat.of().parseHex(stored))).isEqualTo(open);
    }

    @Test
    void otherRecordsArePassedOverOrRefused() {
        byte[] key = format.key(new TransactionRecord("id", null));
        assertThat(read(new byte[] {0, 1, 0, 1, 'g'}, null)).isNull();
        TransactionLogValue dead = value(6, null);
        assertThatThrownBy(() -> read(key, Versioned.write(dead, 0))).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> read(key, new byte[] {0, 0, 1})).isInstanceOf(IllegalArgumentException.class);
    }
}
