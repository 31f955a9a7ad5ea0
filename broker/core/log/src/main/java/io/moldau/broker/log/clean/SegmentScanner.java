package io.moldau.broker.log.clean;

import io.moldau.broker.log.directory.LogContext;
import io.moldau.broker.log.segment.BatchCursor;
import io.moldau.broker.log.segment.CorruptSegmentException;
import io.moldau.broker.log.segment.LogSlice;
import io.moldau.broker.log.segment.Segment;
import io.moldau.protocol.record.RecordBatch;
import java.io.IOException;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Passes the batches of segments to a {@link BatchVisitor}, in steps of bounded size. Owned by the cleaning. */
final class SegmentScanner {

    /** The bytes that a step reads: about ten milliseconds of a background thread. */
    private static final int STEP_BYTES = 1 << 20;

    private final LogContext context;
    private final CleaningSteps steps;
    private final ReadBuffer buffer;
    private final LongConsumer onRead;
    private final Consumer<Throwable> onFailure;
    private final BatchCursor cursor = new BatchCursor(RecordBatch.HEADER_SIZE);

    /** The batches of the segment that is being read. */
    private @Nullable SegmentBatches currentBatches;

    /** @param onFailure receives the error, on the loop, if a segment cannot be opened or its first batch is damaged */
    SegmentScanner(
            LogContext context,
            CleaningSteps steps,
            ReadBuffer buffer,
            LongConsumer onRead,
            Consumer<Throwable> onFailure) {
        this.context = context;
        this.steps = steps;
        this.buffer = buffer;
        this.onRead = onRead;
        this.onFailure = onFailure;
    }

    /**
     * Passes on the batches of a segment from {@code offset} on.
     *
     * @param writtenBytes how much the pass has written so far: the throttle limits reads and writes together
     * @param then receives whether the pass took every batch
     */
    void read(Segment segment, long offset, BatchVisitor visitor, IntSupplier writtenBytes, Consumer<Boolean> then) {
        try {
            if (segment.sizeInBytes() == 0 || !segment.seek(cursor, offset)) {
                then.accept(true);
                return;
            }
            LogSlice slice = segment.slice(cursor, Integer.MAX_VALUE, segment.sizeInBytes(), false);
            SegmentBatches batches = new SegmentBatches(segment.logPath(), slice, buffer);
            currentBatches = batches;
            step(segment, batches, visitor, writtenBytes, then);
        } catch (IOException | CorruptSegmentException e) {
            onFailure.accept(e);
        } finally {
            cursor.stop();
        }
    }

    private void step(
            Segment segment,
            SegmentBatches batches,
            BatchVisitor visitor,
            IntSupplier writtenBytes,
            Consumer<Boolean> then) {
        int writtenBefore = writtenBytes.getAsInt();
        steps.run(
                () -> batches.step(visitor, STEP_BYTES),
                read -> steps.pause((long) read + writtenBytes.getAsInt() - writtenBefore, () -> {
                    onRead.accept(read);
                    if (batches.isDone()) {
                        close();
                        closeIdle(segment);
                        then.accept(batches.isComplete());
                    } else {
                        step(segment, batches, visitor, writtenBytes, then);
                    }
                }));
    }

    /** A log may have thousands of segments: only the ones with other readers stay open. */
    private void closeIdle(Segment segment) {
        try {
            segment.closeIdle();
        } catch (IOException e) {
            context.dir().fail("closing files of " + context.partition(), e);
        }
    }

    /** Closes the segment that is being read. */
    void close() {
        if (currentBatches != null) {
            currentBatches.close();
            currentBatches = null;
        }
    }
}
