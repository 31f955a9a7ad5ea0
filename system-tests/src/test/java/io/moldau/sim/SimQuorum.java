package io.moldau.sim;

import io.moldau.broker.control.quorum.QuorumLog;
import io.moldau.controller.store.MemoryTree;
import io.moldau.controller.store.raft.CommittedTree;
import io.moldau.controller.store.raft.Consensus;
import io.moldau.controller.store.raft.microraft.MicroRaftConsensus;
import io.moldau.sim.disk.SimDisk;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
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

    /** Copies the logs of all voters, and returns the action that puts them back while no broker runs. */
    Runnable backUp(List<SimNode> nodes) {
        Runnable tree = committed.backUp();
        List<SimDisk.Copy> logs = new ArrayList<>();
        List<SimDisk> disks = nodes.stream()
                .map(SimNode::disk)
                .filter(disk -> disk.exists(QuorumLog.NAME))
                .toList();
        disks.forEach(disk -> logs.add(disk.copy(QuorumLog.NAME)));
        return () -> {
            tree.run();
            nodes.forEach(node -> node.disk().remove(QuorumLog.NAME));
            IntStream.range(0, disks.size()).forEach(number -> disks.get(number).restore(logs.get(number)));
        };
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
