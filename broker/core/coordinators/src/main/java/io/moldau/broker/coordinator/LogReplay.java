package io.moldau.broker.coordinator;

import io.moldau.broker.log.Log;
import io.moldau.broker.log.segment.LogSlice;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.record.ControlRecord;
import io.moldau.protocol.record.InvalidBatchException;
import io.moldau.protocol.record.LogRecord;
import io.moldau.protocol.record.RecordBatch;
import io.moldau.protocol.record.RecordBatches;
import io.moldau.protocol.record.RecordIterator;
import io.moldau.protocol.record.RecordReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Replays a log's records from an offset on, one slice after the other: the partition's loop locates a slice, and a
 * background thread reads and decodes it. Used once.
 */
final class LogReplay {

    /** The limit for the records of one batch, decompressed. */
    private static final int MAX_DECOMPRESSED_BYTES = 256 << 20;

    /**
     * How far the log was replayed.
     *
     * @param endOffset exclusive
     * @param failure why the replay stopped early, or null if it is complete
     */
    record Result(long endOffset, long records, @Nullable String failure) {

        private Result failed(String why) {
            return new Result(endOffset, records, why);
        }
    }

    private final Log log;
    private final int bufferBytes;
    private final RecordSink sink;
    private final RecordReader reader = new RecordReader(MAX_DECOMPRESSED_BYTES);
    private ByteBuffer buffer = ByteBuffer.allocate(0);

    /** @param sink receives the records in their order, off the loop */
    LogReplay(Log log, int bufferBytes, RecordSink sink) {
        this.log = log;
        this.bufferBytes = bufferBytes;
        this.sink = sink;
    }

    /**
     * Replays all records before an end offset.
     *
     * @param end the exclusive end; called on the loop, again for each slice, because the log may grow meanwhile
     * @param done runs on the loop, once, now or later
     */
    void run(long from, LongSupplier end, Consumer<Result> done) {
        runOn(new Result(from, 0, null), end, result -> {
            reader.close();
            done.accept(result);
        });
    }

    private void runOn(Result before, LongSupplier end, Consumer<Result> done) {
        long endOffset = end.getAsLong();
        LogSlice slice;
        try {
            slice = log.read(before.endOffset(), bufferBytes, endOffset, true);
        } catch (ApiException e) {
            done.accept(before.failed(e.error() + " " + e.getMessage()));
            return;
        }
        if (slice.isEmpty()) {
            slice.close();
            // Compaction may have removed all records before the end.
            done.accept(new Result(Math.max(endOffset, before.endOffset()), before.records(), null));
            return;
        }
        log.inDirectory("replaying", (disk, directory) -> replay(slice, before), after -> {
            if (after == null) {
                done.accept(before.failed("the log directory failed"));
            } else if (after.failure() != null) {
                log.integrity().suspectSegmentOf(slice);
                done.accept(after);
            } else {
                runOn(after, end, done);
            }
        });
    }

    private Result replay(LogSlice slice, Result before) throws IOException {
        try (slice) {
            if (buffer.capacity() < slice.sizeInBytes()) {
                buffer = ByteBuffer.allocate(slice.sizeInBytes());
            }
            buffer.clear().limit(slice.sizeInBytes());
            slice.read(0, buffer);
            return replay(buffer.flip(), before);
        } catch (InvalidBatchException | ApiException e) {
            return before.failed(String.valueOf(e.getMessage()));
        }
    }

    private Result replay(ByteBuffer bytes, Result before) {
        RecordBatches batches = new RecordBatches(bytes);
        Result result = before;
        while (batches.next()) {
            RecordBatch batch = batches.batch();
            if (!batch.isCrcValid()) {
                return result.failed("batch " + batch.baseOffset() + " is damaged");
            }
            long read = batch.isControl() ? end(batch) : replay(batch, before.endOffset());
            result = new Result(batch.lastOffset() + 1, result.records() + read, null);
        }
        return result.endOffset() > before.endOffset() ? result : result.failed("a batch is truncated");
    }

    private long end(RecordBatch batch) {
        ControlRecord marker = ControlRecord.of(batch);
        if (marker != null) {
            sink.endTransaction(batch.producerId(), marker.type() == ControlRecord.Type.COMMIT);
        }
        return 0;
    }

    /** A batch may begin before the offset from which the replay starts. */
    private long replay(RecordBatch batch, long fromOffset) {
        long read = 0;
        for (RecordIterator records = reader.read(batch); records.hasNext(); ) {
            LogRecord record = records.next();
            ByteBuffer key = record.key();
            if (record.offset() < fromOffset || key == null) {
                continue;
            }
            if (batch.isTransactional()) {
                sink.acceptPending(batch.producerId(), key, record.value());
            } else {
                sink.accept(key, record.value());
            }
            read++;
        }
        return read;
    }
}
