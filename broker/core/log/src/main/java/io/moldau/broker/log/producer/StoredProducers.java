package io.moldau.broker.log.producer;

import io.moldau.broker.log.checkpoint.MalformedFileException;
import io.moldau.broker.log.checkpoint.WholeFile;
import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.disk.DiskFile;
import io.moldau.broker.log.segment.BatchChecksum;
import io.moldau.broker.log.segment.BatchCursor;
import io.moldau.broker.log.segment.CorruptSegmentException;
import io.moldau.broker.log.segment.SegmentFiles;
import io.moldau.protocol.record.RecordBatch;
import java.io.IOException;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;

/** The producers of a log that no broker has open. */
public final class StoredProducers {

    private static final int WINDOW_BYTES = 32 * 1024;

    private StoredProducers() {}

    /**
     * The highest producer id in the newest intact snapshot and in the batches after it; -1 without any. Changes
     * nothing, and blocks.
     */
    public static long highestId(Disk disk, String directory, long endOffset) throws IOException {
        NavigableSet<Long> snapshots = new TreeSet<>();
        NavigableSet<Long> segments = new TreeSet<>();
        for (String name : disk.list(directory)) {
            SegmentFiles.offsetOf(name, SegmentFiles.SNAPSHOT).ifPresent(snapshots::add);
            SegmentFiles.offsetOf(name, SegmentFiles.LOG).ifPresent(segments::add);
        }
        long highest = RecordBatch.NO_PRODUCER_ID;
        long covered = 0;
        for (long offset : snapshots.descendingSet()) {
            try {
                String path = SegmentFiles.path(directory, offset, SegmentFiles.SNAPSHOT);
                for (ProducerEntry producer : ProducerSnapshot.read(WholeFile.read(disk, path))) {
                    highest = Math.max(highest, producer.producerId());
                }
                covered = offset;
                break;
            } catch (CorruptSnapshotException | MalformedFileException damaged) {
                // An older snapshot and more batches tell the same.
            }
        }
        if (covered < endOffset) {
            for (long base : segments.tailSet(Objects.requireNonNullElse(segments.floor(covered), 0L))) {
                highest = Math.max(highest, inSegment(disk, SegmentFiles.path(directory, base, SegmentFiles.LOG)));
            }
        }
        return highest;
    }

    private static long inSegment(Disk disk, String path) throws IOException {
        long highest = RecordBatch.NO_PRODUCER_ID;
        try (DiskFile file = disk.open(path, Disk.Access.READ)) {
            var cursor = new BatchCursor(WINDOW_BYTES);
            var checksum = new BatchChecksum(WINDOW_BYTES);
            cursor.start(file, 0, file.size());
            while (cursor.next()) {
                long id = cursor.batch().producerId();
                if (id > highest && cursor.isCrcValid(checksum)) {
                    highest = id;
                }
            }
        } catch (CorruptSegmentException damaged) {
            // The readable batches end here.
        }
        return highest;
    }
}
