package io.moldau.protocol.record;

import java.nio.ByteBuffer;
import java.util.zip.CRC32;

/** Writes records as a message set of format 0 or 1, which has no headers. Used once, by one thread. */
final class MessageSetBuilder {
    private static final int INITIAL_BYTES = 256;
    private static final int NULL_LENGTH = -1;

    private final CRC32 checksum = new CRC32();
    private final byte magic;
    private final CompressionType codec;
    private final int timestampBit;
    private final GrowingBytes out;

    private long firstOffset;
    private long lastOffset;
    private long maxTimestamp = RecordBatch.NO_TIMESTAMP;

    /** @param maxBytes limit on the messages before compression */
    MessageSetBuilder(byte magic, CompressionType codec, TimestampType timestampType, int maxBytes) {
        if (codec == CompressionType.ZSTD) {
            throw new InvalidBatchException(BatchDefect.UNKNOWN_CODEC, "record format " + magic + " has no zstd");
        }
        this.magic = magic;
        this.codec = codec;
        this.timestampBit =
                magic > 0 && timestampType == TimestampType.LOG_APPEND_TIME ? RecordBatch.TIMESTAMP_TYPE_BIT : 0;
        this.out = new GrowingBytes(INITIAL_BYTES, maxBytes, BatchDefect.DECOMPRESSED_TOO_LARGE);
    }

    /** Adds the record at which a cursor stands. */
    void add(long offset, long timestamp, RecordCursor record) {
        firstOffset = out.size() == 0 ? offset : firstOffset;
        lastOffset = offset;
        maxTimestamp = Math.max(maxTimestamp, timestamp);
        // Within a wrapper of format 1 offsets are relative (KIP-31).
        boolean relative = magic > 0 && codec != CompressionType.NONE;
        int start = begin(relative ? offset - firstOffset : offset, timestampBit, timestamp);
        record.writeKeyAndValue(out);
        end(start);
    }

    /** The messages, or their wrapper, from position to limit of a heap buffer; empty without records. */
    ByteBuffer build(Codecs codecs) {
        if (codec == CompressionType.NONE || out.size() == 0) {
            return out.toBuffer();
        }
        byte[] value = codecs.compress(Compression.of(codec), out.array(), 0, out.size(), 0);
        if (magic == 0 && codec == CompressionType.LZ4) {
            Lz4Codec.setHeaderChecksum(value, true);
        }
        out.setSize(0);
        int start = begin(lastOffset, timestampBit | codec.id(), maxTimestamp);
        out.writeInt(NULL_LENGTH);
        out.writeInt(value.length);
        out.write(value, 0, value.length);
        end(start);
        return out.toBuffer();
    }

    private int begin(long offset, int attributes, long timestamp) {
        int start = out.size();
        out.writeLong(offset);
        // The length and the checksum follow in end().
        out.writeLong(0);
        out.write(magic);
        out.write(attributes);
        if (magic > 0) {
            out.writeLong(timestamp);
        }
        return start;
    }

    private void end(int start) {
        int end = out.size();
        checksum.reset();
        checksum.update(out.array(), start + RecordBatch.MAGIC_AT, end - start - RecordBatch.MAGIC_AT);
        out.setSize(start + RecordBatch.LENGTH_AT);
        out.writeInt(end - start - RecordBatch.LENGTH_OVERHEAD);
        out.writeInt((int) checksum.getValue());
        out.setSize(end);
    }
}
