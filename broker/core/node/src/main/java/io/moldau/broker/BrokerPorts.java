package io.moldau.broker;

import io.moldau.broker.api.configs.LogLevels;
import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.plugin.Plugins;
import io.moldau.controller.store.MetadataStore;
import io.moldau.controller.store.raft.Consensus;
import io.moldau.protocol.runtime.Alarms;
import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.security.SecurityPort;
import io.moldau.protocol.transport.Transport;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Everything outside the broker that it uses. The caller that starts the broker provides these and closes them after
 * the broker has stopped.
 *
 * @param random used from all loops, so it must be thread-safe; session ids come from it, so it must be hard to
 *     guess
 * @param engines starts the Raft engine of a member of the quorum
 * @param givenStore reports on {@code controllerLoop}; null without ZooKeeper: the broker builds the quorum's store
 * @param logLevels of this process
 * @param alarms of this broker; its caller may raise some as well
 * @param plugins which the broker configures and starts
 */
public record BrokerPorts(
        Clock clock,
        RandomGenerator random,
        Threads threads,
        Machine machine,
        Function<Consensus.Setup, Consensus> engines,
        Transport transport,
        SecurityPort security,
        @Nullable MetadataStore givenStore,
        LogLevels logLevels,
        Alarms alarms,
        Plugins plugins,
        OptionalParts parts) {

    /**
     * Where the broker runs its work.
     *
     * @param controllerLoop the loop of the metadata store, of the controller and of the log store
     * @param networkLoops the loops on which {@code transport} puts accepted connections
     * @param partitionLoops may be the network loops themselves: then many requests need no hop
     * @param jobThreads run the steps of scans and audits at low priority, in the order of their arrival
     * @param conversionThreads convert records for consumers of formats 0 and 1, and decode the metrics of clients
     * @param readThreads load old records into the page cache, so that no loop waits for the disk
     * @param quorumThread writes the log of the quorum, and nothing else
     */
    public record Threads(
            Loop controllerLoop,
            List<? extends Loop> networkLoops,
            List<? extends Loop> partitionLoops,
            Background background,
            Background jobThreads,
            Background conversionThreads,
            Background readThreads,
            Background quorumThread) {}

    /**
     * The machine and the process of the broker.
     *
     * @param disks one per log directory
     * @param hostName the machine's name, advertised where a listener names no host; called on a background thread, and may
     *     block
     * @param bootId of the running kernel: a changed id means that unsynced writes may be lost
     * @param jmxPort where this process serves JMX, for the broker's registration, or −1
     * @param heapBytes the memory the broker may use
     * @param exit ends the process at once, for the given reason: the broker can no longer do any useful work
     * @param holds tokens for what only one live process can have, such as the lock of a log directory; a registration
     *     with one of them is that of a dead process
     */
    public record Machine(
            List<Disk> disks,
            Supplier<String> hostName,
            String bootId,
            int jmxPort,
            long heapBytes,
            Consumer<String> exit,
            List<String> holds) {}

    /** The store that the broker uses, once {@link Startup} has chosen it. */
    public MetadataStore store() {
        return Objects.requireNonNull(givenStore);
    }

    /** The loop on which the graph is built. */
    public Loop controllerLoop() {
        return threads.controllerLoop();
    }

    /** A copy with another store. */
    BrokerPorts with(MetadataStore store) {
        return new BrokerPorts(
                clock, random, threads, machine, engines, transport, security, store, logLevels, alarms, plugins,
                parts);
    }
}
