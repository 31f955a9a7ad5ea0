package io.moldau.broker.log;

import io.moldau.broker.log.checkpoint.PartitionMetadataFile;
import io.moldau.broker.log.checkpoint.StrayNote;
import io.moldau.broker.log.directory.LogContext;
import io.moldau.broker.log.directory.PartitionDirectory;
import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.recovery.IntactRest;
import io.moldau.broker.log.segment.Segment;
import io.moldau.broker.log.segment.SegmentFiles;
import io.moldau.protocol.wire.Uuid;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The batches and segments behind damage that recovery has found. With them the log would have a hole, but they may be the only copy
 * of acknowledged records, so they become a stray.
 */
final class SeveredSegments {
    private static final Logger LOG = LoggerFactory.getLogger(SeveredSegments.class);

    private SeveredSegments() {}

    /**
     * Moves the records of these segments to a new directory, durably, and leaves their indexes. Blocks.
     *
     * @param rest of the damaged segment; it is copied
     */
    static void setAside(LogContext context, @Nullable Uuid topicId, @Nullable IntactRest rest, List<Segment> severed)
            throws IOException {
        List<Segment> filled =
                severed.stream().filter(segment -> segment.sizeInBytes() > 0).toList();
        if (filled.isEmpty() && rest == null) {
            return;
        }
        Disk disk = context.disk();
        long start = rest != null
                ? rest.baseOffset()
                : filled.stream().mapToLong(Segment::baseOffset).min().orElseThrow();
        String reason = "the log was damaged before offset " + start + ", and these are only the records behind that";
        String stray = PartitionDirectory.strayName(
                context.partition(), context.services().random());
        disk.createDirectory(stray);
        disk.syncDirectory("");
        if (topicId != null) {
            PartitionMetadataFile.write(disk, stray, topicId);
        }
        new StrayNote(context.partition(), context.clock().wallMs(), start, true, reason).write(disk, stray);
        if (rest != null) {
            rest.copyTo(disk, SegmentFiles.path(stray, start, SegmentFiles.LOG));
        }
        for (Segment segment : filled) {
            segment.abandon();
            disk.rename(segment.logPath(), SegmentFiles.path(stray, segment.baseOffset(), SegmentFiles.LOG));
        }
        disk.syncDirectory(stray);
        LOG.warn(
                "A part of {} in {} is set aside as {}: {}. See moldau log strays",
                context.partition(),
                context.dir(),
                stray,
                reason);
    }
}
