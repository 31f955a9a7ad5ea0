package io.moldau.broker.log.recovery;

import io.moldau.broker.log.checkpoint.LastShutdown;
import io.moldau.broker.log.checkpoint.LeaderEpochFile;
import io.moldau.broker.log.checkpoint.MalformedFileException;
import io.moldau.broker.log.checkpoint.PartitionMetadataFile;
import io.moldau.broker.log.checkpoint.TierFile;
import io.moldau.broker.log.checkpoint.WholeFile;
import io.moldau.broker.log.directory.LogDir;
import io.moldau.broker.log.directory.PartitionDirectory;
import io.moldau.broker.log.producer.CorruptSnapshotException;
import io.moldau.broker.log.producer.ProducerStates;
import io.moldau.broker.log.segment.BatchCursor;
import io.moldau.broker.log.segment.CorruptSegmentException;
import io.moldau.broker.log.segment.Segment;
import io.moldau.broker.log.segment.SegmentFiles;
import io.moldau.protocol.api.TopicPartition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Reads every file of a partition, changes none, and says what a broker would do about each defect. It applies the
 * rules of log recovery, also to the files that recovery skips.
 *
 * <p>A broker may use the directory meanwhile: an unfinished write does not count as damage. Blocks. For one thread at
 * a time.
 */
public final class PartitionCheck {
    private static final String REBUILT = "a broker builds it anew from the segment at its next start";
    private static final String MISLEADING =
            "a broker trusts it at its start, and may miss records that it looks up. Stop"
                    + " the broker and delete the file: the next start builds it anew";

    private final LogDir dir;
    private final boolean clean;
    private final SegmentRecovery recovery = new SegmentRecovery();
    private final List<Damage> findings = new ArrayList<>();
    private long bytes;

    /** @param lastShutdown how the last run on the directory ended; {@link LastShutdown#KILLED} while a broker runs */
    public PartitionCheck(LogDir dir, LastShutdown lastShutdown) {
        this.dir = dir;
        this.clean = lastShutdown == LastShutdown.CLEAN;
    }

    /** The bytes of records read so far. */
    public long bytes() {
        return bytes;
    }

    /** What is wrong with the files of a partition, in the order of their offsets. */
    public List<Damage> check(TopicPartition partition) throws IOException {
        findings.clear();
        String directory = PartitionDirectory.nameOf(partition);
        List<String> names = dir.disk().list(directory);
        checkSegments(partition, directory, offsets(names, SegmentFiles.LOG));
        for (long offset : offsets(names, SegmentFiles.SNAPSHOT)) {
            String path = SegmentFiles.path(directory, offset, SegmentFiles.SNAPSHOT);
            checkWhole(
                    path,
                    "a broker deletes it at its next start, and reads the log instead",
                    () -> new ProducerStates(Integer.MAX_VALUE).restore(WholeFile.read(dir.disk(), path)));
        }
        checkWhole(
                directory + "/" + LeaderEpochFile.NAME,
                "a broker builds it anew from the log at its next start",
                () -> LeaderEpochFile.read(dir.disk(), directory));
        checkWhole(
                directory + "/" + PartitionMetadataFile.NAME,
                "a broker takes the topic id from the controller and writes the file anew",
                () -> PartitionMetadataFile.read(dir.disk(), directory));
        if (names.contains(TierFile.NAME)) {
            checkWhole(
                    directory + "/" + TierFile.NAME,
                    "a broker takes the start of the tiered log from its checkpoint",
                    () -> TierFile.read(dir.disk(), directory));
        }
        return List.copyOf(findings);
    }

    private static NavigableSet<Long> offsets(List<String> names, String suffix) {
        var offsets = new TreeSet<Long>();
        names.forEach(name -> SegmentFiles.offsetOf(name, suffix).ifPresent(offsets::add));
        return offsets;
    }

    /** The reading of a small file, which fails if the file is damaged. */
    private interface FileRead {
        void run() throws IOException, MalformedFileException, CorruptSnapshotException;
    }

    private void checkWhole(String path, String consequence, FileRead read) throws IOException {
        try {
            read.run();
        } catch (MalformedFileException | CorruptSnapshotException e) {
            String reason = String.valueOf(e.getMessage());
            findings.add(new Damage(
                    path, 0, reason.startsWith(path) ? reason.substring(path.length() + 2) : reason, consequence));
        }
    }

