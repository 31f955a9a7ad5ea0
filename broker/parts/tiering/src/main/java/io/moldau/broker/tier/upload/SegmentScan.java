package io.moldau.broker.tier.upload;

import io.moldau.broker.log.checkpoint.EpochStart;
import io.moldau.broker.log.disk.DiskFile;
import io.moldau.broker.log.index.TimeIndex;
import io.moldau.broker.log.producer.ProducerStates;
import io.moldau.broker.log.segment.AbortedTransaction;
import io.moldau.broker.log.segment.BatchChecksum;
import io.moldau.broker.log.segment.BatchCursor;
import io.moldau.broker.log.segment.CorruptSegmentException;
import io.moldau.broker.log.segment.OffsetRange;
import io.moldau.broker.tier.bucket.RemoteSegment;
import io.moldau.protocol.record.RecordBatch;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Verifies the batches that become a remote segment, and builds its indexes. Blocks; for one thread at a time, and used
 * once.
 */
final class SegmentScan {
    /** A reader downloads larger ranges anyway, and the indexes of a GiB have 320 KiB. */
    private static final int INDEX_INTERVAL_BYTES = 64 * 1024;

    /** A step occupies a background thread, for which flushes may wait. */
    private static final int STEP_BYTES = 4 << 20;

    private static final int WINDOW_BYTES = 256 * 1024;

    private final DiskFile file;
    private final long startPosition;
    private final OffsetRange offsets;
    private final Predicate<RecordBatch> hasWrongEpoch;
    private final @Nullable ProducerStates producers;
    private final BatchCursor cursor = new BatchCursor(WINDOW_BYTES);
    private final BatchChecksum checksum = new BatchChecksum(INDEX_INTERVAL_BYTES);
    private final ByteBuffer buffer = ByteBuffer.allocate(INDEX_INTERVAL_BYTES);
    private final CRC32C crc = new CRC32C();
    private final ByteArrayOutputStream offsetIndex = new ByteArrayOutputStream();
    private final ByteArrayOutputStream timeIndex = new ByteArrayOutputStream();
    private final List<EpochStart> epochs = new ArrayList<>();
    private final List<AbortedTransaction> abortedTransactions = new ArrayList<>();
    private long baseOffset;
    private long nextOffset;
    private int sizeInBytes;
    private int indexedPosition;
    private long maxTimestamp = RecordBatch.NO_TIMESTAMP;
    private long offsetOfMaxTimestamp;
    private long indexedTimestamp = RecordBatch.NO_TIMESTAMP;

    /**
     * Prepares a scan from a batch's position.
     *
     * @param offsets the first batch may begin below them; the scan ends with them, or at {@code endPosition}
     * @param producers takes the batches, if the snapshot has to be built
     */
    SegmentScan(
            DiskFile file,
            long startPosition,
            long endPosition,
            OffsetRange offsets,
            Predicate<RecordBatch> hasWrongEpoch,
            @Nullable ProducerStates producers) {
        this.file = file;
        this.startPosition = startPosition;
        this.offsets = offsets;
        this.hasWrongEpoch = hasWrongEpoch;
        this.producers = producers;
        this.baseOffset = offsets.start();
        this.nextOffset = offsets.start();
        cursor.start(file, startPosition, endPosition);
    }

    /**
     * Reads a few MiB.
     *
     * @return whether more is left
     * @throws CorruptSegmentException at damage
     */
    boolean step() throws IOException {
        int from = sizeInBytes;
        boolean more = true;
        while (more && sizeInBytes - from < STEP_BYTES) {
            more = nextOffset < offsets.end() && cursor.next();
            if (more) {
                add(cursor.wholeBatch());
            }
        }
        for (long at = from; at < sizeInBytes; at += buffer.capacity()) {
            file.read(buffer.clear().limit((int) Math.min(buffer.capacity(), sizeInBytes - at)), startPosition + at);
            crc.update(buffer.flip());
        }
        if (!more) {
            if (sizeInBytes == 0 || (nextOffset < offsets.end() && cursor.hasRest())) {
                throw damage("the batch at offset " + nextOffset + " is cut off");
            }
            indexTime();
        }
        return more;
    }

    private void add(RecordBatch batch) throws IOException {
        if (!cursor.isCrcValid(checksum)) {
            throw damage("the checksum of the batch at offset " + nextOffset + " is wrong");
        } else if ((sizeInBytes == 0 ? batch.lastOffset() < nextOffset : !batch.follows(nextOffset))
                || batch.lastOffset() >= offsets.end()) {
            throw damage("offset " + batch.baseOffset() + " cannot follow " + (nextOffset - 1));
        } else if (hasWrongEpoch.test(batch)) {
            throw damage("the batch at offset " + nextOffset + " has another leader epoch than the log has noted");
        }
        if (sizeInBytes == 0) {
            baseOffset = Math.min(baseOffset, batch.baseOffset());
        }
        if (batch.maxTimestamp() > maxTimestamp) {
            maxTimestamp = batch.maxTimestamp();
            offsetOfMaxTimestamp = batch.lastOffset();
        }
        if (sizeInBytes == 0 || sizeInBytes - indexedPosition >= INDEX_INTERVAL_BYTES) {
            indexedPosition = sizeInBytes;
            offsetIndex.writeBytes(ByteBuffer.allocate(Long.BYTES)
                    .putInt(relative(batch.lastOffset()))
                    .putInt(sizeInBytes)
                    .array());
            indexTime();
        }
        AbortedTransaction ended = producers == null ? null : producers.appended(batch);
        if (ended != null) {
            abortedTransactions.add(ended);
        }
        SegmentChain.note(epochs, batch.partitionLeaderEpoch(), batch.baseOffset());
        sizeInBytes += cursor.sizeInBytes();
        nextOffset = batch.nextOffset();
    }

    private void indexTime() {
        if (maxTimestamp > indexedTimestamp) {
            indexedTimestamp = maxTimestamp;
            timeIndex.writeBytes(ByteBuffer.allocate(TimeIndex.ENTRY_BYTES)
                    .putLong(maxTimestamp)
                    .putInt(relative(offsetOfMaxTimestamp))
                    .array());
        }
    }

    /** Only the gaps of a log that was compacted can reach the limit; its readers then walk further. */
    private int relative(long offset) {
        return (int) Math.min(Integer.MAX_VALUE, offset - baseOffset);
    }

    private CorruptSegmentException damage(String reason) {
        return new CorruptSegmentException(String.valueOf(file), startPosition + sizeInBytes, reason);
    }

    /** The offsets after the last batch; often none. */
    OffsetRange gapAtEnd() {
        return offsets.from(nextOffset);
    }

    long baseOffset() {
        return baseOffset;
    }

    RemoteSegment describe(String name, long lastAppendMs, int aborted) {
        return new RemoteSegment(
                name,
                baseOffset,
                offsets.end() == Long.MAX_VALUE ? nextOffset : offsets.end(),
                sizeInBytes,
                maxTimestamp,
                lastAppendMs,
                crc.getValue(),
                aborted,
                List.of());
    }

    /** The leader epochs of the batches. */
    List<EpochStart> epochs() {
        return epochs;
    }

    /** The transactions that the batches abort; none for a scan without producers. */
    List<AbortedTransaction> aborted() {
        return abortedTransactions;
    }

    byte[] offsetIndex() {
        return offsetIndex.toByteArray();
    }

    byte[] timeIndex() {
        return timeIndex.toByteArray();
    }
}
