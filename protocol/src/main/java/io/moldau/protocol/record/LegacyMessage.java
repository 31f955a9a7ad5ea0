package io.moldau.protocol.record;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.zip.CRC32;

/**
 * A flyweight over one message of format 0 or 1, which Kafka wrote before 0.11. A message is one record or, if it is
 * compressed, a wrapper whose value is a message set. Offset, length and magic byte lie where a batch has them; a
 * wrapper's offset is that of its last record. Confined to one thread at a time.
 */
public final class LegacyMessage {
    /** The size of a message of format 0 without key and value. */
    public static final int MIN_SIZE = 26;

    static final int CRC_AT = 12;
    static final int ATTRIBUTES_AT = 17;
    static final int TIMESTAMP_AT = 18;

    private static final int NULL_LENGTH = -1;

    private final CRC32 checksum = new CRC32();
    private ByteBuffer buffer = ByteBuffer.allocate(0);
    private int position;

    /** 0 until the records of a wrapper are counted. */
    private int recordCount;

    private int lastOffsetDelta;

    /** Whether a magic byte names format 0 or 1. */
    public static boolean isLegacy(byte magic) {
        return magic == 0 || magic == 1;
    }

    /** The bytes up to the key, its length included. */
    public static int headerSize(byte magic) {
        return TIMESTAMP_AT + (magic == 0 ? 0 : Long.BYTES) + Integer.BYTES;
    }

    /**
     * Where the length of the value lies, counted from the message's start; -1 if the key does not fit into the
     * message. The buffer must have the {@link #headerSize header}.
     */
    public static int valueLengthAt(ByteBuffer buffer, int position) {
        int keyAt = headerSize(buffer.get(position + RecordBatch.MAGIC_AT));
        int keyLength = buffer.getInt(position + keyAt - Integer.BYTES);
        long at = (long) keyAt + Math.max(0, keyLength);
        long size = (long) RecordBatch.LENGTH_OVERHEAD + buffer.getInt(position + RecordBatch.LENGTH_AT);
        return keyLength < NULL_LENGTH || at + Integer.BYTES > size || size > Integer.MAX_VALUE ? -1 : (int) at;
    }

    /**
     * Whether the value ends where the message does. That tells a message from a batch whose magic byte is damaged.
     *
     * @param size of the whole message
     */
    public static boolean endsWithValue(int size, int valueLengthAt, int valueLength) {
        return valueLength >= NULL_LENGTH && size - valueLengthAt - Integer.BYTES == Math.max(0, valueLength);
    }

    /** Whether the bytes from a position up to an end begin with a whole message whose lengths add up. */
    static boolean isWellFormed(ByteBuffer buffer, int position, int end) {
        if (end - position < MIN_SIZE) {
            return false;
        }
        byte magic = buffer.get(position + RecordBatch.MAGIC_AT);
        int length = buffer.getInt(position + RecordBatch.LENGTH_AT);
        if (!isLegacy(magic)
                || end - position < headerSize(magic)
                || length > end - position - RecordBatch.LENGTH_OVERHEAD) {
            return false;
        }
        int at = valueLengthAt(buffer, position);
        return at >= 0 && endsWithValue(RecordBatch.LENGTH_OVERHEAD + length, at, buffer.getInt(position + at));
    }

    LegacyMessage wrap(ByteBuffer buffer, int position) {
        this.buffer = buffer;
        this.position = position;
        this.recordCount = 0;
        return this;
    }

    int sizeInBytes() {
        return RecordBatch.LENGTH_OVERHEAD + buffer.getInt(position + RecordBatch.LENGTH_AT);
    }

    long offset() {
        return buffer.getLong(position);
    }

    byte magic() {
        return buffer.get(position + RecordBatch.MAGIC_AT);
    }

    long crc() {
        return Integer.toUnsignedLong(buffer.getInt(position + CRC_AT));
    }

    long computeCrc() {
        checksum.reset();
        checksum.update(buffer.slice(position + RecordBatch.MAGIC_AT, sizeInBytes() - RecordBatch.MAGIC_AT));
        return checksum.getValue();
    }

    /** The bits that have the same meaning in a batch: the codec and, in format 1, the timestamp type. */
    short attributes() {
        int known = CompressionType.ID_MASK | (magic() == 0 ? 0 : RecordBatch.TIMESTAMP_TYPE_BIT);
        return (short) (buffer.get(position + ATTRIBUTES_AT) & known);
    }

