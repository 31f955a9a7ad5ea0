package io.moldau.broker.log.store;

import io.moldau.broker.log.Log;
import io.moldau.broker.log.checkpoint.MalformedFileException;
import io.moldau.broker.log.checkpoint.MoveMarker;
import io.moldau.broker.log.checkpoint.PartitionMetadataFile;
import io.moldau.broker.log.directory.LogDir;
import io.moldau.broker.log.directory.PartitionDirectory;
import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.disk.DiskFile;
import io.moldau.broker.log.segment.Segment;
import io.moldau.broker.log.segment.SegmentFiles;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.wire.Uuid;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What moves of an earlier run, Moldau's or Kafka's, have left in one log directory.
 *
 * @param marked the logs that have a {@link MoveMarker}, and may have continued in another directory
 */
record InterruptedMoves(List<Future> futures, Set<TopicPartition> marked) {

    private static final int COMPARED_BYTES = 64 << 10;

    /**
     * A future directory.
     *
     * @param topicId null if it is unknown
     * @param isEmpty whether no segment has any byte
     */
    record Future(
            LogDir dir,
            String name,
            TopicPartition partition,
            @Nullable Uuid topicId,
            boolean isEmpty) {

        /**
         * Why the directory may have records that the broker has nowhere else, or null if it is a mere copy.
         *
         * @param log of the partition; null without one
         */
        @Nullable
        String doubt(@Nullable Log log) {
            if (log == null) {
                return "it is the unfinished copy of a move, and the broker has not found or opened the original";
            }
            return topicId == null || log.topicId() == null || topicId.equals(log.topicId())
                    ? null
                    : "it is the unfinished copy of a move, and the partition's log has another topic id";
        }
    }

    /**
     * Finds them among the names in a log directory, and deletes the markers whose log is gone. Blocks.
     *
     * @param names at the top of the log directory
     */
    static InterruptedMoves find(LogDir dir, List<String> names) throws IOException {
        var found = new InterruptedMoves(new ArrayList<>(), new TreeSet<>());
        Disk disk = dir.disk();
        for (String name : names) {
            String directory = MoveMarker.directoryOf(name);
            TopicPartition marked = directory == null ? null : PartitionDirectory.parse(directory);
            TopicPartition moving = PartitionDirectory.parseFuture(name);
            if (moving != null && disk.isDirectory(name)) {
                found.futures.add(new Future(dir, name, moving, topicId(disk, name), isEmpty(disk, name)));
            } else if (marked != null && disk.isDirectory(PartitionDirectory.nameOf(marked))) {
                found.marked.add(marked);
            } else if (directory != null && !disk.isDirectory(name)) {
                disk.delete(name);
            }
        }
        return found;
    }

    private static @Nullable Uuid topicId(Disk disk, String directory) throws IOException {
        try {
            return PartitionMetadataFile.read(disk, directory);
        } catch (MalformedFileException e) {
            return null;
        }
    }

    private static boolean isEmpty(Disk disk, String directory) throws IOException {
        for (String name : disk.list(directory)) {
            if (name.endsWith(SegmentFiles.LOG) && disk.size(directory + "/" + name) > 0) {
                return false;
            }
        }
        return true;
    }

    /**
     * Whether {@code log} has all records of {@code other}, or an order has deleted them. Logs of one topic that have an offset
     * in the same leader epoch agree up to there.
     */
    static boolean covers(Log log, Log other) {
        long last = other.endOffset() - 1;
        return Objects.equals(log.topicId(), other.topicId())
                && log.logStartOffset() <= Math.max(other.logStartOffset(), log.orderedStartOffset())
                && other.integrity()
                        .quarantine()
                        .damaged()
                        .containsAll(log.integrity().quarantine().damaged())
                && (last < log.logStartOffset()
                        || (last < log.endOffset()
                                && log.epochs().epochFor(last) == other.epochs().epochFor(last)));
    }

    /**
     * Whether the segments of {@code log} begin with the bytes of those of {@code other}, apart from those that retention
     * or compaction may have changed since the switch. Blocks; only while neither log is in use.
     */
    static boolean hasBytesOf(Log log, Log other) throws IOException {
        Disk disk = log.dir().disk();
        ByteBuffer expected = ByteBuffer.allocateDirect(COMPARED_BYTES);
        ByteBuffer found = ByteBuffer.allocateDirect(COMPARED_BYTES);
        for (Segment segment : other.describeSegments(each -> each)) {
            String path = segment.logPath();
            int size = segment.sizeInBytes();
            long copied = disk.exists(path) ? disk.size(path) : 0;
            if (size == 0
                    || segment.endOffset() <= log.localStartOffset()
                    || (copied != size && log.compaction().mayHaveGaps())) {
                continue;
            } else if (copied < size) {
                return false;
            }
            try (DiskFile original = other.dir().disk().open(path, Disk.Access.READ);
                    DiskFile copy = disk.open(path, Disk.Access.READ)) {
                for (long at = 0; at < size; at += COMPARED_BYTES) {
                    int bytes = (int) Math.min(COMPARED_BYTES, size - at);
                    if (original.read(expected.clear().limit(bytes), at) != bytes
                            || copy.read(found.clear().limit(bytes), at) != bytes
                            || !expected.flip().equals(found.flip())) {
                        return false;
                    }
                }
            }
        }
        return true;
    }
}
