package io.moldau.protocol.record;

import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.xerial.snappy.SnappyError;

/**
 * The compression codecs of one thread, with the contexts and buffers that they reuse. The creator closes it. Each
 * native library is loaded when its codec is first used; if it cannot be, each use of that codec throws an {@link
 * ApiException} with UNSUPPORTED_COMPRESSION_TYPE until the process ends. Confined to one thread at a time.
 */
public final class Codecs implements AutoCloseable {
    /** A typical compression ratio, for the initial buffer size when decompressing. */
    private static final int GUESSED_RATIO = 4;

    private static final int INITIAL_BYTES = 1024;

    /** Completes with the first failure to load a library, which concerns the whole process. */
    private static final CompletableFuture<String> UNAVAILABLE = new CompletableFuture<>();

    private final Map<CompressionType, Codec> readers = new EnumMap<>(CompressionType.class);
    private final Map<Compression, Codec> writers = new HashMap<>();
    private final GrowingBytes compressed =
            new GrowingBytes(INITIAL_BYTES, Integer.MAX_VALUE - 8, BatchDefect.TOO_LARGE);
    private byte[] scratch = new byte[0];

    /**
     * The compressed form of a range of an array; {@code compression} must not be {@code none}.
     *
     * @param frontBytes free bytes before the compressed form
     * @return a new array of the exact size
     */
    byte[] compress(Compression compression, byte[] source, int from, int count, int frontBytes) {
        compressed.setSize(frontBytes);
        try {
            writers.computeIfAbsent(compression, Codecs::create).compress(source, from, count, compressed);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (LinkageError | SnappyError e) {
            throw unavailable(compression.type(), e);
        }
        return Arrays.copyOf(compressed.array(), compressed.size());
    }

    /**
     * Decompresses {@code count} bytes at an absolute position of a buffer.
     *
     * @param maxBytes limit on the size of the result, and on the memory allocated for it
     * @return a new heap buffer
     * @throws InvalidBatchException if the bytes are corrupt or decompress to more than {@code maxBytes}
     */
    public ByteBuffer decompress(CompressionType type, ByteBuffer source, int at, int count, int maxBytes) {
        int guess = (int) Math.min(maxBytes, (long) count * GUESSED_RATIO);
        GrowingBytes out = new GrowingBytes(guess, maxBytes, BatchDefect.DECOMPRESSED_TOO_LARGE);
        byte[] array;
        int from;
        if (source.hasArray()) {
            array = source.array();
            from = source.arrayOffset() + at;
        } else {
            array = scratchOf(count);
            from = 0;
            source.get(at, array, 0, count);
        }
        read(type, codec -> codec.decompress(array, from, count, out));
        return out.toBuffer();
    }

    /** Takes what a codec or a stream provides. */
    interface Reading<T> {
        void from(T source) throws IOException;
    }

    /**
     * Passes on the decompressed form of an array as a stream.
     *
     * @throws InvalidBatchException if the bytes are corrupt, or {@code reading} fails
     */
    void stream(CompressionType type, byte[] source, Reading<InputStream> reading) {
        read(type, codec -> {
            try (InputStream in = codec.open(source, 0, source.length)) {
                reading.from(in);
            }
        });
    }

    private void read(CompressionType type, Reading<Codec> reading) {
        try {
            reading.from(readers.computeIfAbsent(type, t -> create(Compression.of(t))));
        } catch (LinkageError | SnappyError e) {
            throw unavailable(type, e);
        } catch (InvalidBatchException e) {
            throw e;
        } catch (IOException | RuntimeException e) {
            // The libraries throw many types of exception for corrupt input, unchecked ones among them.
            throw new InvalidBatchException(
                    BatchDefect.BAD_COMPRESSION, "corrupt " + type.configName() + " bytes: " + e.getMessage(), e);
        }
    }

    /**
     * A copy of a batch whose records are compressed in another way; everything else is as in the original.
     *
     * @param maxBytes limit on the size of the decompressed records
     * @return a new heap buffer that contains the copy alone
     * @throws InvalidBatchException if the records are corrupt or decompress to more than {@code maxBytes}
     */
    public ByteBuffer recompress(RecordBatch batch, Compression compression, int maxBytes) {
        int at = batch.position() + RecordBatch.HEADER_SIZE;
        int count = batch.sizeInBytes() - RecordBatch.HEADER_SIZE;
        ByteBuffer records = batch.isCompressed()
                ? decompress(batch.compression(), batch.buffer(), at, count, maxBytes)
                : ByteBuffer.wrap(bytes(batch.buffer(), at, count));
        byte[] copy;
        if (compression.type() == CompressionType.NONE) {
            copy = new byte[RecordBatch.HEADER_SIZE + records.remaining()];
            records.get(copy, RecordBatch.HEADER_SIZE, records.remaining());
        } else {
            copy = compress(compression, records.array(), 0, records.limit(), RecordBatch.HEADER_SIZE);
        }
        batch.buffer().get(batch.position(), copy, 0, RecordBatch.HEADER_SIZE);
        ByteBuffer buffer = ByteBuffer.wrap(copy);
        buffer.putInt(RecordBatch.LENGTH_AT, copy.length - RecordBatch.LENGTH_OVERHEAD);
        int otherBits = batch.attributes() & ~CompressionType.ID_MASK;
        buffer.putShort(RecordBatch.ATTRIBUTES_AT, (short)
                (otherBits | compression.type().id()));
        new RecordBatch().wrap(buffer, 0).renewCrc();
        return buffer;
    }

    /**
     * Passes on why the first native library could not be loaded, once: on the calling thread if that has happened
     * already, and otherwise on the thread that fails. The listener must not block, and stays for the life of the process.
     */
    public static void whenUnavailable(Consumer<String> listener) {
        CompletableFuture<Void> unused = UNAVAILABLE.thenAccept(listener);
    }

    private static ApiException unavailable(CompressionType type, Error error) {
        String problem = "the native library for " + type.configName() + " cannot be loaded from java.io.tmpdir";
        Throwable cause = error.getCause() == null ? error : error.getCause();
        UNAVAILABLE.complete(problem + "=" + System.getProperty("java.io.tmpdir") + " ("
                + String.valueOf(cause.getMessage()).lines().findFirst().orElse("") + ")");
        return new ApiException(
                ErrorCode.UNSUPPORTED_COMPRESSION_TYPE, problem + ", which must be writable and not noexec");
    }

    private static byte[] bytes(ByteBuffer source, int at, int count) {
        byte[] bytes = new byte[count];
        source.get(at, bytes, 0, count);
        return bytes;
    }

    @Override
    public void close() {
        readers.values().forEach(Codec::close);
        readers.clear();
        writers.values().forEach(Codec::close);
        writers.clear();
    }

    private byte[] scratchOf(int count) {
        if (scratch.length < count) {
            scratch = new byte[Math.max(count, 2 * scratch.length)];
        }
        return scratch;
    }

    private static Codec create(Compression compression) {
        return switch (compression.type()) {
            case NONE -> throw new IllegalArgumentException("records without compression need no codec");
            case GZIP -> new GzipCodec(compression.level());
            case SNAPPY -> new SnappyCodec();
            case LZ4 -> new Lz4Codec(compression.level());
            case ZSTD -> new ZstdCodec(compression.level());
        };
    }
}
