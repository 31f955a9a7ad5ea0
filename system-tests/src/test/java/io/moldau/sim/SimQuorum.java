package io.moldau.sim;

import io.moldau.controller.store.MemoryTree;
import io.moldau.controller.store.raft.CommittedTree;
import io.moldau.controller.store.raft.Consensus;
import io.moldau.controller.store.raft.microraft.MicroRaftConsensus;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The quorum of a world whose brokers use no ZooKeeper. */
final class SimQuorum {
    private final CommittedTree committed;
    private final Set<Integer> withoutLog = new HashSet<>();
    private int voters;

    /** @param tree receives all that the quorum commits, for the checks */
    SimQuorum(MemoryTree tree) {
        this.committed = new CommittedTree(tree);
    }

    /** The settings of brokers 1 to {@code count} as the voters of a quorum. */
    static Map<String, String> settings(int count) {
        String voters = IntStream.rangeClosed(1, count)
                .mapToObj(id -> id + "@b" + id + ":" + SimNode.PORT)
                .collect(Collectors.joining(","));
        return Map.of("quorum.voters", voters, "moldau.quorum.snapshot.entries", "30");
    }

    /** Whether the brokers have formed a quorum, in the place of ZooKeeper. */
    boolean exists() {
        return voters > 0;
    }

    Consensus newEngine(Consensus.Setup setup) {
        voters = setup.first().voters().size();
        return new MicroRaftConsensus(committed.watch(setup));
    }

    /**
     * Whether a broker may lose its first log directory, which it then does: a majority must keep the log of the
     * quorum.
     */
    boolean admitsLossOf(int broker) {
        if (withoutLog.size() < (voters - 1) / 2) {
            withoutLog.add(broker);
        }
        return voters == 0 || withoutLog.contains(broker);
    }
}
