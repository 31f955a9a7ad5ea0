package io.moldau.broker.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.moldau.broker.coordinator.Versioned;
import io.moldau.broker.coordinator.group.record.CommittedOffset;
import io.moldau.broker.coordinator.group.record.ConsumerGroupRecord.Epoch;
import io.moldau.broker.coordinator.group.record.GroupRecord;
import io.moldau.broker.coordinator.group.record.GroupRecord.GroupStored;
import io.moldau.broker.coordinator.group.record.GroupRecord.OffsetCommitted;
import io.moldau.broker.coordinator.group.record.GroupRecordFormat;
import io.moldau.broker.coordinator.group.record.ShareGroupRecord.Epochs;
import io.moldau.broker.coordinator.group.record.StoredGroup;
import io.moldau.broker.maintenance.downgrade.Downgrade;
import io.moldau.broker.maintenance.downgrade.KafkaRelease;
import io.moldau.broker.maintenance.downgrade.LogSurvey;
import io.moldau.broker.maintenance.downgrade.NewerRecord;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.ConsumerGroupMetadataValue;
import io.moldau.protocol.message.TransactionLogKey;
import io.moldau.protocol.message.TransactionLogValue;
import io.moldau.protocol.record.BatchFilter;
import io.moldau.protocol.record.Codecs;
import io.moldau.protocol.record.Compression;
import io.moldau.protocol.record.CompressionType;
import io.moldau.protocol.record.LogRecord;
import io.moldau.protocol.record.RecordBatch;
import io.moldau.protocol.record.RecordBatchBuilder;
import io.moldau.protocol.record.RecordReader;
import io.moldau.sim.disk.SimDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** What a broker finds in a coordinator's log after a downgrade, whole or interrupted. */
class DowngradeTest {
    private static final TopicPartition OFFSETS = new TopicPartition("__consumer_offsets", 0);
    private static final String FIRST = "__consumer_offsets-0/00000000000000000000.log";
    private static final String CHECKPOINT = "__consumer_offsets-0/00000000000000000002.coordinator-checkpoint";
    private static final GroupRecordFormat FORMAT = new GroupRecordFormat();
    private static final GroupRecord EPOCH = new Epoch("trial", new ConsumerGroupMetadataValue(1, 0));
    private static final GroupRecord DELETED = new Epoch("trial", null);

    private SimDisk disk = new SimDisk("memory");

    @Test
    void aCrashAtAnyPointKeepsTheStateAndASecondRunDoesTheRest() throws IOException {
        int calls = 0;
        for (boolean interrupted = true; interrupted; calls++) {
            for (boolean losesPower : List.of(false, true)) {
                disk = new SimDisk("memory");
                fill();
                List<String> before = committed();
                LogSurvey whole = survey("2.8");
                disk.failAfter(calls);
                interrupted = catchThrowable(() -> Downgrade.run(whole)) != null;
                assertThat(interrupted).isEqualTo(disk.isGone());
                disk.heal();
                if (losesPower) {
                    disk.crash(new SplittableRandom(calls));
                } else {
                    disk.processDied();
                }

                LogSurvey rest = survey("2.8");
                assertThat(rest.groupsInUse()).isEmpty();
                assertThat(interrupted || rest.isLoadable()).isTrue();
                if (disk.exists(CHECKPOINT)) {
                    assertThat(rest.counts()).isEqualTo(whole.counts());
                }
                SimDisk.Copy crashed = disk.copy("");
                assertThat(committed()).as("after %d calls", calls).isEqualTo(before);
                disk.restore(crashed);
                Downgrade.run(rest);
                assertThat(survey("2.8").counts()).isEmpty();
                assertThat(committed()).isEqualTo(before);
            }
        }
        assertThat(calls).isGreaterThan(30);
    }

    @ParameterizedTest
    @CsvSource({"2.8.2,0,0", "3.3.2,0,0", "3.4,0,0", "3.4.1,5,1", "3.5,5,1", "3.9.2,5,1", "4,0,1"})
    void onlyWhatStopsThatKafkaGoes(String kafka, long consumer, long share) throws IOException {
        fill();

        Downgrade.run(survey(kafka));

        LogSurvey after = survey(kafka);
        assertThat(after.isLoadable()).isTrue();
        assertThat(after.counts().getOrDefault(NewerRecord.CONSUMER_PROTOCOL, 0L))
                .isEqualTo(consumer);
        assertThat(after.counts().getOrDefault(NewerRecord.SHARE_GROUP, 0L)).isEqualTo(share);
    }

    @Test
    void aGroupWithoutItsTombstonesIsInUse() throws IOException {
        write(OFFSETS, batch(EPOCH, DELETED), batch(EPOCH));

        assertThat(survey("2.8").groupsInUse()).containsExactly("trial");
        assertThat(survey("3.9").groupsInUse()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"NONE", "GZIP"})
    void aTransactionKeepsItsStateInVersion0(CompressionType codec) throws IOException {
        var partition = new TopicPartition("__transaction_state", 0);
        ByteBuffer key = ByteBuffer.wrap(Versioned.write(new TransactionLogKey("till"), 0));
        var value = TransactionLogValue.builder()
                .producerId(7)
                .producerEpoch((short) 3)
                .transactionStatus((byte) 2);
        ByteBuffer plain = ByteBuffer.wrap(Versioned.write(value.build(), 0));
        byte[] tagged =
                Versioned.write(value.clientTransactionVersion((short) 2).build(), 1);
        var builder = new RecordBatchBuilder(Compression.of(codec), 1024, 1024);
        builder.tryAppend(1, key, ByteBuffer.wrap(tagged), List.of());
        builder.tryAppend(2, key, null, List.of());
        write(partition, built(builder));

        Downgrade.run(survey("2.8"));

        LogFixture fixture = start();
        assertThat(records(fixture, fixture.log(partition)))
                .containsExactly(new LogRecord(0, 1, key, plain, List.of()), new LogRecord(1, 2, key, null, List.of()));
    }

