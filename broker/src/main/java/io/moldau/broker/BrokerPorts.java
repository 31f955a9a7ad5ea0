package io.moldau.broker;

import io.moldau.broker.api.cluster.LogLevels;
import io.moldau.broker.log.disk.Disk;
import io.moldau.controller.store.MeasuredStore;
import io.moldau.controller.store.MetadataStore;
import io.moldau.controller.store.StoreMetrics;
import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.security.SecurityPort;
import io.moldau.protocol.transport.Transport;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Everything outside the broker that it uses. The caller that starts the broker provides these and closes them after
 * the broker has stopped.
 *
 * @param random used from all loops, so it must be thread-safe; session ids come from it, so it must be hard to
 *     guess
 * @param controllerLoop the loop of the metadata store, of the controller and of the log store
 * @param networkLoops the loops on which {@code transport} puts accepted connections
 * @param partitionLoops may be the network loops themselves: then many requests need no hop
 * @param jobThreads run the steps of scans and audits at low priority, in the order of their arrival
 * @param store reports on {@code controllerLoop}
 * @param disks one per log directory
 * @param hostName the machine's name, advertised where a listener names no host; called on a background thread, and may
 *     block
 * @param bootId of the running kernel: a changed id means that unsynced writes may be lost
 * @param jmxPort where this process serves JMX, for the broker's registration, or −1
 * @param heapBytes the memory the broker may use
 * @param exit ends the process at once, for the given reason: the broker can no longer do any useful work
 * @param logLevels of this process
 */
public record BrokerPorts(
        Clock clock,
        RandomGenerator random,
        Loop controllerLoop,
        List<? extends Loop> networkLoops,
        List<? extends Loop> partitionLoops,
        Background background,
        Background jobThreads,
        Transport transport,
        SecurityPort security,
        MetadataStore store,
        List<Disk> disks,
        Supplier<String> hostName,
        String bootId,
        int jmxPort,
        long heapBytes,
        Consumer<String> exit,
        LogLevels logLevels) {

    /** A copy whose store records request metrics. */
    BrokerPorts measured(StoreMetrics metrics) {
        return new BrokerPorts(
                clock,
                random,
                controllerLoop,
                networkLoops,
                partitionLoops,
                background,
                jobThreads,
                transport,
                security,
                new MeasuredStore(store, clock, metrics),
                disks,
                hostName,
                bootId,
                jmxPort,
                heapBytes,
                exit,
                logLevels);
    }
}
