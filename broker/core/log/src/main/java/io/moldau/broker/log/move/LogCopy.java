package io.moldau.broker.log.move;

import static io.moldau.broker.log.segment.SegmentFiles.LOG;
import static io.moldau.broker.log.segment.SegmentFiles.SEGMENT_SUFFIXES;

import io.moldau.broker.log.checkpoint.AbortCountsFile;
import io.moldau.broker.log.checkpoint.LeaderEpochFile;
import io.moldau.broker.log.checkpoint.PartitionMetadataFile;
import io.moldau.broker.log.checkpoint.QuarantineFile;
import io.moldau.broker.log.checkpoint.TierFile;
import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.disk.DiskFullException;
import io.moldau.broker.log.move.FileCopier.Stamp;
import io.moldau.broker.log.segment.SegmentExtent;
import io.moldau.broker.log.segment.SegmentFiles;
import java.io.EOFException;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The copy of a log in its future directory. It takes bytes, and reads no batch. Blocks; for one thread at a time.
 *
 * <p>Invariant: the segments here are the beginning of what the log was at some time, without a hole; the last batch may
 * be cut off. So Kafka can continue the copy after any interruption.
 */
public final class LogCopy {

    /** Unforced bytes above this are forced, so that no single force occupies its thread for long. */
    private static final long MAX_UNFORCED_BYTES = 32 << 20;

    /** What a finished segment takes from the budget of a step, for the time of its force. */
    private static final long SEGMENT_COST_BYTES = 256 << 10;

    /** What the copy leaves free on its volume: an append that finds it full takes the log directory offline. */
    private static final long RESERVE_BYTES = 1 << 20;

    /** Files that change in place, so that neither their size nor their time need show it. */
    private static final Set<String> REWRITTEN =
            Set.of(LeaderEpochFile.NAME, QuarantineFile.NAME, AbortCountsFile.NAME, TierFile.NAME);

    private static final List<String> TRANSIENT =
            List.of(SegmentFiles.DELETED, SegmentFiles.CLEANED, SegmentFiles.SWAP, SegmentFiles.TEMPORARY);

    /**
     * How far the copy is.
     *
     * @param bytes of its segments, without their indexes
     * @param endOffset exclusive; within a segment it is estimated from the bytes
     * @param newBytes how many of the bytes the last step has copied
     * @param isCaughtUp whether it has all that the last step asked for
     */
    public record Progress(long bytes, long endOffset, long newBytes, boolean isCaughtUp) {}

    /** The copy of one segment. */
    private static final class Copied {
        private final SegmentExtent origin;

        /** The size of each file, in the order of the suffixes. */
        private final long[] bytes = new long[SEGMENT_SUFFIXES.size()];

        private boolean isDated;

        Copied(SegmentExtent origin) {
            this.origin = origin;
            Arrays.fill(bytes, SegmentExtent.NO_FILE);
        }

        String name(String suffix) {
            return SegmentFiles.name(origin.baseOffset(), suffix);
        }

        long logBytes() {
            return Math.max(0, bytes[0]);
        }
    }

    private final FileCopier files;
    private final List<Copied> segments = new ArrayList<>();

    /** The files that belong to no segment, as they were when they were copied. */
    private final Map<String, Stamp> others = new TreeMap<>();

    private boolean resumed;
    private long unforcedBytes;

    /**
     * @param directory of the log, on {@code source}
     * @param future exists on {@code target}, and may hold what an earlier run or Kafka has copied
     */
    public LogCopy(Disk source, String directory, Disk target, String future) {
        this.files = new FileCopier(source, directory, target, future);
    }

    /**
     * Copies the next bytes, and forces each segment before it begins the next.
     *
     * @param log its segments, oldest first
     * @param maxBytes of batches; at least 1
     * @throws DiskFullException if the target has no room for the rest of the log
     * @throws SourceException also if the log has deleted or truncated a file meanwhile; the step may be repeated
     */
    public Progress step(List<SegmentExtent> log, long maxBytes) throws IOException {
        if (!resumed) {
            resume(log);
            resumed = true;
        }
        dropOutdated(log);
        requireRoom(log);
        Progress progress = copy(log, maxBytes, true);
        unforcedBytes += progress.newBytes();
        if (unforcedBytes >= MAX_UNFORCED_BYTES) {
            force();
        }
        return progress;
    }

    private void requireRoom(List<SegmentExtent> log) throws IOException {
        long missingBytes = log.stream().mapToLong(SegmentExtent::logBytes).sum()
                - segments.stream().mapToLong(Copied::logBytes).sum();
        long usableBytes = files.usableBytes();
        if (usableBytes < missingBytes + RESERVE_BYTES) {
            throw new DiskFullException(usableBytes + " bytes are free, and " + missingBytes + " are left to copy");
        }
    }

    /**
     * Copies all that the segments lack since the last {@link #step}, and forces nothing. Without a new segment that is
     * as cheap as an append.
     */
    public Progress catchUp(List<SegmentExtent> log) throws IOException {
        dropOutdated(log);
        return copy(log, Long.MAX_VALUE, false);
    }