    @Test
    void aDiscardedGroupKeepsItsOffsetsForTheWholeRetention() throws IOException {
        write(OFFSETS, batch(new GroupStored("trial", StoredGroup.openPlaceholder(5)), EPOCH));

        Downgrade.run(survey("2.8"));

        LogFixture fixture = start();
        assertThat(records(fixture, fixture.log(OFFSETS)))
                .map(record -> FORMAT.read(Objects.requireNonNull(record.key()), record.value()))
                .containsExactly(new GroupStored("trial", StoredGroup.placeholder(5)));
    }

    @Test
    void aLogOfFormat1KeepsItsEnd() throws IOException {
        write(OFFSETS);
        try (var filter = new BatchFilter(1024)) {
            for (filter.open(batch(commit(1), EPOCH, DELETED)); filter.next(); ) {
                filter.keep();
            }
            ByteBuffer messages = filter.writeMessages((byte) 1);
            byte[] bytes = new byte[messages.remaining()];
            messages.get(bytes);
            disk.put(FIRST, bytes);
        }
        List<String> before = committed();

        Downgrade.run(survey("2.8"));

        assertThat(survey("2.8").counts()).isEmpty();
        assertThat(committed()).isEqualTo(before).contains("end 3");
    }

    @Test
    void damageGetsNoNewChecksumAndIsNotCutOff() throws IOException {
        write(OFFSETS, batch(EPOCH, DELETED), batch(commit(1)));
        byte[] bytes = disk.bytes(FIRST).clone();
        byte[] torn = Arrays.copyOf(bytes, bytes.length - 1);
        disk.put(FIRST, torn);
        LogSurvey survey = survey("2.8");
        assertThatIOException().isThrownBy(() -> Downgrade.run(survey)).withMessageContaining("ends within a batch");
        assertThat(disk.bytes(FIRST)).isEqualTo(torn);

        bytes[bytes.length - 2] ^= 1;
        disk.put(FIRST, bytes);
        assertThatIOException().isThrownBy(() -> survey("2.8")).withMessageContaining("wrong checksum");
    }

    private void fill() {
        write(
                OFFSETS,
                batch(EPOCH),
                batch(commit(1), EPOCH),
                batch(commit(2)),
                batch(EPOCH, commit(3), EPOCH),
                batch(commit(4)),
                batch(DELETED, new Epochs("queue", null)));
        disk.put(CHECKPOINT, new byte[1]);
    }

    private void write(TopicPartition partition, RecordBatch... batches) {
        LogFixture fixture = start();
        Log log = fixture.log(partition);
        for (int epoch = 0; epoch < batches.length; epoch++) {
            fixture.append(log, batches[epoch], epoch);
        }
        fixture.close();
    }

    private LogFixture start() {
        LogFixture fixture = new LogFixture(disk)
                .with("cleanup.policy", "compact")
                .with("segment.bytes", 350)
                .with("index.interval.bytes", 1);
        fixture.open();
        return fixture;
    }

    private LogSurvey survey(String kafka) throws IOException {
        return LogSurvey.take(disk, KafkaRelease.parse(kafka)).get(0);
    }

    /** The bounds, the epochs and the committed offsets that a start finds. */
    private List<String> committed() {
        LogFixture fixture = start();
        Log log = fixture.log(OFFSETS);
        List<String> found = new ArrayList<>(List.of("start " + log.logStartOffset(), "end " + log.endOffset()));
        found.add(fixture.onLoop(() -> log.epochs().entries().toString()));
        for (LogRecord record : records(fixture, log)) {
            if (FORMAT.read(Objects.requireNonNull(record.key()), record.value()) instanceof OffsetCommitted commit) {
                found.add(commit + " before " + fixture.readAll(log, record.offset()));
            }
        }
        fixture.close();
        return found;
    }

    private static List<LogRecord> records(LogFixture fixture, Log log) {
        List<LogRecord> records = new ArrayList<>();
        try (var reader = new RecordReader(1024)) {
            KeyedBatches.batches(fixture, log)
                    .forEach(batch -> reader.read(batch).forEachRemaining(records::add));
        }
        return records;
    }

    private static GroupRecord commit(long offset) {
        return new OffsetCommitted("billing", "t", 0, new CommittedOffset(offset, 0, "", 1, CommittedOffset.NO_EXPIRY));
    }

    private static RecordBatch batch(GroupRecord... records) {
        var builder = new RecordBatchBuilder(Compression.NONE, 1024, 1024);
        for (GroupRecord record : records) {
            byte[] value = FORMAT.value(record);
            builder.tryAppend(
                    1, ByteBuffer.wrap(FORMAT.key(record)), value == null ? null : ByteBuffer.wrap(value), List.of());
        }
        return built(builder);
    }

    private static RecordBatch built(RecordBatchBuilder builder) {
        try (var codecs = new Codecs()) {
            return new RecordBatch().wrap(builder.build(codecs, -1, (short) -1, -1), 0);
        }
    }
}
