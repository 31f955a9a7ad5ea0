package io.moldau.broker.log.store;

import io.moldau.broker.log.directory.LogDir;
import io.moldau.protocol.api.TopicPartition;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the log directory of each new log: the one that an operator has asked for, or else the one with the fewest
 * logs. Owned by the store's loop.
 */
final class LogPlacement {

    /** Requests may name any partition, so the oldest wishes go when there are more. */
    private static final int MAX_PREFERRED = 100_000;

    private final List<DirectoryRun> runs;

    /** Logs per directory, including those that are being created. */
    private final Map<LogDir, Integer> counts = new HashMap<>();

    /** The directories that AlterReplicaLogDirs has named for logs that do not exist yet. */
    private final Map<TopicPartition, LogDir> preferred = new LinkedHashMap<>();

    private Predicate<String> cordoned = name -> false;

    /** @param runs the caller's list, which may grow */
    LogPlacement(List<DirectoryRun> runs) {
        this.runs = runs;
    }

    /** @param isCordoned receives the name of a log directory */
    void cordon(Predicate<String> isCordoned) {
        cordoned = isCordoned;
    }

    boolean isCordoned(LogDir dir) {
        return cordoned.test(dir.name());
    }

    /** Whether a directory is cordoned, online and without any log or copy. */
    boolean isDrained(LogDir dir) {
        return isCordoned(dir) && dir.isOnline() && counts.getOrDefault(dir, 0) == 0;
    }

    /** Remembers the directory for the next log of a partition, until the broker stops. */
    void prefer(TopicPartition partition, LogDir dir) {
        preferred.put(partition, dir);
        if (preferred.size() > MAX_PREFERRED) {
            preferred.remove(preferred.keySet().iterator().next());
        }
    }

    /**
     * A directory that is online and not cordoned, counting the new log from now on; null if there is none. A directory
     * that may be the mount point of a missing volume takes logs only while there is no other: mounting hides them.
     */
    @Nullable
    LogDir place(TopicPartition partition) {
        LogDir wanted = preferred.remove(partition);
        LogDir chosen = runs.stream()
                .filter(run -> run.dir().isOnline() && !isCordoned(run.dir()))
                .min(Comparator.comparing((DirectoryRun run) -> run.dir() != wanted)
                        .thenComparing(DirectoryRun::mayBeUnmounted)
                        .thenComparing(run -> counts.getOrDefault(run.dir(), 0)))
                .map(DirectoryRun::dir)
                .orElse(null);
        if (chosen != null) {
            added(chosen);
        }
        return chosen;
    }

    /** The reason not to create an empty log in place of a replica's missing one, or null. */
    @Nullable
    String refusal(ReplicaStatus replica) {
        if (replica == ReplicaStatus.NEW || replica == ReplicaStatus.BEHIND) {
            return null;
        }
        // Asks all of them: each remembers that it may lack a log.
        List<String> refusals = runs.stream()
                .map(DirectoryRun::refusal)
                .filter(Objects::nonNull)
                .toList();
        if (!refusals.isEmpty()) {
            return refusals.get(0);
        }
        return replica == ReplicaStatus.WITHOUT_LEADER && runs.stream().allMatch(DirectoryRun::isUnused)
                ? "no log directory had any log: a replica with records must lead first"
                : null;
    }

    void added(LogDir dir) {
        counts.merge(dir, 1, Integer::sum);
    }

    void removed(LogDir dir) {
        counts.merge(dir, -1, Integer::sum);
    }
}
