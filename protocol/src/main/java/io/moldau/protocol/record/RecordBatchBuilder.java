package io.moldau.protocol.record;

import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Collects a producer's records in one batch. Records are encoded when they are appended and compressed together at the
 * end, so an append is cheap for the calling thread.
 *
 * <p>Accepts records up to a limit of uncompressed bytes, header included, but always accepts the first record, so that
 * the limit restricts batching and not the size of a record. Not safe for use by several threads.
 */
public final class RecordBatchBuilder {
    /** The largest array that all JVMs support. */
    private static final int MAX_ARRAY_BYTES = Integer.MAX_VALUE - 8;

    private static final byte RECORD_ATTRIBUTES = 0;
    private static final GrowingBytes EMPTY = new GrowingBytes(0, 0, BatchDefect.TOO_LARGE);

    private final Compression compression;
    private final int limitBytes;
    private GrowingBytes bytes;
    private int uncompressedBytes;
    private int count;
    private long baseTimestamp = RecordBatch.NO_TIMESTAMP;
    private long maxTimestamp = RecordBatch.NO_TIMESTAMP;

    /**
     * @param initialBytes bytes to allocate at first
     * @param limitBytes limit of uncompressed bytes, above which further records are refused
     */
    public RecordBatchBuilder(Compression compression, int initialBytes, int limitBytes) {
        this(
                compression,
                new byte[Math.min(MAX_ARRAY_BYTES, Math.max(RecordBatch.HEADER_SIZE, initialBytes))],
                limitBytes);
    }

    /** A builder that owns and overwrites {@code array}, which has room for the header at least. */
    public RecordBatchBuilder(Compression compression, byte[] array, int limitBytes) {
        this.compression = compression;
        this.limitBytes = limitBytes;
        this.bytes = new GrowingBytes(array, MAX_ARRAY_BYTES, BatchDefect.TOO_LARGE);
        bytes.setSize(RecordBatch.HEADER_SIZE);
    }

    /**
     * Upper bound of the uncompressed size of a batch with one record. May exceed the largest possible batch. A null
     * key or value counts as 0 bytes.
     */
    public static long estimateBatchBytes(int keyBytes, int valueBytes, List<RecordHeader> headers) {
        long body = bodySizeWithoutDeltas(keyBytes, valueBytes, headers)
                + GrowingBytes.sizeOfVarlong(Long.MIN_VALUE)
                + GrowingBytes.sizeOfVarint(Integer.MIN_VALUE);
        return RecordBatch.HEADER_SIZE + GrowingBytes.sizeOfVarint(Integer.MIN_VALUE) + body;
    }

    /**
     * Adds a record unless the batch is full. Copies the remaining bytes of key, value and header values without
     * changing their positions.
     *
     * @return whether the record was added
     */
    public boolean tryAppend(
            long timestamp, @Nullable ByteBuffer key, @Nullable ByteBuffer value, List<RecordHeader> headers) {
        long timestampDelta = count == 0 ? 0 : timestamp - baseTimestamp;
        long body = bodySizeWithoutDeltas(length(key), length(value), headers)
                + GrowingBytes.sizeOfVarlong(timestampDelta)
                + GrowingBytes.sizeOfVarint(count);
        long end = bytes.size() + body + GrowingBytes.sizeOfVarint((int) Math.min(body, Integer.MAX_VALUE));
        if (end > (count == 0 ? MAX_ARRAY_BYTES : limitBytes)) {
            return false;
        }
        bytes.ensureRoom((int) end - bytes.size());
        bytes.writeVarint((int) body);
        bytes.write(RECORD_ATTRIBUTES);
        bytes.writeVarlong(timestampDelta);
        bytes.writeVarint(count);
        writeNullable(key);
        writeNullable(value);
        bytes.writeVarint(headers.size());
        for (int i = 0; i < headers.size(); i++) {
            RecordHeader header = headers.get(i);
            byte[] name = Utf8.encode(header.key());
            bytes.writeVarint(name.length);
            bytes.write(name, 0, name.length);
            writeNullable(header.value());
        }
        baseTimestamp = count == 0 ? timestamp : baseTimestamp;
        maxTimestamp = Math.max(maxTimestamp, timestamp);
        count++;
        return true;
    }

