package io.moldau.report.health;

import java.util.List;

/**
 * The machine on which this process runs, and the brokers on it.
 *
 * @param memoryBytes of the machine
 * @param maxMaps how many memory mappings a process may have: {@code vm.max_map_count}
 * @param replicas in the log directories on this machine
 * @param temporaryDirectories log directories in the system's directory for temporary files
 */
public record MachineFacts(
        List<BrokerProcess> brokers, long memoryBytes, long maxMaps, long replicas, List<String> temporaryDirectories) {

    /**
     * A process that runs a broker.
     *
     * @param maxHeapBytes 0 when the command line does not limit it
     * @param maxMemoryBytes the limit of its control group; {@link Long#MAX_VALUE} for none
     */
    public record BrokerProcess(
            long pid,
            long openFiles,
            long maxFiles,
            long maps,
            long swappedBytes,
            long maxHeapBytes,
            long maxMemoryBytes) {}
}
