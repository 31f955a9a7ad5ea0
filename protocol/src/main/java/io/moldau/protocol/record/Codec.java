package io.moldau.protocol.record;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;

/**
 * One compression format. An instance may hold native memory and reuse it, so it belongs to one thread at a time and
 * is closed by its owner.
 */
sealed interface Codec extends AutoCloseable permits GzipCodec, SnappyCodec, Lz4Codec, ZstdCodec {

    /** Appends the compressed form of a range. */
    void compress(byte[] source, int from, int count, GrowingBytes out) throws IOException;

    /**
     * Appends the decompressed form of a range, which must be complete and valid.
     *
     * @throws IOException or a runtime exception of the library for corrupt bytes
     * @throws InvalidBatchException if {@code out} is full
     */
    void decompress(byte[] source, int from, int count, GrowingBytes out) throws IOException;

    /** The decompressed form of a range as a stream, which the caller closes; in little memory if the format allows. */
    default InputStream open(byte[] source, int from, int count) throws IOException {
        var out = new GrowingBytes(count, Integer.MAX_VALUE - 8, BatchDefect.DECOMPRESSED_TOO_LARGE);
        decompress(source, from, count, out);
        return new ByteArrayInputStream(out.array(), 0, out.size());
    }

    @Override
    default void close() {}
}
