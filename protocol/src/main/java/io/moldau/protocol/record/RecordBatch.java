package io.moldau.protocol.record;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import java.util.zip.Checksum;
import org.jspecify.annotations.Nullable;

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
 *
 * <p>{@link #wrapStored} also shows a {@link LegacyMessage} as a batch, without leader epoch and producer. Such a batch
 * cannot be changed, and the first question for its base offset or its record count decompresses it.
 */
public final class RecordBatch {
    /** The magic byte of format v2 (KIP-98). */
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

    /** Null for format v2. */
    private @Nullable LegacyMessage legacy;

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
        this.legacy = null;
        return this;
    }

    /**
     * Like {@link #wrap}, for bytes of a log, which may have any format. Reads the magic byte. A compressed message of
     * format 0 or 1 must be whole in the buffer before its records are counted.
     */
    public RecordBatch wrapStored(ByteBuffer buffer, int position) {
        LegacyMessage reused = legacy;
        wrap(buffer, position);
        if (LegacyMessage.isLegacy(magic())) {
            legacy = (reused == null ? new LegacyMessage() : reused).wrap(buffer, position);
        }
        return this;
    }

    /** Whether this is a stored message of format 0 or 1. */
    public boolean isLegacy() {
        return legacy != null;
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
        return legacy == null ? buffer.getLong(position + BASE_OFFSET_AT) : legacy.offset() - legacy.lastOffsetDelta();
    }

    /** The offset of the last record, including records that compaction has removed. */
    public long lastOffset() {
        return legacy == null ? baseOffset() + lastOffsetDelta() : legacy.offset();
    }

    /**
     * Whether this batch may follow one that ends before {@code offset}. A compressed message of format 0 or 1 only has
     * to end later: Kafka's followers store it whole, even if they have its first records already.
     */
    public boolean follows(long offset) {
        return (legacy == null ? baseOffset() : legacy.offset()) >= offset;
    }

    /** The offset after {@link #lastOffset()}, where the next batch starts. */
    public long nextOffset() {
        return lastOffset() + 1;
    }

    public int partitionLeaderEpoch() {
        return legacy == null ? buffer.getInt(position + PARTITION_LEADER_EPOCH_AT) : NO_PARTITION_LEADER_EPOCH;
    }

    public byte magic() {
        return buffer.get(position + MAGIC_AT);
    }

    /** The stored checksum, as an unsigned 32-bit value. */
    public long crc() {
        return legacy == null ? Integer.toUnsignedLong(buffer.getInt(position + CRC_AT)) : legacy.crc();
    }

    public short attributes() {
        return legacy == null ? buffer.getShort(position + ATTRIBUTES_AT) : legacy.attributes();
    }

    public int lastOffsetDelta() {
        return legacy == null ? buffer.getInt(position + LAST_OFFSET_DELTA_AT) : legacy.lastOffsetDelta();
    }

    /** The base of the records' timestamp deltas; the delete horizon if {@link #hasDeleteHorizon()}. */
    public long baseTimestamp() {
        return legacy == null ? buffer.getLong(position + BASE_TIMESTAMP_AT) : legacy.timestamp();
    }

    public long maxTimestamp() {
        return legacy == null ? buffer.getLong(position + MAX_TIMESTAMP_AT) : legacy.timestamp();
    }

    public long producerId() {
        return legacy == null ? buffer.getLong(position + PRODUCER_ID_AT) : NO_PRODUCER_ID;
    }

    public short producerEpoch() {
        return legacy == null ? buffer.getShort(position + PRODUCER_EPOCH_AT) : NO_PRODUCER_EPOCH;
    }

    /** The sequence number of the first record, or {@link #NO_SEQUENCE}. */
    public int baseSequence() {
        return legacy == null ? buffer.getInt(position + BASE_SEQUENCE_AT) : NO_SEQUENCE;
    }

    /** The sequence number of the last record, or {@link #NO_SEQUENCE}. After 2^31-1 comes 0. */
    public int lastSequence() {
        int baseSequence = baseSequence();
        return baseSequence == NO_SEQUENCE ? NO_SEQUENCE : Sequences.plus(baseSequence, lastOffsetDelta());
    }

    public int recordCount() {
        return legacy == null ? buffer.getInt(position + RECORD_COUNT_AT) : legacy.recordCount();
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

    /** Where the bytes begin that the checksum covers, counted from the batch's start. */
    public int checksummedFrom() {
        return legacy == null ? ATTRIBUTES_AT : MAGIC_AT;
    }

    /** A new checksum of this format's kind, for a batch that is read in pieces. */
    public Checksum newChecksum() {
        return legacy == null ? new CRC32C() : new CRC32();
    }

    /** The checksum of the batch's bytes. Does not change the buffer's position and limit. */
    public long computeCrc() {
        if (legacy != null) {
            return legacy.computeCrc();
        }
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
