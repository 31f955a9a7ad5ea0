package io.moldau.cli.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.cli.FakeConsole;
import io.moldau.cli.kafka.KafkaDumpLog;
import io.moldau.protocol.record.Codecs;
import io.moldau.protocol.record.Compression;
import io.moldau.protocol.record.RecordBatch;
import io.moldau.protocol.record.RecordBatchBuilder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogCommandsTest {

    private static final String SEGMENT = "orders-0/00000000000000000000.log";

    @TempDir
    Path directory;

    private final FakeConsole console = new FakeConsole();

    @BeforeEach
    void writeOneBatch() throws IOException {
        RecordBatchBuilder builder = new RecordBatchBuilder(Compression.NONE, 1000, 1000);
        builder.tryAppend(1_000, bytes("key"), bytes("value"), List.of());
        Files.createDirectory(directory.resolve("orders-0"));
        try (Codecs codecs = new Codecs()) {
            ByteBuffer batch = builder.build(codecs, RecordBatch.NO_PRODUCER_ID, (short) -1, RecordBatch.NO_SEQUENCE);
            byte[] content = new byte[batch.remaining()];
            batch.get(content);
            Files.write(directory.resolve(SEGMENT), content);
        }
        Files.createFile(directory.resolve("orders-0/00000000000000000000.index"));
        Files.createFile(directory.resolve("orders-0/00000000000000000000.timeindex"));
    }

    private static ByteBuffer bytes(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    private void damage() throws IOException {
        byte[] content = Files.readAllBytes(directory.resolve(SEGMENT));
        content[content.length - 2] ^= 1;
        Files.write(directory.resolve(SEGMENT), content);
    }

    @Test
    void dumpPrintsBatchesAndRecords() {
        assertThat(console.run(LogDump::new, "-r", directory.resolve("orders-0").toString()))
                .isZero();
        assertThat(console.out().lines())
                .satisfiesExactly(
                        file -> assertThat(file).isEqualTo(SEGMENT),
                        batch -> assertThat(batch)
                                .startsWith("  batch base_offset=0 last_offset=0 count=1 position=0")
                                .endsWith("checksum=valid"),
                        record -> assertThat(record)
                                .startsWith("    record offset=0 timestamp=1970-01-01T00:00:01Z key=key value=value"));
    }

    @Test
    void dumpGoesOnAfterABatchWithADamagedCodec() throws IOException {
        byte[] sound = Files.readAllBytes(directory.resolve(SEGMENT));
        byte[] damaged = sound.clone();
        damaged[RecordBatch.ATTRIBUTES_AT + 1] |= 7;
        Files.write(directory.resolve(SEGMENT), damaged);
        Files.write(directory.resolve(SEGMENT), sound, StandardOpenOption.APPEND);

        assertThat(console.run(LogDump::new, "-r", directory.resolve(SEGMENT).toString()))
                .isZero();

        assertThat(console.out().lines().skip(1))
                .satisfiesExactly(
                        batch -> assertThat(batch).contains("compression=unknown", "checksum=wrong"),
                        batch -> assertThat(batch).contains("compression=none", "checksum=valid"),
                        record -> assertThat(record).contains("value=value"));
    }

    @Test
    void kafkasToolBeginsARecordWithoutMetadataAndKeyWithItsPayload() throws IOException {
        RecordBatchBuilder builder = new RecordBatchBuilder(Compression.NONE, 1000, 1000);
        builder.tryAppend(1_000, bytes("k"), bytes("1"), List.of());
        builder.tryAppend(1_000, null, bytes("2"), List.of());
        builder.tryAppend(1_000, null, null, List.of());
        try (Codecs codecs = new Codecs();
                var file = Files.newByteChannel(directory.resolve(SEGMENT), StandardOpenOption.WRITE)) {
            file.write(builder.build(codecs, RecordBatch.NO_PRODUCER_ID, (short) -1, RecordBatch.NO_SEQUENCE));
        }

        console.run(
                KafkaDumpLog::new,
                "--files=" + directory.resolve(SEGMENT),
                "--print-data-log",
                "--skip-record-metadata");

        assertThat(console.out().lines()).endsWith("| key: k payload: 1", " payload: 2", "");
    }

    @Test
    void kafkasToolReportsAnIndexThatDoesNotFitItsLog() throws IOException {
        Path index = directory.resolve("orders-0/00000000000000000000.index");
        byte[] entries = ByteBuffer.allocate(16)
                .putInt(4)
                .putInt(99)
                .putInt(3)
                .putInt(100)
                .array();
        Files.write(index, Arrays.copyOf(entries, 8));

        assertThat(console.run(KafkaDumpLog::new, "--files", index.toString(), "--index-sanity-check"))
                .isZero();
        assertThat(console.run(KafkaDumpLog::new, "--files", index.toString())).isOne();
        assertThat(console.out()).contains("offset: 4 position: 99");
        assertThat(console.err()).contains("no batch begins at position 99");

        Files.write(index, entries);
        assertThat(console.run(KafkaDumpLog::new, "--files", index.toString(), "--index-sanity-check"))
                .isOne();
        assertThat(console.out()).contains("failed sanity check");
    }

    @Test
    void verifyFindsNothingInSoundFiles() {
        assertThat(console.run(LogVerify::new, directory.toString())).isZero();
        assertThat(console.out()).isEmpty();
        assertThat(console.err()).contains("read 1 partition", "no damage");
    }

    @Test
    void verifySaysWhatIsDamagedAndWhatHappens() throws IOException {
        damage();
        assertThat(console.run(LogVerify::new, directory.resolve("orders-0").toString()))
                .isOne();
        assertThat(console.out()).contains(SEGMENT + ": the checksum does not match (offset 0)", "cuts the log here");
        assertThat(console.run(LogDump::new, directory.resolve(SEGMENT).toString()))
                .isZero();
        assertThat(console.out()).contains("checksum=wrong");
    }

    @Test
    void verifyPrintsThePathAsOneStringInJson() throws IOException {
        damage();
        assertThat(console.run(LogVerify::new, directory.toString(), "--format", "json"))
                .isOne();
        assertThat(console.out()).startsWith("{\"file\":\"" + directory.resolve(SEGMENT) + "\",\"position\":");
    }

    @Test
    void otherDirectoriesAreRefused() {
        assertThat(console.run(LogVerify::new, directory.resolve("missing").toString()))
                .isOne();
        assertThat(console.err()).contains("there is no directory");
        assertThat(console.run(LogDump::new, directory.toString())).isOne();
        assertThat(console.err()).contains("has no segments; name the directory of one partition");
    }
}
