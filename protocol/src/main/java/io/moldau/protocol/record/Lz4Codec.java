package io.moldau.protocol.record;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import net.jpountz.lz4.LZ4Compressor;
import net.jpountz.lz4.LZ4Factory;
import net.jpountz.lz4.LZ4FrameInputStream;
import net.jpountz.xxhash.XXHash32;
import net.jpountz.xxhash.XXHashFactory;
import org.jspecify.annotations.Nullable;

/**
 * The LZ4 frame format, with independent blocks of 64 KiB: Kafka's Java client cannot read dependent blocks. Several
 * consecutive frames are one stream.
 */
final class Lz4Codec implements Codec {
    private static final int FRAME_MAGIC = 0x184D2204;
    /** Version 1, independent blocks, no checksum except the header's, because the batch has its own. */
    private static final byte FLAGS = 0x60;
    /** Blocks of at most 64 KiB. */
    private static final byte BLOCK_DESCRIPTOR = 0x40;

    private static final int BLOCK_BYTES = 64 * 1024;
    private static final int STORED_BIT = 0x80000000;
    private static final int HEADER_BYTES = 7;
    private static final int CONTENT_SIZE_FLAG = 0x08;

    /**
     * The flags that must be as in {@link #FLAGS}: the version, independent blocks, and two reserved or unsupported
     * ones.
     */
    private static final int FIXED_FLAGS = 0xe3;

    private final LZ4Compressor compressor;
    private final byte headerChecksum;

    Lz4Codec(int level) {
        LZ4Factory factory = LZ4Factory.fastestInstance();
        this.compressor =
                level == Compression.LZ4_FAST_LEVEL ? factory.fastCompressor() : factory.highCompressor(level);
        XXHash32 hash = XXHashFactory.fastestInstance().hash32();
        this.headerChecksum = (byte) (hash.hash(new byte[] {FLAGS, BLOCK_DESCRIPTOR}, 0, 2, 0) >>> 8);
    }

    /**
     * The defect in the first bytes of a compressed batch, or null. Kafka's Java clients can neither read nor skip a
     * frame with dependent blocks or a dictionary: every consumer would be stuck at such a batch.
     */
    static @Nullable BatchDefect frameDefect(RecordBatch batch) {
        int at = batch.position() + RecordBatch.HEADER_SIZE;
        if (batch.sizeInBytes() < RecordBatch.HEADER_SIZE + HEADER_BYTES
                || Integer.reverseBytes(batch.buffer().getInt(at)) != FRAME_MAGIC) {
            return BatchDefect.BAD_COMPRESSION;
        }
        boolean readable = (batch.buffer().get(at + Integer.BYTES) & FIXED_FLAGS) == FLAGS;
        return readable ? null : BatchDefect.UNREADABLE_LZ4_FRAME;
    }

    /**
     * Sets the checksum of a frame's header. With record format 0, Kafka's clients compute it over the magic number as
     * well (KIP-57): old ones accept no other, and the library accepts only the right one.
     */
    static void setHeaderChecksum(byte[] frame, boolean withMagic) {
        boolean hasContentSize = frame.length > Integer.BYTES && (frame[Integer.BYTES] & CONTENT_SIZE_FLAG) != 0;
        int at = HEADER_BYTES - 1 + (hasContentSize ? Long.BYTES : 0);
        if (at < frame.length) {
            int from = withMagic ? 0 : Integer.BYTES;
            frame[at] = (byte) (XXHashFactory.safeInstance().hash32().hash(frame, from, at - from, 0) >>> 8);
        }
    }

    @Override
    public void compress(byte[] source, int from, int count, GrowingBytes out) {
        out.ensureRoom(HEADER_BYTES);
        writeLittleEndian(out, FRAME_MAGIC);
        out.write(FLAGS);
        out.write(BLOCK_DESCRIPTOR);
        out.write(headerChecksum);
        for (int done = 0; done < count; done += BLOCK_BYTES) {
            block(source, from + done, Math.min(BLOCK_BYTES, count - done), out);
        }
        writeLittleEndian(out, 0);
    }

    private void block(byte[] source, int from, int count, GrowingBytes out) {
        out.ensureRoom(Integer.BYTES + compressor.maxCompressedLength(count));
        int lengthAt = out.size();
        int dataAt = lengthAt + Integer.BYTES;
        int written = compressor.compress(source, from, count, out.array(), dataAt);
        if (written < count) {
            writeLittleEndian(out, written);
            out.setSize(dataAt + written);
        } else {
            writeLittleEndian(out, count | STORED_BIT);
            out.write(source, from, count);
        }
    }

    @Override
    public void decompress(byte[] source, int from, int count, GrowingBytes out) throws IOException {
        try (InputStream in = open(source, from, count)) {
            out.writeAll(in);
        }
    }

    @Override
    public InputStream open(byte[] source, int from, int count) throws IOException {
        return new LZ4FrameInputStream(new ByteArrayInputStream(source, from, count));
    }

    private static void writeLittleEndian(GrowingBytes out, int value) {
        out.writeInt(Integer.reverseBytes(value));
    }
}