    private void checkSegments(TopicPartition partition, String directory, NavigableSet<Long> bases)
            throws IOException {
        long recoveryPoint = dir.recoveryPoints().get(partition, 0);
        // Compaction leaves gaps between offsets.
        boolean compacted = dir.cleanerOffsets().get(partition, 0) > 0;
        for (long base : bases) {
            Long next = bases.higher(base);
            Segment segment = Segment.load(dir.disk(), directory, base, next == null ? base : next, 0);
            try (var indexes = new IndexCheck(dir.disk(), directory, base, next == null)) {
                boolean isRead = recovery.isUnsafe(segment, next == null, clean, recoveryPoint);
                End end = walk(segment, next, next != null || compacted, indexes);
                bytes += end.position();
                if (end.defect() != null) {
                    int laterSegments = bases.tailSet(base, false).size();
                    findings.add(new Damage(
                            segment.logPath(),
                            end.position(),
                            end.defect() + " (offset " + end.offset() + ")",
                            isRead
                                    ? truncationAdvice(segment.sizeInBytes() - end.position(), laterSegments)
                                    : repairAdvice(end.offset())));
                } else if (end.position() > 0) {
                    indexes.end(end.offset());
                    String consequence = isRead || !segment.indexesPlausible() ? REBUILT : MISLEADING;
                    addIndex(directory, base, SegmentFiles.OFFSET_INDEX, indexes.offsetsDefect(), consequence);
                    addIndex(directory, base, SegmentFiles.TIME_INDEX, indexes.timesDefect(), consequence);
                }
                segment.transactions().check();
                if (!segment.transactions().isComplete()) {
                    addIndex(directory, base, SegmentFiles.TXN_INDEX, "an entry is no aborted transaction", REBUILT);
                }
            } finally {
                recovery.cursor().stop();
                segment.abandon();
            }
        }
    }

    private void addIndex(String directory, long base, String suffix, @Nullable String defect, String consequence) {
        if (defect != null) {
            findings.add(new Damage(SegmentFiles.path(directory, base, suffix), 0, defect, consequence));
        }
    }

    /**
     * The end of the valid batches of a segment.
     *
     * @param defect what is wrong after them, or null
     */
    private record End(long position, long offset, @Nullable String defect) {}

    private End walk(Segment segment, @Nullable Long next, boolean gapAtEndAllowed, IndexCheck indexes)
            throws IOException {
        BatchCursor cursor = recovery.cursor();
        long offset = segment.baseOffset();
        End gap = null;
        segment.start(cursor, 0, segment.sizeInBytes());
        try {
            while (cursor.next()) {
                String defect = recovery.defect(segment, offset, next == null ? Long.MAX_VALUE : next);
                if (defect != null) {
                    return gap != null && defect.equals(SegmentRecovery.OFFSET_USED_BEFORE)
                            ? gap
                            : new End(cursor.position(), offset, defect);
                }
                gap = cursor.batch().baseOffset() > offset
                        ? new End(cursor.position(), offset, SegmentRecovery.MISSING_OFFSETS)
                        : null;
                indexes.add(cursor.batch(), cursor.position());
                offset = cursor.batch().nextOffset();
            }
        } catch (CorruptSegmentException e) {
            return new End(e.position(), offset, e.reason());
        }
        if (gap != null && !gapAtEndAllowed) {
            return gap;
        }
        boolean unfinished = next == null && !clean && recovery.isRestTorn();
        return new End(cursor.nextPosition(), offset, cursor.hasRest() && !unfinished ? SegmentRecovery.CUT_OFF : null);
    }

    private static String truncationAdvice(long lostBytes, int laterSegments) {
        return "a broker cuts the log here at its next start, by " + lostBytes + " bytes"
                + (laterSegments == 0 ? "" : " and " + laterSegments + " later segments")
                + ", and copies what is missing from the leader; without another replica it is lost";
    }

    private static String repairAdvice(long offset) {
        return "a broker does not read this at its start. A consumer that reads from offset " + offset
                + " gets an error, or bytes whose checksum is wrong. moldau log audit fetches a sealed segment"
                + " again from a healthy replica";
    }
}
