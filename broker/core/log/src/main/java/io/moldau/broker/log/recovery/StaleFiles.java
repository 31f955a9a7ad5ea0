package io.moldau.broker.log.recovery;

import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.disk.Disk.Access;
import io.moldau.broker.log.disk.DiskFile;
import io.moldau.broker.log.segment.BatchCursor;
import io.moldau.broker.log.segment.CorruptSegmentException;
import io.moldau.broker.log.segment.OffsetRange;
import io.moldau.broker.log.segment.SegmentFiles;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Clears a partition directory of the files that an interrupted run left. Files that are marked for deletion or are
 * incomplete are deleted; segments that the cleaner had completed replace the old ones.
 */
public final class StaleFiles {
    private static final Logger LOG = LoggerFactory.getLogger(StaleFiles.class);

    private final Disk disk;
    private final String directory;
    private final BatchCursor cursor;

    /** The names in the directory, updated with each deletion and renaming: listing a directory is slow. */
    private final Set<String> names = new TreeSet<>();

    private final List<OffsetRange> missing = new ArrayList<>();

    private long firstIndexed = Long.MAX_VALUE;
    private boolean wasDeleting;
    private boolean lacksLastSegment;

    public StaleFiles(Disk disk, String directory, BatchCursor cursor) {
        this.disk = disk;
        this.directory = directory;
        this.cursor = cursor;
    }

    /**
     * Clears the directory.
     *
     * @param trusted the offsets whose segments must exist: not deleted, and not lost in a crash
     * @return the names of the files that are left
     */
    public Set<String> clear(OffsetRange trusted) throws IOException {
        names.addAll(disk.list(directory));
        findMissing(trusted);
        long firstUnfinished = Long.MAX_VALUE;
        for (String name : names) {
            if (name.endsWith(SegmentFiles.CLEANED)) {
                firstUnfinished = Math.min(firstUnfinished, baseOffset(name, SegmentFiles.CLEANED));
            }
        }
        // Each kind of file explains the kind before it to the next start, should this one be killed.
        deleteLeftovers(SegmentFiles.SWAP, firstUnfinished);
        deleteLeftovers(SegmentFiles.CLEANED, 0);
        finishSwaps();
        examineHead(trusted.start());
        deleteOrphans();
        deleteLeftovers(SegmentFiles.DELETED, 0);
        deleteLeftovers(SegmentFiles.TEMPORARY, 0);
        return names;
    }

    private void deleteLeftovers(String suffix, long fromOffset) throws IOException {
        for (String name : List.copyOf(names)) {
            if (name.endsWith(suffix) && baseOffset(name, suffix) >= fromOffset) {
                LOG.info("Deleting {}/{}, left by an earlier run", directory, name);
                delete(name);
            }
        }
    }

    /** The offsets of the sealed segments whose index {@link #clear} found without their records. */
    public List<OffsetRange> missing() {
        return missing;
    }

    /** The lowest base offset of an index that {@link #clear} found, or {@code MAX_VALUE}. */
    public long firstIndexed() {
        return firstIndexed;
    }

    /** Whether the last run was itself removing trusted offsets below the first segment when it ended. */
    public boolean wasDeleting() {
        return wasDeleting;
    }

    /** Whether {@link #clear} found an index beyond the last segment, whose records the last run was not deleting. */
    public boolean lacksLastSegment() {
        return lacksLastSegment;
    }

    private void examineHead(long trustedStart) throws IOException {
        NavigableSet<Long> logs = logs();
        if (logs.isEmpty() || logs.first() <= trustedStart) {
            return;
        }
        String deleted = SegmentFiles.LOG + SegmentFiles.DELETED;
        long lastDeleted = -1;
        for (String name : names) {
            firstIndexed = Math.min(
                    firstIndexed,
                    SegmentFiles.offsetOf(name, SegmentFiles.OFFSET_INDEX).orElse(Long.MAX_VALUE));
            long base = SegmentFiles.offsetOf(name, deleted).orElse(-1);
            lastDeleted = base < logs.first() ? Math.max(lastDeleted, base) : lastDeleted;
        }
        wasDeleting =
                lastDeleted >= trustedStart || (lastDeleted >= 0 && endOffset(lastDeleted, deleted) > trustedStart);
    }

