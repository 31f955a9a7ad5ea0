package io.moldau.broker.log.recovery;

import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.disk.DiskFile;
import io.moldau.broker.log.segment.BatchChecksum;
import io.moldau.broker.log.segment.BatchCursor;
import io.moldau.broker.log.segment.CorruptSegmentException;
import io.moldau.protocol.record.LegacyMessage;
import io.moldau.protocol.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The part of a {@link CorruptTail} from its first intact batch on; more damage may follow. The methods block.
 *
 * @param position of that batch in the file
 * @param baseOffset of that batch
 */
public record IntactRest(String file, long position, long baseOffset) {
    private static final int BUFFER_BYTES = 64 << 10;

    /**
     * Tries each position, because the damage may be in a length. Returns null if no batch is intact.
     *
     * @param endOffset exclusive bound of the segment's offsets
     */
    public static @Nullable IntactRest find(Disk disk, CorruptTail tail, long endOffset) throws IOException {
        long end = (long) tail.position() + tail.bytes();
        var cursor = new BatchCursor(RecordBatch.HEADER_SIZE);
        var checksum = new BatchChecksum(BUFFER_BYTES);
        ByteBuffer window = ByteBuffer.allocate(BUFFER_BYTES + LegacyMessage.MIN_SIZE);
        try (DiskFile file = disk.open(tail.file(), Disk.Access.READ)) {
            for (long from = tail.position() + 1L; from < end; from += BUFFER_BYTES) {
                int last = file.read(window.clear(), from) - LegacyMessage.MIN_SIZE;
                for (int i = 0; i <= last; i++) {
                    long offset = window.getLong(i);
                    if (offset >= tail.endOffset()
                            && offset < endOffset
                            && offset - tail.endOffset() <= Integer.MAX_VALUE
                            && window.getInt(i + RecordBatch.LENGTH_AT) > 0) {
                        cursor.start(file, from + i, end);
                        if (isIntact(cursor, checksum)) {
                            return new IntactRest(
                                    tail.file(), from + i, cursor.batch().baseOffset());
                        }
                    }
                }
            }
        }
        return null;
    }

    private static boolean isIntact(BatchCursor cursor, BatchChecksum checksum) throws IOException {
        try {
            return cursor.next() && cursor.isCrcValid(checksum);
        } catch (CorruptSegmentException e) {
            return false;
        }
    }

    /** Writes these bytes to a new file, and forces it. A failure leaves no file, which might fill the disk. */
    public void copyTo(Disk disk, String path) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
        try (DiskFile from = disk.open(file, Disk.Access.READ);
                DiskFile to = disk.open(path, Disk.Access.WRITE)) {
            for (long at = 0; from.read(buffer.clear(), position + at) > 0; at += BUFFER_BYTES) {
                to.write(buffer.flip(), at);
            }
            to.force();
        } catch (IOException e) {
            disk.delete(path);
            throw e;
        }
    }
}
