package io.moldau.admin;

import io.moldau.protocol.api.TopicPartition;
import java.util.Map;

/**
 * A log directory of a broker.
 *
 * @param online false when the disk has failed; such a directory has no replicas here
 * @param totalBytes the size of its disk; -1 when the broker does not report it
 * @param usableBytes the free space on that disk; -1 when the broker does not report it
 * @param replicas the replicas in the directory
 */
public record LogDirDescription(
        int broker,
        String path,
        boolean online,
        long totalBytes,
        long usableBytes,
        Map<TopicPartition, ReplicaLog> replicas) {

    /**
     * The log of a replica.
     *
     * @param lag how many records it has to copy from its leader, or from the log that it will replace
     * @param future whether it will replace the partition's log in another directory of the broker
     */
    public record ReplicaLog(long bytes, long lag, boolean future) {}
}
