package io.moldau.broker.coordinator;

import io.moldau.broker.log.checkpoint.WholeFile;
import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.disk.Disk.Access;
import io.moldau.broker.log.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A checkpoint on disk, beside the segments that it covers: {@code 00000000000000012345.coordinator-checkpoint}.
 * Big-endian: magic int32, version int16, {@link CheckpointHeader} (endOffset int64, leaderEpoch int32, takenAtMs
 * int64, records int32); for each record the lengths of key and value (int32 each), the key and the value; the number
 * of records of open transactions (int32), each after its producer id (int64); and at the end a CRC-32C of everything
 * before. Kafka ignores the file. Stateless; every method blocks.
 */
public final class CheckpointFile {

    public static final String SUFFIX = ".coordinator-checkpoint";

    static final int MAGIC = 0x4d434b50;

    /** Checkpoints of earlier versions contain aborted records. */
    static final short VERSION = 3;

    private static final int HEADER_BYTES = 4 + 2 + 8 + 4 + 8 + 4;
    private static final int CRC_BYTES = 4;

    private CheckpointFile() {}

    static String nameOf(long endOffset) {
        return "%020d%s".formatted(endOffset, SUFFIX);
    }

    /**
     * Writes a checkpoint. When this method returns, the file is complete and durable; when it throws, no such file
     * exists.
     *
     * @param pending the records of open transactions, in log order
     */
    static void write(
            Disk disk,
            String directory,
            CheckpointHeader header,
            Map<RecordKey, byte[]> records,
            List<PendingRecords.Pending<RecordKey, byte[]>> pending)
            throws IOException {
        String path = directory + "/" + nameOf(header.endOffset());
        disk.delete(path + WholeFile.TEMPORARY);
        try (DiskFile file = disk.open(path + WholeFile.TEMPORARY, Access.WRITE)) {
            ChecksummedWriter out = new ChecksummedWriter(file);
            out.writeInt(MAGIC);
            out.writeShort(VERSION);
            out.writeLong(header.endOffset());
            out.writeInt(header.leaderEpoch());
            out.writeLong(header.takenAtMs());
            out.writeInt(header.records());
            for (Map.Entry<RecordKey, byte[]> each : records.entrySet()) {
                writeRecord(out, each.getKey().bytes(), each.getValue());
            }
            out.writeInt(pending.size());
            for (PendingRecords.Pending<RecordKey, byte[]> each : pending) {
                out.writeLong(each.producerId());
                writeRecord(out, each.key().bytes(), each.value());
            }
            out.finish();
            file.force();
        } catch (IOException e) {
            disk.delete(path + WholeFile.TEMPORARY);
            throw e;
        }
        disk.rename(path + WholeFile.TEMPORARY, path);
        disk.syncDirectory(directory);
    }

    private static void writeRecord(ChecksummedWriter out, byte[] key, byte[] value) throws IOException {
        out.writeInt(key.length);
        out.writeInt(value.length);
        out.writeBytes(key);
        out.writeBytes(value);
    }

    /**
     * The header of a file, or null if the file is not a checkpoint of this version. Does not check the rest of the
     * file.
     */
    static @Nullable CheckpointHeader header(Disk disk, String path) throws IOException {
        try (DiskFile file = disk.open(path, Access.READ)) {
            ByteBuffer start = ByteBuffer.allocate(HEADER_BYTES);
            return file.read(start, 0) == HEADER_BYTES ? header(start.flip()) : null;
        }
    }

    /** Whether an earlier release has written the file, in a version that cannot be used. */
    static boolean hasEarlierVersion(Disk disk, String path) throws IOException {
        try (DiskFile file = disk.open(path, Access.READ)) {
            ByteBuffer start = ByteBuffer.allocate(HEADER_BYTES);
            if (file.read(start, 0) < HEADER_BYTES || start.getInt(0) != MAGIC) {
                return false;
            }
            short version = start.getShort(Integer.BYTES);
            return version > 0 && version < VERSION;
        }
    }

    private static @Nullable CheckpointHeader header(ByteBuffer start) {
        if (start.getInt() != MAGIC || start.getShort() != VERSION) {
            return null;
        }
        CheckpointHeader header =
                new CheckpointHeader(start.getLong(), start.getInt(), start.getLong(), start.getInt());
        return header.endOffset() < 0 || header.records() < 0 ? null : header;
    }

    /**
     * Reads a checkpoint's records.
     *
     * @param sink receives the records before the checksum is verified, so the caller drops the sink if the result is
     *     false
     * @return whether the file is intact and has the expected header
     */
    static boolean read(Disk disk, String directory, CheckpointHeader expected, RecordSink sink) throws IOException {
        try (DiskFile file = disk.open(directory + "/" + nameOf(expected.endOffset()), Access.READ)) {
            long size = file.size();
            if (size < HEADER_BYTES + CRC_BYTES) {
                return false;
            }
            ChecksummedReader in = new ChecksummedReader(file, size - CRC_BYTES);
            ByteBuffer start = in.next(HEADER_BYTES);
            if (start == null || !expected.equals(header(start))) {
                return false;
            }
            for (int i = 0; i < expected.records(); i++) {
                if (!readRecord(in, sink::accept)) {
                    return false;
                }
            }
            return readPending(in, sink) && in.isWhole();
        }
    }

    private static boolean readPending(ChecksummedReader in, RecordSink sink) throws IOException {
        ByteBuffer count = in.next(Integer.BYTES);
        int left = count == null ? -1 : count.getInt();
        for (; left > 0; left--) {
            ByteBuffer producer = in.next(Long.BYTES);
            if (producer == null) {
                return false;
            }
            long producerId = producer.getLong();
            if (!readRecord(in, (key, value) -> sink.acceptPending(producerId, key, value))) {
                return false;
            }
        }
        return left == 0;
    }

    /** Reads key and value at once, because the next read overwrites the buffer. */
    private static boolean readRecord(ChecksummedReader in, BiConsumer<ByteBuffer, ByteBuffer> sink)
            throws IOException {
        ByteBuffer lengths = in.next(2 * Integer.BYTES);
        int keyBytes = lengths == null ? -1 : lengths.getInt();
        int valueBytes = lengths == null ? -1 : lengths.getInt();
        ByteBuffer record = keyBytes < 0 || valueBytes < 0 ? null : in.next(keyBytes + valueBytes);
        if (record == null) {
            return false;
        }
        sink.accept(record.slice(0, keyBytes), record.slice(keyBytes, valueBytes));
        return true;
    }
}
