package io.moldau.protocol.record;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;

/**
 * A flyweight over one record batch of format v2 in a buffer: it has no state of its own, can be {@link #wrap moved} to
 * the next batch, and allocates nothing.
 *
 * <p>The flyweight does not own the buffer, and must not be used after the owner has released it. Heap, direct and
 * sliced buffers work alike as long as they are big-endian; a read-only heap buffer works too but makes {@link CRC32C}
 * copy. Positions are absolute within the buffer. Accessors trust the header; bytes from a peer go through {@link
 * BatchValidator} or {@link RecordBatches} first. Confined to one thread at a time.
 *
 * <p>{@code baseOffset} and {@code partitionLeaderEpoch} are before the checksummed range, so a broker sets them in
 * place without reading the records. Setting any later field recomputes the checksum.
 */
public final class RecordBatch {
    /** The magic byte of format v2 (KIP-98), the only one supported. */
    public static final byte MAGIC_V2 = 2;

    public static final int BASE_OFFSET_AT = 0;
    public static final int LENGTH_AT = 8;
    public static final int PARTITION_LEADER_EPOCH_AT = 12;
    public static final int MAGIC_AT = 16;
    public static final int CRC_AT = 17;
    public static final int ATTRIBUTES_AT = 21;
    public static final int LAST_OFFSET_DELTA_AT = 23;
    public static final int BASE_TIMESTAMP_AT = 27;
    public static final int MAX_TIMESTAMP_AT = 35;
    public static final int PRODUCER_ID_AT = 43;
    public static final int PRODUCER_EPOCH_AT = 51;
    public static final int BASE_SEQUENCE_AT = 53;
    public static final int RECORD_COUNT_AT = 57;

    /** Bytes before the first record. */
    public static final int HEADER_SIZE = 61;

    /** Bytes that the length field does not include: the base offset and the length field itself. */
    public static final int LENGTH_OVERHEAD = LENGTH_AT + Integer.BYTES;

    public static final long NO_TIMESTAMP = -1;
    public static final long NO_PRODUCER_ID = -1;
    public static final short NO_PRODUCER_EPOCH = -1;
    public static final int NO_SEQUENCE = -1;
    public static final int NO_PARTITION_LEADER_EPOCH = -1;

    static final int TIMESTAMP_TYPE_BIT = 1 << 3;

    /** The attribute of a batch that is part of a transaction. */
    public static final int TRANSACTIONAL_BIT = 1 << 4;

    static final int CONTROL_BIT = 1 << 5;
    static final int DELETE_HORIZON_BIT = 1 << 6;

    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    private final CRC32C checksum = new CRC32C();
    private ByteBuffer buffer = NOTHING;
    private int position;

    /**
     * Points this flyweight at the batch that starts at {@code position}. Reads nothing yet: an accessor that reaches
     * beyond the buffer's limit throws {@link IndexOutOfBoundsException}.
     *
     * @return this
     */
    public RecordBatch wrap(ByteBuffer buffer, int position) {
        if (buffer.order() != ByteOrder.BIG_ENDIAN) {
            throw new IllegalArgumentException("record batches are big-endian");
        }
        this.buffer = buffer;
        this.position = position;
        return this;
    }

    /** The buffer that contains this batch, with the position and limit that its owner has set. */
    public ByteBuffer buffer() {
        return buffer;
    }

    /** Where the batch starts within {@link #buffer()}. */
    public int position() {
        return position;
    }

    /**
     * The size of the whole batch, base offset and length field included. Overflows for invalid lengths: validate
     * first.
     */
    public int sizeInBytes() {
        return LENGTH_OVERHEAD + length();
    }

    /** The length field: the bytes that follow it. */
    public int length() {
        return buffer.getInt(position + LENGTH_AT);
    }

    public long baseOffset() {
        return buffer.getLong(position + BASE_OFFSET_AT);
    }

    /** The offset of the last record, including records that compaction has removed. */
    public long lastOffset() {
        return baseOffset() + lastOffsetDelta();
    }

    /** The offset after {@link #lastOffset()}, where the next batch starts. */
    public long nextOffset() {
        return lastOffset() + 1;
    }

    public int partitionLeaderEpoch() {
        return buffer.getInt(position + PARTITION_LEADER_EPOCH_AT);
    }

    public byte magic() {
        return buffer.get(position + MAGIC_AT);
    }

    /** The stored CRC-32C, as an unsigned 32-bit value. */
    public long crc() {
        return Integer.toUnsignedLong(buffer.getInt(position + CRC_AT));
    }

    public short attributes() {
        return buffer.getShort(position + ATTRIBUTES_AT);
    }

    public int lastOffsetDelta() {
        return buffer.getInt(position + LAST_OFFSET_DELTA_AT);
    }

    /** The base of the records' timestamp deltas; the delete horizon if {@link #hasDeleteHorizon()}. */
    public long baseTimestamp() {
        return buffer.getLong(position + BASE_TIMESTAMP_AT);
    }

    public long maxTimestamp() {
        return buffer.getLong(position + MAX_TIMESTAMP_AT);
    }

    public long producerId() {
        return buffer.getLong(position + PRODUCER_ID_AT);
    }

