package io.moldau.bench;

import io.moldau.protocol.record.Codecs;
import io.moldau.protocol.record.Compression;
import io.moldau.protocol.record.RecordBatch;
import io.moldau.protocol.record.RecordBatchBuilder;
import java.nio.ByteBuffer;
import java.util.List;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/** An uncompressed batch of the producers' default size. */
@State(Scope.Thread)
public class FullBatch {
    static final int BYTES = 16_384;
    static final long TIMESTAMP_MS = 1_700_000_000_000L;

    @Param({"100", "1000"})
    public int valueBytes;

    private final Codecs codecs = new Codecs();
    private ByteBuffer value;
    private ByteBuffer received;

    @Setup
    public void prepare() {
        value = ByteBuffer.allocate(valueBytes);
        received = ByteBuffer.allocateDirect(BYTES).put(build()).flip();
    }

    /** The batch outside of the heap, where a broker receives it. */
    public ByteBuffer received() {
        return received;
    }

    ByteBuffer build() {
        RecordBatchBuilder builder = new RecordBatchBuilder(Compression.NONE, BYTES, BYTES);
        while (builder.tryAppend(TIMESTAMP_MS, null, value, List.of())) {
            // Until the batch is full.
        }
        return builder.build(
                codecs, RecordBatch.NO_PRODUCER_ID, RecordBatch.NO_PRODUCER_EPOCH, RecordBatch.NO_SEQUENCE);
    }
}
