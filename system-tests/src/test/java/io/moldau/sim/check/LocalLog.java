package io.moldau.sim.check;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.broker.log.segment.SegmentFiles;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.wire.Uuid;
import io.moldau.sim.disk.SimDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;

/**
 * The segments in a replica's directory, whatever its broker knows of them.
 *
 * @param bases their base offsets; at least one
 */
public record LocalLog(SimDisk disk, TopicPartition partition, NavigableSet<Long> bases) {
    /** The logs of a partition on these disks, without those of other topics of its name. */
    public static List<LocalLog> on(List<SimDisk> disks, TopicPartition partition, Uuid topicId) {
        List<LocalLog> logs = new ArrayList<>();
        String idFile = partition + "/partition.metadata";
        for (SimDisk disk : disks) {
            if (disk.exists(idFile) && new String(disk.bytes(idFile), UTF_8).contains(topicId.toString())) {
                NavigableSet<Long> bases = new TreeSet<>();
                try {
                    disk.list(partition.toString())
                            .forEach(name -> SegmentFiles.offsetOf(name, SegmentFiles.LOG)
                                    .ifPresent(bases::add));
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
                if (!bases.isEmpty()) {
                    logs.add(new LocalLog(disk, partition, bases));
                }
            }
        }
        return logs;
    }

    /** Whether a directory of that name lacks the segments up to an offset. Far cheaper than {@link #on}. */
    public static boolean mayBeginAfter(List<SimDisk> disks, TopicPartition partition, long offset) {
        for (SimDisk disk : disks) {
            Optional<String> first = disk.firstName(partition.toString(), SegmentFiles.LOG);
            if (first.isPresent()
                    && SegmentFiles.offsetOf(first.get(), SegmentFiles.LOG).orElse(Long.MAX_VALUE) > offset) {
                return true;
            }
        }
        return false;
    }

    /** The intact batches from an offset on. */
    public List<BatchMark> marksFrom(long offset) {
        Long first = bases.floor(offset);
        return bases.tailSet(first == null ? offset : first).stream()
                .map(base -> disk.bytes(SegmentFiles.path(partition.toString(), base, SegmentFiles.LOG)))
                .flatMap(segment -> Stored.marks(segment).stream())
                .filter(mark -> mark.baseOffset() >= offset)
                .toList();
    }

    @Override
    public String toString() {
        return disk.name() + "/" + partition;
    }
}
