package io.moldau.broker.log.store;

import io.moldau.broker.log.checkpoint.DirectoriesFile;
import io.moldau.broker.log.checkpoint.MalformedFileException;
import io.moldau.broker.log.directory.LogDir;
import io.moldau.broker.log.disk.Disk;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The log directories that this broker has used, and that {@code log.dirs} no longer lists. They may have been
 * forgotten, so no empty log takes the place of one that may be the only complete copy. The broker remembers them
 * until a run ends cleanly in which it lacked no such log.
 */
final class MissingDirectories {

    static final MissingDirectories NONE = new MissingDirectories(List.of(), List.of());

    private static final Logger LOG = LoggerFactory.getLogger(MissingDirectories.class);

    private final List<String> configured;
    private final List<String> missing;

    /** Set on the store's loop, read when the run ends. */
    private volatile boolean lacksLogs;

    private MissingDirectories(List<String> configured, List<String> missing) {
        this.configured = configured;
        this.missing = missing;
    }

    /** Compares what the directories remember with {@code log.dirs}, and brings their files up to date. Blocks. */
    static MissingDirectories find(List<Disk> disks, List<LogDir> claimed) {
        Map<LogDir, DirectoriesFile> files = new HashMap<>();
        for (LogDir dir : claimed) {
            DirectoriesFile file = read(dir);
            if (file != null) {
                files.put(dir, file);
            }
        }
        List<String> configured = disks.stream().map(Disk::name).toList();
        Set<String> missing = DirectoriesFile.absent(files.values(), configured);
        var found = new MissingDirectories(configured, List.copyOf(missing));
        claimed.forEach(dir -> found.write(dir, found.missing, List.of(), files.get(dir)));
        if (!missing.isEmpty()) {
            LOG.warn("log.dirs no longer lists {}: the replicas of this broker may lack records", missing);
        }
        return found;
    }

    private static @Nullable DirectoriesFile read(LogDir dir) {
        try {
            return DirectoriesFile.read(dir.disk());
        } catch (IOException | MalformedFileException e) {
            LOG.warn("ignores {} in {}: {}", DirectoriesFile.NAME, dir, e.toString());
            return null;
        }
    }

    private void write(LogDir dir, List<String> remembered, List<String> drained, @Nullable DirectoriesFile before) {
        List<String> others = Stream.concat(configured.stream(), remembered.stream())
                .filter(name -> !name.equals(dir.name()) && !drained.contains(name))
                .toList();
        var file = new DirectoriesFile(dir.name(), others);
        try {
            if (others.isEmpty()) {
                dir.disk().delete(DirectoriesFile.NAME);
            } else if (!file.equals(before)) {
                file.write(dir.disk());
            }
        } catch (IOException e) {
            dir.fail("noting the other log directories", e);
        }
    }

    boolean isEmpty() {
        return missing.isEmpty();
    }

    /** The reason not to create an empty log for a replica that may have the only complete one, or null. */
    @Nullable
    String refusal() {
        if (missing.isEmpty()) {
            return null;
        }
        lacksLogs = true;
        return ("no directory has its log, and log.dirs no longer lists %s: add it again and restart. If it is lost for"
                        + " good, delete %s in each log directory and restart to begin with an empty log")
                .formatted(String.join(", ", missing), DirectoriesFile.NAME);
    }

    /**
     * Forgets the missing directories at a clean stop, unless a log may be in one of them. Blocks.
     *
     * @param drained the directories that have no log and take none: {@code log.dirs} may go without them
     */
    void end(LogDir dir, List<String> drained) {
        if ((!drained.isEmpty() || (!missing.isEmpty() && !lacksLogs)) && dir.isOnline()) {
            write(dir, lacksLogs ? missing : List.of(), drained, null);
        }
    }
}
