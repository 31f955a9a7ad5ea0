package io.moldau.broker.log.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.log.disk.DiskFile;
import io.moldau.protocol.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class BatchCursorTest {

    private static final int FILE_BYTES = 64 << 10;

    /** A file in memory that counts the bytes read. */
    private static final class CountingFile implements DiskFile {
        private final ByteBuffer content;
        private long readBytes;

        CountingFile(ByteBuffer content) {
            this.content = content;
        }

        @Override
        public int read(ByteBuffer into, long position) {
            int count = Math.min(into.remaining(), content.capacity() - (int) position);
            into.put(content.slice((int) position, count));
            readBytes += count;
            return count;
        }

        @Override
        public long size() {
            return content.capacity();
        }

        @Override
        public void write(ByteBuffer from, long position) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void force() {}

        @Override
        public void truncate(long sizeBytes) {
            throw new UnsupportedOperationException();
        }

        @Override
        public @Nullable FileChannel channel() {
            return null;
        }

        @Override
        public void close() {}
    }

    /**
     * Half of all positions hold what could be the offset of a next batch: the start of a broker must not depend on it.
     */
    @Test
    void aTornBatchIsReadOnceHoweverManyOfItsBytesLookLikeOffsets() throws IOException {
        ByteBuffer content = ByteBuffer.allocate(FILE_BYTES);
        while (content.hasRemaining()) {
            content.putLong(1 << 8);
        }
        content.putLong(0, 0)
                .putInt(RecordBatch.LENGTH_AT, 2 * FILE_BYTES)
                .put(RecordBatch.MAGIC_AT, RecordBatch.MAGIC_V2);
        CountingFile file = new CountingFile(content);
        BatchCursor cursor = new BatchCursor(1 << 10);
        cursor.start(file, 0, FILE_BYTES);

        assertThat(cursor.next()).isFalse();
        assertThat(cursor.isRestTorn(new BatchChecksum(1 << 10))).isTrue();
        assertThat(file.readBytes).isLessThan(3 * FILE_BYTES);
    }
}
