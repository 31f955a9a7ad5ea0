package io.moldau.broker.maintenance.downgrade;

import io.moldau.broker.coordinator.CheckpointFile;
import io.moldau.broker.coordinator.group.record.GroupRecord.OffsetTombstone;
import io.moldau.broker.coordinator.group.record.GroupRecordFormat;
import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.segment.SegmentDraft;
import io.moldau.broker.log.segment.SegmentFiles;
import io.moldau.protocol.record.BatchFilter;
import io.moldau.protocol.record.Codecs;
import io.moldau.protocol.record.Compression;
import io.moldau.protocol.record.RecordBatch;
import io.moldau.protocol.record.RecordBatchBuilder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Writes the segments of a coordinator's log again, so that a release of Kafka loads them: without the records of groups
 * that stop it, and with transactions in version 0. Each batch keeps its offsets and its leader epoch, if necessary
 * without records, so the other replicas see no divergence.
 *
 * <p>One rename replaces a segment, and the oldest goes first, so no record outlives its tombstone. After a crash at any
 * point the log has the state that it had, and a second run does the rest.
 */
public final class Downgrade {
    private static final int MAX_INDEX_BYTES = 10 << 20;
    private static final int INDEX_INTERVAL_BYTES = 4096;

    private final LogSurvey log;
    private final Disk disk;
    private final BatchFilter records;

    private Downgrade(LogSurvey log, BatchFilter records) {
        this.log = log;
        this.disk = log.disk;
        this.records = records;
    }

    /**
     * Makes a log loadable, at the cost of its {@link LogSurvey#groupsInUse}. The caller has held the lock of the log
     * directory since before the survey. Blocks; durable on return.
     */
    public static void run(LogSurvey log) throws IOException {
        if (log.isLoadable()) {
            return;
        }
        try (var records = new BatchFilter(LogSurvey.MAX_BATCH_BYTES)) {
            var downgrade = new Downgrade(log, records);
            downgrade.deleteCheckpoints();
            for (long segment : log.segments) {
                downgrade.writeDraft(segment);
                downgrade.putInPlace(segment);
            }
        }
    }

    /** A checkpoint would bring back the records whose tombstones are gone. */
    private void deleteCheckpoints() throws IOException {
        for (String name : disk.list(log.directory)) {
            if (name.endsWith(CheckpointFile.SUFFIX)) {
                disk.delete(log.directory + "/" + name);
            }
        }
        disk.syncDirectory(log.directory);
    }

    private void writeDraft(long segment) throws IOException {
        SegmentDraft draft = SegmentDraft.create(
                disk, log.directory, segment, MAX_INDEX_BYTES, INDEX_INTERVAL_BYTES, LogSurvey.BUFFER_BYTES);
        try {
            log.read(segment, false, batch -> copy(batch, draft));
            draft.finish(disk.lastModifiedMs(path(segment, SegmentFiles.LOG)));
        } catch (IOException e) {
            try {
                draft.discard();
            } catch (IOException second) {
                e.addSuppressed(second);
            }
            throw e;
        }
    }

    private void copy(RecordBatch batch, SegmentDraft draft) throws IOException {
        boolean changes = false;
        long lastKept = -1;
        for (records.open(batch); !batch.isControl() && records.next(); ) {
            NewerRecord kind = NewerRecord.of(log.partition.topic(), records, batch.isLegacy());
            if (kind == null || !kind.stops(log.kafka)) {
                records.keep();
                lastKept = records.offset();
                continue;
            }
            changes = true;
            byte[] value = kind.converted(records);
            if (value != null) {
                records.keepWithValue(value);
            }
        }
        if (!changes) {
            draft.append(batch.buffer().slice(batch.position(), batch.sizeInBytes()));
            return;
        }
        if (records.keptCount() > 0) {
            draft.append(records.write());
        } else if (!batch.isLegacy()) {
            draft.append(records.writeEmpty(batch));
        }
        if (batch.isLegacy() && lastKept < batch.lastOffset()) {
            draft.append(filler(batch));
        }
    }

    /** Formats 0 and 1 have no empty batch: the tombstone of an offset that no group can have keeps the log's end. */
    private ByteBuffer filler(RecordBatch message) {
        byte[] key = new GroupRecordFormat().key(new OffsetTombstone("", "", 0));
        var builder = new RecordBatchBuilder(Compression.NONE, 2 * RecordBatch.HEADER_SIZE, LogSurvey.BUFFER_BYTES);
        builder.tryAppend(Math.max(0, message.maxTimestamp()), ByteBuffer.wrap(key), null, List.of());
        try (var codecs = new Codecs()) {
            ByteBuffer built = builder.build(
                    codecs, RecordBatch.NO_PRODUCER_ID, RecordBatch.NO_PRODUCER_EPOCH, RecordBatch.NO_SEQUENCE);
            RecordBatch batch = new RecordBatch().wrap(built, built.position());
            batch.setBaseOffset(message.lastOffset());
            for (records.open(batch); records.next(); ) {
                records.keep();
            }
            return records.writeMessages(message.magic());
        }
    }

    /**
     * Moldau and Kafka both rebuild the indexes of a segment that has no offset index, so that one goes first and comes
     * last. The index of aborted transactions has only offsets, and stays.
     */
    private void putInPlace(long segment) throws IOException {
        for (String suffix : List.of(SegmentFiles.OFFSET_INDEX, SegmentFiles.TIME_INDEX)) {
            disk.delete(path(segment, suffix));
            disk.syncDirectory(log.directory);
        }
        for (String suffix : List.of(SegmentFiles.LOG, SegmentFiles.TIME_INDEX, SegmentFiles.OFFSET_INDEX)) {
            String draft = path(segment, suffix + SegmentFiles.CLEANED);
            if (disk.exists(draft)) {
                disk.rename(draft, path(segment, suffix));
                disk.syncDirectory(log.directory);
            }
        }
    }

    private String path(long segment, String suffix) {
        return SegmentFiles.path(log.directory, segment, suffix);
    }
}