    public int recordCount() {
        return count;
    }

    /** Whether {@link #build} compresses, which changes the size. */
    public boolean compresses() {
        return compression.type() != CompressionType.NONE;
    }

    /** The current size before compression, header included. */
    public int uncompressedBytes() {
        return Math.max(uncompressedBytes, bytes.size());
    }

    /** Whether not even an empty record would fit. */
    public boolean isFull() {
        return count > 0 && bytes.size() + BatchValidator.MIN_RECORD_BYTES > limitBytes;
    }

    /**
     * Closes the batch: compresses, fills the header, computes the checksum. The base offset is 0 and the leader epoch
     * is not set, as brokers require. May be called once; the builder accepts no records afterwards.
     *
     * @param producerId {@link RecordBatch#NO_PRODUCER_ID} without idempotence, then also without epoch and sequence;
     *     {@link RecordBatch#setProducerState} changes them later
     * @return the batch, from position to limit of a heap buffer that the caller owns
     */
    public ByteBuffer build(Codecs codecs, long producerId, short producerEpoch, int baseSequence) {
        if (count == 0) {
            throw new IllegalStateException("a batch needs a record");
        }
        ByteBuffer buffer = encodeRecords(codecs);
        writeHeader(buffer, compression.type(), count, baseTimestamp, maxTimestamp);
        new RecordBatch().wrap(buffer, 0).setProducerState(producerId, producerEpoch, baseSequence);
        return buffer;
    }

    /** Fills the header of the batch that is alone in a buffer, except for the producer's state and the checksum. */
    static void writeHeader(
            ByteBuffer buffer, CompressionType codec, int count, long baseTimestamp, long maxTimestamp) {
        buffer.putLong(RecordBatch.BASE_OFFSET_AT, 0);
        buffer.putInt(RecordBatch.LENGTH_AT, buffer.limit() - RecordBatch.LENGTH_OVERHEAD);
        buffer.putInt(RecordBatch.PARTITION_LEADER_EPOCH_AT, RecordBatch.NO_PARTITION_LEADER_EPOCH);
        buffer.put(RecordBatch.MAGIC_AT, RecordBatch.MAGIC_V2);
        buffer.putShort(RecordBatch.ATTRIBUTES_AT, (short) codec.id());
        buffer.putInt(RecordBatch.LAST_OFFSET_DELTA_AT, count - 1);
        buffer.putLong(RecordBatch.BASE_TIMESTAMP_AT, baseTimestamp);
        buffer.putLong(RecordBatch.MAX_TIMESTAMP_AT, maxTimestamp);
        buffer.putInt(RecordBatch.RECORD_COUNT_AT, count);
    }

    private ByteBuffer encodeRecords(Codecs codecs) {
        uncompressedBytes = bytes.size();
        if (!compresses()) {
            return bytes.toBuffer();
        }
        byte[] compressed = codecs.compress(
                compression,
                bytes.array(),
                RecordBatch.HEADER_SIZE,
                bytes.size() - RecordBatch.HEADER_SIZE,
                RecordBatch.HEADER_SIZE);
        // Frees the uncompressed records, so that a batch in flight does not use memory twice.
        bytes = EMPTY;
        return ByteBuffer.wrap(compressed);
    }

    private void writeNullable(@Nullable ByteBuffer value) {
        if (value == null) {
            bytes.writeVarint(-1);
        } else {
            bytes.writeVarint(value.remaining());
            bytes.write(value);
        }
    }

    private static long bodySizeWithoutDeltas(int keyBytes, int valueBytes, List<RecordHeader> headers) {
        long size = 1 + fieldSize(keyBytes) + fieldSize(valueBytes) + GrowingBytes.sizeOfVarint(headers.size());
        for (int i = 0; i < headers.size(); i++) {
            RecordHeader header = headers.get(i);
            int name = Utf8.encodedLength(header.key());
            size += fieldSize(name) + fieldSize(length(header.value()));
        }
        return size;
    }

    private static long fieldSize(int length) {
        return (long) GrowingBytes.sizeOfVarint(length) + length;
    }

    /** Null takes as much room as an empty field. */
    private static int length(@Nullable ByteBuffer field) {
        return field == null ? 0 : field.remaining();
    }
}
