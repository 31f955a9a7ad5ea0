package io.moldau.broker.log.recovery;

import io.moldau.broker.log.checkpoint.EpochStart;
import io.moldau.broker.log.checkpoint.LeaderEpochFile;
import io.moldau.broker.log.checkpoint.MalformedFileException;
import io.moldau.broker.log.checkpoint.PartitionMetadataFile;
import io.moldau.broker.log.checkpoint.StrayNote;
import io.moldau.broker.log.directory.PartitionDirectory;
import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.segment.SegmentFiles;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.record.RecordBatch;
import io.moldau.protocol.wire.Uuid;
import java.io.IOException;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What a partition directory contains, in use or set aside, as far as its small files and the tail of its log tell.
 * Damage before the tail is not seen, so log recovery may find an earlier end.
 *
 * @param directory its name in the log directory
 * @param partition from the note, or else from the name, in which a stray may have a shortened topic
 * @param topicId null if the file of the id is missing or damaged
 * @param startOffset where the first segment begins; the log start offset may be higher
 * @param endOffset the offset after the last whole, valid batch, or where an empty last segment begins
 * @param lastEpoch the leader epoch of the last batch; -1 without a batch
 * @param highestEpoch the highest leader epoch that the last batch or the file of epochs knows; -1 without any
 * @param bytes of the segments, without their indexes
 * @param lastTimestampMs the greatest timestamp of the last batch, since the epoch; -1 without one
 * @param note null for a log in use, and for a stray whose note is missing or damaged
 */
public record LogSummary(
        String directory,
        TopicPartition partition,
        @Nullable Uuid topicId,
        long startOffset,
        long endOffset,
        int lastEpoch,
        int highestEpoch,
        long bytes,
        long lastTimestampMs,
        @Nullable StrayNote note) {

    private static final Pattern STRAY = Pattern.compile("(.*)\\.[0-9a-f]{32}-stray");

    /** The partition that the name of a directory stands for, in use or set aside; null for any other name. */
    public static @Nullable TopicPartition partitionOf(String directory) {
        Matcher stray = STRAY.matcher(directory);
        return PartitionDirectory.parse(stray.matches() ? stray.group(1) : directory);
    }

    /**
     * Reads a directory and changes nothing. A broker may append to it meanwhile. Blocks; any thread.
     *
     * @return null if this is not the directory of a log, in use or set aside
     * @throws java.io.FileNotFoundException if a segment or the directory vanishes meanwhile
     */
    public static @Nullable LogSummary read(Disk disk, String directory) throws IOException {
        TopicPartition named = partitionOf(directory);
        if (named == null || !disk.isDirectory(directory)) {
            return null;
        }
        NavigableSet<Long> bases = new TreeSet<>();
        disk.list(directory)
                .forEach(name -> SegmentFiles.offsetOf(name, SegmentFiles.LOG).ifPresent(bases::add));
        long bytes = 0;
        LogTail tail = null;
        for (long base : bases.descendingSet()) {
            bytes += disk.size(SegmentFiles.path(directory, base, SegmentFiles.LOG));
            tail = tail != null ? tail : LogTail.read(disk, directory, base);
        }
        int lastEpoch = tail == null ? RecordBatch.NO_PARTITION_LEADER_EPOCH : tail.leaderEpoch();
        List<EpochStart> epochs = unlessDamaged(() -> LeaderEpochFile.read(disk, directory));
        StrayNote note = isStray(directory) ? unlessDamaged(() -> StrayNote.read(disk, directory)) : null;
        return new LogSummary(
                directory,
                note == null ? named : note.partition(),
                unlessDamaged(() -> PartitionMetadataFile.read(disk, directory)),
                bases.isEmpty() ? 0 : bases.first(),
                Math.max(bases.isEmpty() ? 0 : bases.last(), tail == null ? 0 : tail.endOffset()),
                lastEpoch,
                epochs == null || epochs.isEmpty()
                        ? lastEpoch
                        : Math.max(lastEpoch, epochs.get(epochs.size() - 1).epoch()),
                bytes,
                tail == null ? RecordBatch.NO_TIMESTAMP : tail.timestampMs(),
                note);
    }

    /** Whether the directory is set aside. */
    public boolean isStray() {
        return isStray(directory);
    }

    /** Whether this is the name of a directory that is set aside. */
    public static boolean isStray(String directory) {
        return STRAY.matcher(directory).matches();
    }

    private interface FileRead<T> {
        @Nullable
        T run() throws IOException, MalformedFileException;
    }

    private static <T> @Nullable T unlessDamaged(FileRead<T> read) throws IOException {
        try {
            return read.run();
        } catch (MalformedFileException e) {
            return null;
        }
    }
}
