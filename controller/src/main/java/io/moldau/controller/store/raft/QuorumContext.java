package io.moldau.controller.store.raft;

import io.moldau.config.HostPort;
import io.moldau.protocol.runtime.Alarms;
import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The settings and the ports of one broker's part in the quorum.
 *
 * @param address at which other brokers reach this one
 * @param voters by broker id: the voters of a new quorum, and where to look for an existing one. A negative key
 *     stands for the id of the broker that announces itself with that address
 * @param snapshotEntries the entries from one snapshot to the next, at most
 * @param chunkBytes the size from which a chunk of a snapshot is full; the same on all voters
 * @param loop the store's loop
 * @param background waits for the disk; must not be busy with long work of others
 * @param storage gives a new, unopened instance over the same data with each call
 * @param clusterId of the cluster to which the broker's disks belong; null while they are new
 * @param migrates whether ZooKeeper may have that cluster, so that an empty quorum may form for it
 * @param exit ends the process for the given reason
 */
public record QuorumContext(
        int brokerId,
        HostPort address,
        Map<Integer, HostPort> voters,
        int sessionTimeoutMs,
        int snapshotEntries,
        int chunkBytes,
        Loop loop,
        Background background,
        Clock clock,
        RandomGenerator random,
        Supplier<RaftStorage> storage,
        QuorumNetwork network,
        Supplier<@Nullable String> clusterId,
        boolean migrates,
        Alarms alarms,
        Consumer<String> exit) {
    private static final int MAX_TICK_MS = 500;
    private static final int MIN_TICKS_PER_SESSION = 10;

    /**
     * The period of heartbeats and of repeated messages. Sessions count ticks and read no clock, so that a process that
     * was paused does not blame others for the silence.
     */
    int tickMs() {
        return Math.min(MAX_TICK_MS, 1 + sessionTimeoutMs / MIN_TICKS_PER_SESSION);
    }
}
