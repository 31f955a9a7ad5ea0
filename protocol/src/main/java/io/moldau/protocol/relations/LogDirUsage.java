package io.moldau.protocol.relations;

import org.jspecify.annotations.Nullable;

/**
 * The space in one log directory; {@link #VIEW} explains the components.
 *
 * @param diskBytes negative if it is unknown, like {@code freeBytes}
 */
public record LogDirUsage(
        int broker,
        String logDir,
        boolean isOnline,
        long replicas,
        long logBytes,
        long diskBytes,
        long freeBytes,
        @Nullable Long growthBytesPerSecond,
        long futureReplicas) {

    public static final View<LogDirUsage> VIEW = View.<LogDirUsage>named("log_dirs", "A log directory and its disk")
            .integer("broker", "The broker that has it", LogDirUsage::broker)
            .text("log_dir", "Its path, as in log.dirs", LogDirUsage::logDir)
            .bool("online", "False from its first failure until the broker restarts", LogDirUsage::isOnline)
            .integer("replicas", "How many replicas it holds", LogDirUsage::replicas)
            .integer("log_bytes", "The size of their segments, and of the copies of moves", LogDirUsage::logBytes)
            .integer("disk_bytes", "The size of its disk", row -> known(row.diskBytes))
            .integer("disk_free_bytes", "The free space on its disk", row -> known(row.freeBytes))
            .integer(
                    "growth_bytes_per_sec",
                    "How fast the free space shrank in the last 15 minutes; negative if it grew",
                    LogDirUsage::growthBytesPerSecond)
            .integer(
                    "future_replicas",
                    "How many replicas are moving here from other directories",
                    LogDirUsage::futureReplicas);

    private static @Nullable Long known(long bytes) {
        return bytes < 0 ? null : bytes;
    }
}
