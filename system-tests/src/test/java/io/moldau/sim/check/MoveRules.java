package io.moldau.sim.check;

import io.moldau.broker.log.checkpoint.MoveMarker;
import io.moldau.broker.log.checkpoint.PartitionMetadataFile;
import io.moldau.broker.log.directory.PartitionDirectory;
import io.moldau.sim.disk.SimDisk;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The rules of moves between the log directories of a broker. They read the disks. */
public final class MoveRules {

    private MoveRules() {}

    /**
     * Checks a log that the last event has switched from one disk to another.
     *
     * @param hasTopicId otherwise the file with the id is missing or torn, which are the same to a broker
     */
    public static void onSwitch(String directory, SimDisk from, SimDisk to, boolean hasTopicId) {
        for (String path : from.paths()) {
            if (path.startsWith(directory + "/")
                    && !path.matches(".*\\.(deleted|tmp|cleaned)")
                    && (hasTopicId || !path.endsWith(PartitionMetadataFile.NAME))) {
                byte[] original = from.bytes(path);
                byte[] copy = to.exists(path) ? to.bytes(path) : new byte[0];
                // An active index is longer than its entries, and may have those of truncated batches after them.
                boolean isSame = path.matches(".*\\.(time)?index")
                        ? Arrays.equals(copy, Arrays.copyOf(original, copy.length))
                        : Arrays.equals(copy, original);
                if (!isSame) {
                    throw Rule.MOVED_LOG_IS_WHOLE.broken(
                            to.name(), "%s has %d bytes, and had %d".formatted(path, copy.length, original.length));
                }
            }
        }
    }

    /** The future directories, markers and second logs on the disks of one broker. */
    public static List<String> leftovers(List<SimDisk> disks) {
        Set<String> logs = new HashSet<>();
        return disks.stream()
                .flatMap(disk -> disk.paths().stream()
                        .map(path -> path.split("/", -1)[0])
                        .distinct()
                        .filter(name -> PartitionDirectory.parseFuture(name) != null
                                || MoveMarker.directoryOf(name) != null
                                || (PartitionDirectory.parse(name) != null && !logs.add(name)))
                        .map(name -> disk.name() + "/" + name))
                .toList();
    }
}