    public short producerEpoch() {
        return buffer.getShort(position + PRODUCER_EPOCH_AT);
    }

    /** The sequence number of the first record, or {@link #NO_SEQUENCE}. */
    public int baseSequence() {
        return buffer.getInt(position + BASE_SEQUENCE_AT);
    }

    /** The sequence number of the last record, or {@link #NO_SEQUENCE}. After 2^31-1 comes 0. */
    public int lastSequence() {
        int baseSequence = baseSequence();
        return baseSequence == NO_SEQUENCE ? NO_SEQUENCE : Sequences.plus(baseSequence, lastOffsetDelta());
    }

    public int recordCount() {
        return buffer.getInt(position + RECORD_COUNT_AT);
    }

    public boolean hasProducerId() {
        return producerId() > NO_PRODUCER_ID;
    }

    /** The codec of the records; throws {@link InvalidBatchException} for an unknown one. */
    public CompressionType compression() {
        return CompressionType.ofAttributes(attributes());
    }

    public boolean isCompressed() {
        return compression() != CompressionType.NONE;
    }

    public TimestampType timestampType() {
        return (attributes() & TIMESTAMP_TYPE_BIT) == 0 ? TimestampType.CREATE_TIME : TimestampType.LOG_APPEND_TIME;
    }

    public boolean isTransactional() {
        return (attributes() & TRANSACTIONAL_BIT) != 0;
    }

    /** Whether the batch contains a transaction marker, which has an offset but is never returned to applications. */
    public boolean isControl() {
        return (attributes() & CONTROL_BIT) != 0;
    }

    /** Whether the base timestamp is the time from which compaction may remove tombstones (KIP-534). */
    public boolean hasDeleteHorizon() {
        return (attributes() & DELETE_HORIZON_BIT) != 0;
    }

    /** Sets the offset of the first record. The checksum does not cover it. */
    public void setBaseOffset(long baseOffset) {
        buffer.putLong(position + BASE_OFFSET_AT, baseOffset);
    }

    /** Sets the epoch of the leader that appends the batch. The checksum does not cover it. */
    public void setPartitionLeaderEpoch(int leaderEpoch) {
        buffer.putInt(position + PARTITION_LEADER_EPOCH_AT, leaderEpoch);
    }

    /**
     * Sets the timestamp type and the max timestamp, then recomputes the checksum in one pass over the batch's bytes.
     */
    public void setMaxTimestamp(TimestampType type, long maxTimestamp) {
        int cleared = attributes() & ~TIMESTAMP_TYPE_BIT;
        int bit = type == TimestampType.LOG_APPEND_TIME ? TIMESTAMP_TYPE_BIT : 0;
        buffer.putShort(position + ATTRIBUTES_AT, (short) (cleared | bit));
        buffer.putLong(position + MAX_TIMESTAMP_AT, maxTimestamp);
        renewCrc();
    }

    /**
     * Sets producer id, epoch and base sequence, then recomputes the checksum. For producers, before they send or
     * resend the batch.
     */
    public void setProducerState(long producerId, short producerEpoch, int baseSequence) {
        buffer.putLong(position + PRODUCER_ID_AT, producerId);
        buffer.putShort(position + PRODUCER_EPOCH_AT, producerEpoch);
        buffer.putInt(position + BASE_SEQUENCE_AT, baseSequence);
        renewCrc();
    }

    /**
     * Marks the batch as part of its producer's transaction, or as the transaction marker, then recomputes the
     * checksum.
     */
    public void setTransactional(boolean marker) {
        int bits = marker ? TRANSACTIONAL_BIT | CONTROL_BIT : TRANSACTIONAL_BIT;
        buffer.putShort(position + ATTRIBUTES_AT, (short) (attributes() | bits));
        renewCrc();
    }

    /** Recomputes and stores the checksum. */
    public void renewCrc() {
        buffer.putInt(position + CRC_AT, (int) computeCrc());
    }

    /** Whether the stored checksum matches the bytes. The whole batch must lie within the buffer's limit. */
    public boolean isCrcValid() {
        return crc() == computeCrc();
    }

    /** The CRC-32C from the attributes to the batch's end. Does not change the buffer's position and limit. */
    public long computeCrc() {
        int oldPosition = buffer.position();
        int oldLimit = buffer.limit();
        int end = position + sizeInBytes();
        if (end > oldLimit) {
            throw new IndexOutOfBoundsException("batch ends at " + end + ", the buffer at " + oldLimit);
        }
        try {
            buffer.limit(end).position(position + ATTRIBUTES_AT);
            checksum.reset();
            checksum.update(buffer);
            return checksum.getValue();
        } finally {
            buffer.limit(oldLimit).position(oldPosition);
        }
    }

    /** Offsets, size and producer, for log lines. */
    @Override
    public String toString() {
        return "batch[offsets %d-%d, %d bytes, %d records, attributes 0x%x, producer %d/%d, sequence %d]"
                .formatted(
                        baseOffset(),
                        lastOffset(),
                        sizeInBytes(),
                        recordCount(),
                        attributes(),
                        producerId(),
                        producerEpoch(),
                        baseSequence());
    }
}
