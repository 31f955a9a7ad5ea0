package io.moldau.broker.coordinator;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.moldau.protocol.api.EqualHashes;
import io.moldau.sim.disk.SimDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class CheckpointFileTest {

    private static final String DIRECTORY = "topic-0";
    private static final String PATH = DIRECTORY + "/" + CheckpointFile.nameOf(7_000);

    /** Several buffers full, so that some records cross the end of a buffer. */
    private static final int RECORDS = 2_000;

    private static final String VERSION_3 =
            "4d434b5000030000000000001b580000000300000000000003e80000000100000003000000056b65"
                    + "7976616c756500000001000000000000000700000004000000016f70656e315c76fa05";

    private final SimDisk disk = new SimDisk("memory");
    /** The largest record is the last one, because the buffer stays as large as it needs. */
    private final Map<RecordKey, byte[]> records = new LinkedHashMap<>();

    private CheckpointHeader header = new CheckpointHeader(0, 0, 0, 0);

    @BeforeEach
    void write() throws IOException {
        SplittableRandom chance = new SplittableRandom(1);
        for (int i = 0; i < RECORDS; i++) {
            put("key-" + i, chance, chance.nextInt(300));
        }
        put("larger than the buffer", chance, 200_000);
        put("nothing", chance, 0);
        header = new CheckpointHeader(7_000, 3, 1_000, records.size());
        disk.createDirectory(DIRECTORY);
        LatestRecords open = new LatestRecords();
        open.acceptPending(7, key("open"), key("1"));
        open.acceptPending(8, key("open"), key("2"));
        CheckpointFile.write(disk, DIRECTORY, header, records, open.pending());
    }

    private static ByteBuffer key(String text) {
        return ByteBuffer.wrap(text.getBytes(UTF_8));
    }

    private void put(String key, SplittableRandom chance, int valueBytes) {
        byte[] value = new byte[valueBytes];
        chance.nextBytes(value);
        records.put(RecordKey.of(ByteBuffer.wrap(key.getBytes(UTF_8))), value);
    }

    @Test
    void allRecordsAreReadAsWritten() throws IOException {
        assertThat(CheckpointFile.header(disk, PATH)).isEqualTo(header);
        LatestRecords read = new LatestRecords();

        assertThat(CheckpointFile.read(disk, DIRECTORY, header, read)).isTrue();

        assertThat(read.values().keySet()).isEqualTo(records.keySet());
        records.forEach((key, value) -> assertThat(read.values().get(key)).isEqualTo(value));
        assertThat(read.pending())
                .extracting(PendingRecords.Pending::producerId, each -> ByteBuffer.wrap(each.value()))
                .containsExactly(tuple(7L, key("1")), tuple(8L, key("2")));
    }

    /** Written by 98dde87f, with the record of an open transaction. */
    @Test
    void aStoredCheckpointOfVersion3IsRead() throws IOException {
        disk.put(PATH, HexFormat.of().parseHex(VERSION_3));
        CheckpointHeader stored = new CheckpointHeader(7_000, 3, 1_000, 1);
        LatestRecords read = new LatestRecords();
        assertThat(CheckpointFile.header(disk, PATH)).isEqualTo(stored);
        assertThat(CheckpointFile.read(disk, DIRECTORY, stored, read)).isTrue();
        assertThat(read.values()).containsOnlyKeys(RecordKey.of(key("key")));
        assertThat(read.values().values()).containsExactly("value".getBytes(UTF_8));
        assertThat(read.pending())
                .extracting(
                        PendingRecords.Pending::producerId,
                        PendingRecords.Pending::key,
                        each -> ByteBuffer.wrap(each.value()))
                .containsExactly(tuple(7L, RecordKey.of(key("open")), key("1")));
    }

    @Test
    void anEarlierVersionIsToldFromDamage() throws IOException {
        byte[] file = disk.bytes(PATH).clone();
        assertThat(CheckpointFile.hasEarlierVersion(disk, PATH)).isFalse();
        file[5] = 2;
        disk.put(PATH, file);
        assertThat(CheckpointFile.hasEarlierVersion(disk, PATH)).isTrue();
        file[0] = 0;
        disk.put(PATH, file);
        assertThat(CheckpointFile.hasEarlierVersion(disk, PATH)).isFalse();
    }

    @Test
    void aTruncatedFileIsInvalid() throws IOException {
        byte[] whole = disk.bytes(PATH);
        for (int bytes = 0; bytes < whole.length; bytes += bytes < 1_000 ? 1 : 997) {
            disk.put(PATH, Arrays.copyOf(whole, bytes));
            assertThat(isWhole()).as("the first %d bytes", bytes).isFalse();
        }
    }

    @Test
    void aDamagedFileIsInvalid() throws IOException {
        byte[] whole = disk.bytes(PATH);
        for (int at = 0; at < whole.length; at += at < 1_000 ? 1 : 997) {
            byte[] damaged = whole.clone();
            damaged[at] ^= (byte) 0x81;
            disk.put(PATH, damaged);
            assertThat(isWhole()).as("byte %d is wrong", at).isFalse();
        }
    }

    @Test
    void aFileWithAnotherHeaderIsInvalid() throws IOException {
        CheckpointHeader other = new CheckpointHeader(7_000, 4, 1_000, records.size());
        assertThat(CheckpointFile.read(disk, DIRECTORY, other, new LatestRecords()))
                .isFalse();
    }

    /** Clients choose the names of groups, which are part of the keys. */
    @Test
    @Timeout(300)
    void keysWithEqualHashesAreAsFastAsOthers() {
        LatestRecords latest = new LatestRecords();
        List<String> names = EqualHashes.names(1 << 16);

        names.forEach(name -> latest.accept(ByteBuffer.wrap(name.getBytes(UTF_8)), ByteBuffer.allocate(1)));

        assertThat(latest.values()).hasSize(names.size());
    }

    private boolean isWhole() throws IOException {
        disk.syncDirectory(DIRECTORY); // or the disk keeps every replaced file, for a crash
        return CheckpointFile.read(disk, DIRECTORY, header, new LatestRecords());
    }
}