    boolean isWrapper() {
        return (attributes() & CompressionType.ID_MASK) != 0;
    }

    long timestamp() {
        return magic() == 0 ? RecordBatch.NO_TIMESTAMP : buffer.getLong(position + TIMESTAMP_AT);
    }

    /** Appends this message as a record of a batch. */
    void writeRecord(long timestampDelta, int offsetDelta, GrowingBytes out) {
        int keyAt = position + headerSize(magic());
        int keyLength = buffer.getInt(keyAt - Integer.BYTES);
        int valueAt = keyAt + Math.max(0, keyLength) + Integer.BYTES;
        int valueLength = buffer.getInt(valueAt - Integer.BYTES);
        int attributesAndHeaderCount = 2;
        out.writeVarint(attributesAndHeaderCount
                + GrowingBytes.sizeOfVarlong(timestampDelta)
                + GrowingBytes.sizeOfVarint(offsetDelta)
                + GrowingBytes.sizeOfVarint(keyLength)
                + Math.max(0, keyLength)
                + GrowingBytes.sizeOfVarint(valueLength)
                + Math.max(0, valueLength));
        out.write(0);
        out.writeVarlong(timestampDelta);
        out.writeVarint(offsetDelta);
        out.writeVarint(keyLength);
        out.write(buffer, keyAt, Math.max(0, keyLength));
        out.writeVarint(valueLength);
        out.write(buffer, valueAt, Math.max(0, valueLength));
        out.writeVarint(0);
    }

    /**
     * The message set in a wrapper.
     *
     * @throws InvalidBatchException if it cannot be decompressed, or has more than {@code maxBytes}
     */
    ByteBuffer decompress(Codecs codecs, int maxBytes) {
        byte[] value = compressedValue();
        return codecs.decompress(codec(), ByteBuffer.wrap(value), 0, value.length, maxBytes);
    }

    CompressionType codec() {
        CompressionType type = CompressionType.ofAttributes(attributes());
        if (type == CompressionType.ZSTD) {
            throw new InvalidBatchException(BatchDefect.BAD_RECORD, "format " + magic() + " has no zstd");
        }
        return type;
    }

    private byte[] compressedValue() {
        int at = position + valueLengthAt(buffer, position);
        byte[] value = new byte[Math.max(0, buffer.getInt(at))];
        buffer.get(at + Integer.BYTES, value);
        if (magic() == 0 && codec() == CompressionType.LZ4) {
            Lz4Codec.setHeaderChecksum(value, false);
        }
        return value;
    }

    int recordCount() {
        count();
        return recordCount;
    }

    int lastOffsetDelta() {
        count();
        return lastOffsetDelta;
    }

    /**
     * Only the messages in a wrapper tell where it begins. They are streamed, so a wrapper of any size is counted. One
     * that cannot be read counts as one record: its checksum, or the reader of its records, reports the damage.
     */
    private void count() {
        if (recordCount > 0) {
            return;
        }
        if (isWrapper()) {
            try (Codecs codecs = new Codecs()) {
                codecs.stream(codec(), compressedValue(), this::count);
                return;
            } catch (InvalidBatchException e) {
                // Counted below.
            }
        }
        recordCount = 1;
        lastOffsetDelta = 0;
    }

    private void count(InputStream decompressed) throws IOException {
        var messages = new DataInputStream(new BufferedInputStream(decompressed));
        ByteBuffer prefix = ByteBuffer.allocate(RecordBatch.LENGTH_OVERHEAD);
        long first = 0;
        long last = 0;
        int count = 0;
        while (messages.readNBytes(prefix.array(), 0, prefix.capacity()) == prefix.capacity()) {
            last = prefix.getLong(0);
            first = count++ == 0 ? last : first;
            messages.skipNBytes(prefix.getInt(RecordBatch.LENGTH_AT));
        }
        long delta = last - first;
        if (count <= 0 || delta < count - 1L || delta > Math.min(Integer.MAX_VALUE, offset())) {
            throw new IOException(count + " messages from offset " + first + " to " + last);
        }
        recordCount = count;
        lastOffsetDelta = (int) delta;
    }
}
