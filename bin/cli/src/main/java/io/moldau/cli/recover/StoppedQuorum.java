package io.moldau.cli.recover;

import io.moldau.broker.control.quorum.QuorumFiles;
import io.moldau.broker.control.quorum.QuorumLog;
import io.moldau.broker.maintenance.recover.Inventories;
import io.moldau.cli.common.Failure;
import io.moldau.config.HostPort;
import io.moldau.controller.store.StoredNode;
import io.moldau.controller.store.raft.QuorumImage;
import io.moldau.protocol.message.BrokerInventory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The most recent log of a quorum in the inventories, and the broker on this machine that forms the next quorum. */
final class StoppedQuorum implements StoppedStore {

    private static final int CONNECT_TIMEOUT_MS = 3_000;

    private final StoppedBroker founder;
    private final long nowMs;
    private final SortedMap<Integer, QuorumImage> logs = new TreeMap<>();

    /**
     * @param local at least one
     * @throws Failure if another voter runs
     */
    StoppedQuorum(List<StoppedBroker> local, List<BrokerInventory> inventories, long nowMs) {
        this.founder = local.stream()
                .filter(broker -> broker.config()
                        .quorum()
                        .voters()
                        .containsKey(broker.config().brokerId()))
                .findFirst()
                .orElseThrow(() -> new Failure("no properties file is that of a broker in quorum.voters: run this on"
                        + " the machine of a voter, which gets the new " + QuorumLog.NAME));
        this.nowMs = nowMs;
        founder.config().quorum().voters().forEach((id, address) -> {
            // The locks of their directories show that the local ones are stopped.
            if (local.stream().noneMatch(broker -> broker.config().brokerId() == id)) {
                requireStopped(id, address);
            }
        });
        for (BrokerInventory inventory : inventories) {
            Inventories.quorumLogOf(inventory).ifPresent(log -> logs.put(inventory.brokerId(), log));
        }
    }

    /** A running voter would give up its log for the new quorum's, however old that is. */
    private static void requireStopped(int id, HostPort address) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(address.host(), address.port()), CONNECT_TIMEOUT_MS);
        } catch (IOException stoppedOrGone) {
            return;
        }
        throw new Failure(
                "voter " + id + " accepts connections at " + address + ": stop all brokers first. A quorum"
                        + " that has its majority needs no recovery; moldau quorum add makes a broker with a new disk vote again");
    }

    private Optional<Map.Entry<Integer, QuorumImage>> mostRecent() {
        return logs.entrySet().stream().max(Map.Entry.comparingByValue(QuorumImage.RECENCY));
    }

    @Override
    public String source() {
        return mostRecent()
                .map(log -> "the %s of broker %d (term %d, index %d)"
                        .formatted(
                                QuorumLog.NAME,
                                log.getKey(),
                                log.getValue().term(),
                                log.getValue().lastIndex()))
                .orElse("the quorum");
    }

    @Override
    public NavigableMap<String, StoredNode> read() {
        return new TreeMap<>(mostRecent().map(log -> log.getValue().nodes()).orElseGet(TreeMap::new));
    }

    @Override
    public Optional<String> describeWrite(
            NavigableMap<String, StoredNode> present, NavigableMap<String, StoredNode> wanted) {
        return Optional.of("form a new quorum with %d nodes on broker %d, which the others join"
                .formatted(wanted.size(), founder.config().brokerId()));
    }

    @Override
    public void write(NavigableMap<String, StoredNode> present, NavigableMap<String, StoredNode> wanted)
            throws IOException {
        int id = founder.config().brokerId();
        HostPort address =
                Objects.requireNonNull(founder.config().quorum().voters().get(id));
        long czxid = logs.values().stream().map(QuorumImage::czxid).reduce(0L, Math::max);
        // The quorum that was founded last wins, also if the clock of this machine is behind.
        long foundedMs = logs.values().stream().map(log -> log.foundedMs() + 1).reduce(nowMs, Math::max);
        QuorumFiles.found(founder.disks(), id, address, wanted, czxid, foundedMs);
    }

    @Override
    public void close() {}
}
