package io.moldau.cli.log;

import io.moldau.broker.log.checkpoint.MalformedFileException;
import io.moldau.broker.log.checkpoint.WholeFile;
import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.disk.Disk.Access;
import io.moldau.broker.log.disk.DiskFile;
import io.moldau.broker.log.index.OffsetIndex;
import io.moldau.broker.log.index.TimeIndex;
import io.moldau.broker.log.producer.ActiveProducer;
import io.moldau.broker.log.producer.CorruptSnapshotException;
import io.moldau.broker.log.producer.ProducerStates;
import io.moldau.broker.log.segment.AbortedTransaction;
import io.moldau.broker.log.segment.BatchChecksum;
import io.moldau.broker.log.segment.BatchCursor;
import io.moldau.broker.log.segment.CorruptSegmentException;
import io.moldau.broker.log.segment.Segment;
import io.moldau.broker.log.segment.SegmentFiles;
import io.moldau.cli.common.Failure;
import io.moldau.protocol.record.ControlRecord;
import io.moldau.protocol.record.InvalidBatchException;
import io.moldau.protocol.record.LogRecord;
import io.moldau.protocol.record.RecordBatch;
import io.moldau.protocol.record.RecordReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads one file of a partition directory, and passes its entries to a sink. */
public final class FileDump {

    private static final int WINDOW_BYTES = 256 << 10;

    /** Limit on the records of one batch, compressed and not. */
    public static final int MAX_BATCH_BYTES = 128 << 20;

    /** Takes the entries of a file, in their order. A batch and its records are valid during the call only. */
    public interface Sink {

        /** The header of a batch. */
        default void batch(RecordBatch batch, long position, boolean valid) {}

        /**
         * A record of the last batch.
         *
         * @param marker the content of a control record; null for data
         */
        default void record(RecordBatch batch, LogRecord record, @Nullable ControlRecord marker) {}

        /** The records of the last batch, or the rest of them, cannot be read. */
        default void unreadable(String reason) {}

        /** An entry of an offset index: the batch that ends with this offset begins at the position. */
        default void offset(long offset, int position) {}

        /** An entry of a time index. */
        default void timestamp(long timestampMs, long offset) {}

        /** An entry of a transaction index. */
        default void aborted(AbortedTransaction transaction) {}

        /** An entry of a producer snapshot. */
        default void producer(ActiveProducer producer) {}
    }

    private final Disk directory;
    private final String name;
    private final Sink sink;

    /** @param name of the file in the directory */
    public FileDump(Disk directory, String name, Sink sink) {
        this.directory = directory;
        this.name = name;
        this.sink = sink;
    }

    /**
     * Reads the file.
     *
     * @param from batches that end before this offset are skipped
     * @param maxBytes how much to read of a segment
     * @return what is wrong with the rest of the file, or null
     */
    public @Nullable String run(long from, long maxBytes, boolean withRecords) throws IOException {
        for (String suffix : SegmentFiles.SEGMENT_SUFFIXES) {
            var base = SegmentFiles.offsetOf(name, suffix);
            if (base.isPresent()) {
                return switch (suffix) {
                    case SegmentFiles.LOG -> batches(from, maxBytes, withRecords);
                    case SegmentFiles.OFFSET_INDEX -> offsets(base.getAsLong());
                    case SegmentFiles.TIME_INDEX -> times(base.getAsLong());
                    default -> transactions(base.getAsLong());
                };
            }
        }
        if (SegmentFiles.offsetOf(name, SegmentFiles.SNAPSHOT).isPresent()) {
            return producers();
        }
        throw new Failure(
                name + " is no file of a log: these end with .log, .index, .timeindex, .txnindex or .snapshot");
    }

    /** The name of a batch's codec, whose id may be invalid in a corrupt batch. */
    public static String codec(RecordBatch batch) {
        try {
            return batch.compression().configName();
        } catch (InvalidBatchException e) {
            return "unknown";
        }
    }

    private @Nullable String batches(long from, long maxBytes, boolean withRecords) throws IOException {
        var cursor = new BatchCursor(WINDOW_BYTES);
        var checksum = new BatchChecksum(WINDOW_BYTES);
        try (DiskFile file = directory.open(name, Access.READ);
                RecordReader reader = new RecordReader(MAX_BATCH_BYTES)) {
            cursor.start(file, 0, Math.min(file.size(), maxBytes));
            while (cursor.next()) {
                RecordBatch batch = cursor.batch();
                if (batch.lastOffset() >= from) {
                    boolean valid = cursor.isCrcValid(checksum);
                    sink.batch(batch, cursor.position(), valid);
                    if (withRecords && valid) {
                        records(file, cursor, reader);
                    }
                }
            }
            return cursor.hasRest() && file.size() <= maxBytes
                    ? "the batch at position " + cursor.nextPosition() + " is cut off"
                    : null;
        } catch (CorruptSegmentException e) {
            return e.reason() + " at position " + e.position();
        }
    }

    private void records(DiskFile file, BatchCursor cursor, RecordReader reader) throws IOException {
        if (cursor.sizeInBytes() > MAX_BATCH_BYTES) {
            sink.unreadable("the batch has more than " + MAX_BATCH_BYTES + " bytes");
            return;
        }
        ByteBuffer bytes = ByteBuffer.allocate(cursor.sizeInBytes());
        file.read(bytes, cursor.position());
        RecordBatch batch = new RecordBatch().wrapStored(bytes.flip(), 0);
        try {
            for (Iterator<LogRecord> all = reader.read(batch); all.hasNext(); ) {
                LogRecord record = all.next();
                sink.record(batch, record, batch.isControl() ? ControlRecord.read(batch, reader) : null);
            }
        } catch (InvalidBatchException e) {
            sink.unreadable(String.valueOf(e.getMessage()));
        }
    }

    /** The entries of an index up to its unused tail, which is filled with zeros while the segment is active. */
    private @Nullable String offsets(long base) throws IOException {
        OffsetIndex index = OffsetIndex.load(directory, name, base, 0);
        for (int i = 0; i < index.entries() && index.position(i) > 0; i++) {
            sink.offset(index.lastOffset(i), index.position(i));
        }
        index.close();
        return null;
    }

    private @Nullable String times(long base) throws IOException {
        TimeIndex index = TimeIndex.load(directory, name, base, 0);
        for (int i = 0; i < index.entries() && index.timestamp(i) > 0; i++) {
            sink.timestamp(index.timestamp(i), index.offset(i));
        }
        index.close();
        return null;
    }

    private @Nullable String transactions(long base) throws IOException {
        var segment = Segment.load(directory, ".", base, base, 0);
        List<AbortedTransaction> aborted = new ArrayList<>();
        try {
            segment.transactions().collect(0, Long.MAX_VALUE, aborted);
        } catch (CorruptSegmentException e) {
            return e.reason() + " at position " + e.position();
        } finally {
            segment.abandon();
        }
        aborted.forEach(sink::aborted);
        return null;
    }

    private @Nullable String producers() throws IOException {
        var producers = new ProducerStates(Integer.MAX_VALUE);
        try {
            producers.restore(WholeFile.read(directory, name));
        } catch (CorruptSnapshotException | MalformedFileException e) {
            return e.getMessage();
        }
        producers.describe().forEach(sink::producer);
        return null;
    }
}
