package io.moldau.report;

import io.moldau.admin.LogDirDescription;
import io.moldau.admin.LogDirDescription.ReplicaLog;
import io.moldau.protocol.relations.LogDirUsage;
import java.util.List;

/** The log directories of brokers. */
public final class LogDirReport {

    private LogDirReport() {}

    /** One row for each directory; the size and the free space are those of its disk. */
    public static Listing list(List<LogDirDescription> directories) {
        return Listing.of(
                LogDirUsage.VIEW,
                directories.stream().map(LogDirReport::usage),
                "broker",
                "log_dir as path",
                "online",
                "replicas",
                "log_bytes",
                "disk_bytes",
                "disk_free_bytes",
                "future_replicas");
    }

    private static LogDirUsage usage(LogDirDescription directory) {
        long logBytes = directory.replicas().values().stream()
                .mapToLong(ReplicaLog::bytes)
                .sum();
        long futures = directory.replicas().values().stream()
                .filter(ReplicaLog::future)
                .count();
        return new LogDirUsage(
                directory.broker(),
                directory.path(),
                directory.online(),
                directory.replicas().size() - futures,
                logBytes,
                directory.totalBytes(),
                directory.usableBytes(),
                null,
                futures);
    }
}