    private Progress copy(List<SegmentExtent> log, long maxBytes, boolean durable) throws IOException {
        long budget = maxBytes;
        long bytes = 0;
        long newBytes = 0;
        for (int i = 0; i < log.size(); i++) {
            SegmentExtent extent = log.get(i);
            if (i == segments.size()) {
                segments.add(new Copied(extent));
            }
            Copied copy = segments.get(i);
            long added = Math.min(extent.logBytes() - copy.logBytes(), Math.max(0, budget));
            extend(copy, 0, copy.logBytes() + added);
            budget -= added;
            newBytes += added;
            bytes += copy.logBytes();
            if (copy.logBytes() < extent.logBytes()) {
                double share = (double) copy.logBytes() / extent.logBytes();
                long offsets = (long) (share * (extent.endOffset() - extent.baseOffset()));
                return new Progress(bytes, extent.baseOffset() + offsets, newBytes, false);
            }
            for (int file = 1; file < SEGMENT_SUFFIXES.size(); file++) {
                extend(copy, file, extent.bytesOf(SEGMENT_SUFFIXES.get(file)));
            }
            if (!copy.isDated && i < log.size() - 1) {
                if (durable) {
                    files.force(copy.name(LOG));
                }
                date(copy, durable);
                budget -= SEGMENT_COST_BYTES;
            }
        }
        return new Progress(bytes, log.get(log.size() - 1).endOffset(), newBytes, true);
    }

    private void extend(Copied copy, int file, long bytes) throws IOException {
        if (bytes > copy.bytes[file]) {
            files.append(copy.name(SEGMENT_SUFFIXES.get(file)), Math.max(0, copy.bytes[file]), bytes);
            copy.bytes[file] = bytes;
        }
    }

    /**
     * Gives a segment the time of its original, by which retention goes for batches without a timestamp. To a restart
     * the very same time shows that the copy is durable.
     */
    private void date(Copied copy, boolean isDurable) throws IOException {
        files.setModifiedMs(copy.name(LOG), files.ofOriginal(copy.name(LOG)).modifiedMs() + (isDurable ? 0 : 1));
        copy.isDated = true;
    }

    /** Keeps the first segments that an earlier run has finished, and deletes all else, the newest first. */
    private void resume(List<SegmentExtent> log) throws IOException {
        Set<String> found = new HashSet<>(files.copies());
        List<Copied> kept = new ArrayList<>();
        for (int i = 0; i + 1 < log.size(); i++) {
            var copy = new Copied(log.get(i));
            String name = copy.name(LOG);
            if (!found.contains(name)
                    || !found.contains(SegmentFiles.name(log.get(i + 1).baseOffset(), LOG))
                    || !files.ofCopy(name).equals(files.ofOriginal(name))) {
                break;
            }
            copy.bytes[0] = log.get(i).logBytes();
            kept.add(copy);
        }
        kept.forEach(copy -> found.remove(copy.name(LOG)));
        found.remove(PartitionMetadataFile.NAME);
        for (String name : found.stream().sorted(Comparator.reverseOrder()).toList()) {
            files.delete(name);
        }
        files.syncNames();
        segments.addAll(kept);
    }

    /** Follows retention at the beginning. A segment that was truncated or replaced goes with all after it. */
    private void dropOutdated(List<SegmentExtent> log) throws IOException {
        while (!segments.isEmpty()
                && segments.get(0).origin.baseOffset() < log.get(0).baseOffset()) {
            drop(0);
        }
        int current = 0;
        while (current < Math.min(segments.size(), log.size())
                && log.get(current).continues(segments.get(current).origin)) {
            current++;
        }
        if (current < segments.size()) {
            for (String name : List.copyOf(others.keySet())) {
                dropOther(name);
            }
            while (segments.size() > current) {
                drop(segments.size() - 1);
            }
            files.syncNames();
        }
    }

    private void drop(int index) throws IOException {
        for (String suffix : SEGMENT_SUFFIXES) {
            files.delete(segments.get(index).name(suffix));
        }
        segments.remove(index);
    }

    private void dropOther(String name) throws IOException {
        files.delete(name);
        others.remove(name);
    }

    /**
     * Brings the files up to date that belong to no segment: snapshots of producers, epochs, a coordinator's
     * checkpoints, and whatever else lies there.
     *
     * @param durable false only while the log's background tasks are held, so that no file changes that they write
     */
    public void copyOthers(boolean durable) throws IOException {
        Set<String> gone = new HashSet<>(others.keySet());
        for (String name : files.originals()) {
            if (isOther(name) && copyOther(name, durable)) {
                gone.remove(name);
            }
        }
        for (String name : gone.stream().sorted().toList()) {
            dropOther(name);
        }
    }

    private static boolean isOther(String name) {
        return !name.equals(PartitionMetadataFile.NAME)
                && Stream.concat(SEGMENT_SUFFIXES.stream(), TRANSIENT.stream()).noneMatch(name::endsWith);
    }

    /** Returns false if there is no such file any more, or it is being written again. */
    private boolean copyOther(String name, boolean durable) throws IOException {
        try {
            Stamp stamp = files.ofOriginal(name);
            boolean mayDiffer = durable ? REWRITTEN.contains(name) : name.equals(AbortCountsFile.NAME);
            if ((mayDiffer || !stamp.equals(others.get(name))) && !files.isDirectory(name)) {
                files.replace(name, stamp.bytes(), durable);
                others.put(name, stamp);
            }
            return true;
        } catch (SourceException e) {
            if (e.failure() instanceof FileNotFoundException || e.failure() instanceof EOFException) {
                return false;
            }
            throw e;
        }
    }

    /** Makes all that was copied durable. */
    public void force() throws IOException {
        files.force();
        unforcedBytes = 0;
    }

    /** Gives the copy the name of the log's directory, without waiting for the disk: {@link #force} has to follow. */
    public void putInPlace() throws IOException {
        date(segments.get(segments.size() - 1), false);
        files.putInPlace();
    }
}