    private void findMissing(OffsetRange trusted) throws IOException {
        if (names.stream().anyMatch(name -> name.endsWith(SegmentFiles.SWAP))) {
            return;
        }
        NavigableSet<Long> logs = logs();
        for (String name : List.copyOf(names)) {
            long base = SegmentFiles.offsetOf(name, SegmentFiles.OFFSET_INDEX).orElse(Long.MAX_VALUE);
            Long next = logs.ceiling(base);
            if (next == null || next == base || !trusted.contains(OffsetRange.of(next - 1))) {
                continue;
            }
            String log = SegmentFiles.name(base, SegmentFiles.LOG);
            if (!names.contains(log + SegmentFiles.DELETED)) {
                LOG.error("{}/{} is missing", directory, log);
                missing.add(new OffsetRange(base, next));
                if (base < logs.first()) {
                    // An empty segment keeps the log start offset: followers would adopt a higher one, and delete
                    // their copies. With the time of the next segment, it does not delay retention.
                    String path = directory + "/" + log;
                    disk.open(path, Access.WRITE).close();
                    disk.setLastModifiedMs(
                            path, disk.lastModifiedMs(SegmentFiles.path(directory, next, SegmentFiles.LOG)));
                    names.add(log);
                }
            }
        }
    }

    /** A segment that the cleaner had completed replaces every segment that its offsets cover. */
    private void finishSwaps() throws IOException {
        var swapped = new ArrayList<Long>();
        for (String name : names) {
            SegmentFiles.offsetOf(name, SegmentFiles.LOG + SegmentFiles.SWAP).ifPresent(swapped::add);
        }
        for (long base : swapped) {
            long end = endOffset(base, SegmentFiles.LOG + SegmentFiles.SWAP);
            for (long replaced : logs()) {
                if (replaced >= base && replaced < end) {
                    for (String suffix : SegmentFiles.SEGMENT_SUFFIXES) {
                        delete(SegmentFiles.name(replaced, suffix));
                    }
                }
            }
        }
        for (String name : List.copyOf(names)) {
            if (name.endsWith(SegmentFiles.SWAP)) {
                String target = name.substring(0, name.length() - SegmentFiles.SWAP.length());
                LOG.info("Replacing {}/{} by what the cleaner made of it", directory, target);
                disk.rename(directory + "/" + name, directory + "/" + target);
                names.remove(name);
                names.add(target);
            }
        }
    }

    private long endOffset(long base, String suffix) throws IOException {
        String path = SegmentFiles.path(directory, base, suffix);
        long end = base + 1;
        try (DiskFile file = disk.open(path, Access.READ)) {
            cursor.start(file, 0, file.size());
            while (cursor.next()) {
                end = cursor.batch().nextOffset();
            }
        } catch (CorruptSegmentException e) {
            LOG.warn("A segment that an earlier run has left is damaged: {}", e.getMessage());
        } finally {
            cursor.stop();
        }
        return end;
    }

    /** Deletes indexes without a segment. */
    private void deleteOrphans() throws IOException {
        NavigableSet<Long> logs = logs();
        for (String name : List.copyOf(names)) {
            for (String suffix : SegmentFiles.SEGMENT_SUFFIXES) {
                OptionalLong base = SegmentFiles.offsetOf(name, suffix);
                if (base.isPresent() && !logs.contains(base.getAsLong())) {
                    LOG.warn("Deleting {}/{}: its segment is gone", directory, name);
                    lacksLastSegment |= logs.higher(base.getAsLong()) == null
                            && !names.contains(
                                    SegmentFiles.name(base.getAsLong(), SegmentFiles.LOG + SegmentFiles.DELETED));
                    delete(name);
                }
            }
        }
    }

    private NavigableSet<Long> logs() {
        var logs = new TreeSet<Long>();
        for (String name : names) {
            SegmentFiles.offsetOf(name, SegmentFiles.LOG).ifPresent(logs::add);
        }
        return logs;
    }

    private void delete(String name) throws IOException {
        disk.delete(directory + "/" + name);
        names.remove(name);
    }

    /** The offset in a name with this suffix, or {@code MAX_VALUE} if it has none. */
    private static long baseOffset(String name, String end) {
        String rest = name.substring(0, name.length() - end.length());
        for (String suffix : SegmentFiles.SEGMENT_SUFFIXES) {
            OptionalLong offset = SegmentFiles.offsetOf(rest, suffix);
            if (offset.isPresent()) {
                return offset.getAsLong();
            }
        }
        return Long.MAX_VALUE;
    }
}
