package io.moldau.protocol.record;

import java.nio.ByteBuffer;

/**
 * Reads the records of batches for clients, and decompresses them if necessary. Reuses the contexts of its codecs; the
 * creator closes it. Confined to one thread at a time; its iterators may be used after it is closed.
 */
public final class RecordReader implements AutoCloseable {
    private final Codecs codecs = new Codecs();
    private final int maxDecompressedBytes;

    /** @param maxDecompressedBytes limit on the decompressed records of one batch; a larger batch is refused */
    public RecordReader(int maxDecompressedBytes) {
        this.maxDecompressedBytes = maxDecompressedBytes;
    }

    /**
     * The records of a batch, which must lie within its buffer's limit. The caller verifies the checksum.
     *
     * @throws InvalidBatchException if the records cannot be decompressed, or the header's record count cannot be right
     */
    public RecordIterator read(RecordBatch batch) {
        if (batch.isLegacy()) {
            ByteBuffer records = MessageSets.records(batch, codecs, maxDecompressedBytes);
            return new RecordIterator(batch, records, 0, records.limit());
        }
        int at = batch.position() + RecordBatch.HEADER_SIZE;
        int size = batch.sizeInBytes() - RecordBatch.HEADER_SIZE;
        CompressionType type = batch.compression();
        if (type == CompressionType.NONE) {
            return new RecordIterator(batch, batch.buffer(), at, at + size);
        }
        ByteBuffer records = codecs.decompress(type, batch.buffer(), at, size, maxDecompressedBytes);
        return new RecordIterator(batch, records, 0, records.limit());
    }

    @Override
    public void close() {
        codecs.close();
    }
}
