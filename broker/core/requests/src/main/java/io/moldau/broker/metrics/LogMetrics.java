package io.moldau.broker.metrics;

import io.moldau.broker.log.FutureLog;
import io.moldau.broker.log.clean.CleaningResult;
import io.moldau.broker.log.store.LogStore;
import io.moldau.broker.snapshot.LogDirRow;
import io.moldau.broker.snapshot.ReplicaRow;
import io.moldau.protocol.metrics.Distribution;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** The metrics of the log directories and of their cleaner. */
public record LogMetrics(LogStore store, MetricTable table) {

    private static final long MS_PER_SECOND = 1_000;

    /** Adds the metrics; {@code flushes} has the durations of flushes, in microseconds. */
    public void register(Distribution flushes, List<String> logDirs) {
        table.group("kafka.log", "LogFlushStats").timer("LogFlushRateAndTimeMs", () -> List.of(flushes));
        MetricGroup directories = table.group("kafka.log", "LogManager");
        directories.gauge("OfflineLogDirectoryCount", () -> (int) table.snapshot().logDirs().stream()
                .filter(directory -> !directory.isOnline())
                .count());
        MetricGroup cleaner = table.group("kafka.log", "LogCleanerManager");
        cleaner.gauge("max-dirty-percent", () -> store.cleaner().maxDirtyPercent());
        cleaner.gauge(
                "time-since-last-run-ms",
                () -> table.clock().monotonicMs() - store.cleaner().roundMs());
        cleanings();
        moves();
        for (String directory : logDirs) {
            directories.gauge("LogDirectoryOffline", () -> isOffline(directory) ? 1 : 0, "logDirectory", directory);
            cleaner.gauge(
                    "uncleanable-partitions-count", () -> damaged(directory).count(), "logDirectory", directory);
            cleaner.gauge(
                    "uncleanable-bytes",
                    () -> damaged(directory).mapToLong(ReplicaRow::sizeInBytes).sum(),
                    "logDirectory",
                    directory);
        }
    }

    private void moves() {
        MetricGroup moves = table.server("ReplicaAlterLogDirsManager");
        moves.gauge("MaxLag", this::maxMoveLag, "clientId", "ReplicaAlterLogDirs");
        // Moves have no threads that could die, and one that fails ends with its job.
        moves.gauge("DeadThreadCount", () -> 0, "clientId", "ReplicaAlterLogDirs");
        moves.gauge("FailedPartitionsCount", () -> 0, "clientId", "ReplicaAlterLogDirs");
    }

    private long maxMoveLag() {
        return table.snapshot().replicas().values().stream()
                .map(ReplicaRow::future)
                .filter(Objects::nonNull)
                .mapToLong(FutureLog::offsetLag)
                .max()
                .orElse(0);
    }

    private void cleanings() {
        MetricGroup cleaner = table.group("kafka.log", "LogCleaner");
        cleaner.gauge("cleaner-recopy-percent", () -> cleaned().recopiedPercent());
        cleaner.gauge(
                "max-buffer-utilization-percent", () -> (int) (100 * cleaned().keyMemoryShare()));
        cleaner.gauge("max-clean-time-secs", () -> cleaned().longestMs() / MS_PER_SECOND);
        cleaner.gauge("max-compaction-delay-secs", () -> cleaned().overdueMs() / MS_PER_SECOND);
        cleaner.gauge("DeadThreadCount", () -> 0);
    }

    private CleaningResult cleaned() {
        return store.cleaner().cleaned();
    }

    private Stream<ReplicaRow> damaged(String directory) {
        return table.snapshot().replicas().values().stream()
                .filter(replica -> replica.isDamaged() && replica.logDir().equals(directory));
    }

    private boolean isOffline(String directory) {
        return table.snapshot().logDirs().contains(new LogDirRow(directory, false));
    }
}
