package io.moldau.broker.log;

import io.moldau.broker.log.checkpoint.AbortCountsFile;
import io.moldau.broker.log.checkpoint.LeaderEpochFile;
import io.moldau.broker.log.checkpoint.PartitionMetadataFile;
import io.moldau.broker.log.checkpoint.QuarantineFile;
import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.segment.Segment;
import io.moldau.broker.log.segment.SegmentExtent;
import io.moldau.broker.log.segment.SegmentFiles;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** A hash of the names, sizes and times of a log's files, which shows a change without opening any. Blocks. */
public final class LogFingerprint {
    /** In place of a fingerprint. */
    public static final long NONE = 0;

    /** How long after the broker's reading of its clock an append may have reached the file. */
    private static final long APPEND_MS = 1_000;

    private final Map<String, Long> sizes = new HashMap<>();
    private long hash;

    private LogFingerprint(Disk disk, String directory) throws IOException {
        for (String name : disk.list(directory)) {
            String path = directory + "/" + name;
            long size = disk.size(path);
            sizes.put(name, size);
            hash += mix(mix(mix(name.hashCode()) + size) + disk.lastModifiedMs(path));
        }
    }

    private static long mix(long value) {
        long product = (value ^ (value >>> 32)) * 0x9E3779B97F4A7C15L;
        return product ^ (product >>> 29);
    }

    /** The fingerprint of a partition's directory, or {@link #NONE} if it cannot be read. */
    public static long of(Disk disk, String directory) {
        try {
            return new LogFingerprint(disk, directory).hash;
        } catch (IOException e) {
            return NONE;
        }
    }

    /**
     * The same, if the directory has just the files of these segments and snapshots. An operator may have changed it beside
     * the running broker, and only the {@link LogLoader} can judge that.
     */
    static long ofMatching(Disk disk, String directory, List<Segment> segments, List<Long> snapshots) {
        try {
            var found = new LogFingerprint(disk, directory);
            Segment active = segments.get(segments.size() - 1);
            found.sizes.remove(AbortCountsFile.NAME);
            found.sizes.remove(QuarantineFile.NAME);
            boolean matches = found.take(PartitionMetadataFile.NAME, 1)
                    && found.take(LeaderEpochFile.NAME, segments.get(0).sizeInBytes() > 0 ? 1 : SegmentExtent.NO_FILE)
                    && segments.stream().map(Segment::extent).allMatch(found::take)
                    && snapshots.stream()
                            .allMatch(offset -> found.take(SegmentFiles.name(offset, SegmentFiles.SNAPSHOT), 1))
                    && found.sizes.isEmpty()
                    && (active.sizeInBytes() == 0
                            || disk.lastModifiedMs(active.logPath()) <= active.lastAppendMs() + APPEND_MS);
            return matches ? found.hash : NONE;
        } catch (IOException e) {
            return NONE;
        }
    }

    private boolean take(SegmentExtent segment) {
        long base = segment.baseOffset();
        return Objects.equals(sizes.remove(SegmentFiles.name(base, SegmentFiles.LOG)), segment.logBytes())
                && take(SegmentFiles.name(base, SegmentFiles.OFFSET_INDEX), segment.offsetIndexBytes())
                && take(SegmentFiles.name(base, SegmentFiles.TIME_INDEX), segment.timeIndexBytes())
                && take(SegmentFiles.name(base, SegmentFiles.TXN_INDEX), segment.transactionIndexBytes());
    }

    /** Crosses a file off, and returns whether it has at least that size. */
    private boolean take(String name, long minBytes) {
        return Objects.requireNonNullElse(sizes.remove(name), SegmentExtent.NO_FILE) >= minBytes;
    }
}
