package io.moldau.broker.log.store;

import io.moldau.broker.log.directory.LogDir;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Chooses the log directory of each new log: the one with the fewest. Owned by the store's loop. */
final class LogPlacement {
    private final List<DirectoryRun> runs;

    /** Logs per directory, including those that are being created. */
    private final Map<LogDir, Integer> counts = new HashMap<>();

    /** @param runs the caller's list, which may grow */
    LogPlacement(List<DirectoryRun> runs) {
        this.runs = runs;
    }

    /**
     * The online directory with the fewest logs, counting the new one from now on; null if none is online. A directory
     * that may be the mount point of a missing volume takes logs only while there is no other: mounting hides them.
     */
    @Nullable
    LogDir place() {
        LogDir chosen = runs.stream()
                .filter(run -> run.dir().isOnline())
                .min(Comparator.comparing(DirectoryRun::mayBeUnmounted)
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
