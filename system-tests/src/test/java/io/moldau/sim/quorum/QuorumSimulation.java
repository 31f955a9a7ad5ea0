package io.moldau.sim.quorum;

import io.moldau.sim.FailedRunException;
import io.moldau.sim.disk.SimDisk;
import io.moldau.sim.quorum.QuorumFaults.Kind;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * One run on one seed: a quorum with a client on each node goes through random faults. Then the faults end, every
 * client must commit again, and the history must be linearizable. Where the voters stay, an operator then restores the disk of one, or recovers the quorum from it.
 */
final class QuorumSimulation {
    /** What becomes of the voters. Together they could cost the majority for good, so a run has only one. */
    private enum Voters {
        /** When the faults end, a minority loses power, and the others must continue without it. */
        STAY,
        /** An operator adds and removes voters during the faults. */
        CHANGE,
        /** One node loses its disk, and an operator adds voters. */
        LOSE_A_DISK
    }

    private static final List<Voters> PLANS =
            List.of(Voters.STAY, Voters.CHANGE, Voters.STAY, Voters.CHANGE, Voters.LOSE_A_DISK);
    private static final int MAX_NODES = 5;
    private static final int FAULTS = 16;
    /** Until every node has heard how far the others' logs have come. */
    private static final int GOSSIP_MS = 1_500;

    private static final int KINDS_PER_RUN = 5;
    private static final List<Integer> GAPS_MS = List.of(30, 300, 1_000, 2_000);

    private final long seed;
    private final RandomGenerator chance;
    private final Voters plan;
    private final QuorumWorld world;
    private final QuorumFaults faults;

    QuorumSimulation(long seed) {
        this.seed = seed;
        this.chance = new SplittableRandom(~seed);
        this.plan = PLANS.get(Math.floorMod(seed, PLANS.size()));
        int voters = chance.nextInt(plan == Voters.CHANGE ? 1 : 3, MAX_NODES + 1);
        int observers = Math.min(MAX_NODES - voters, plan == Voters.CHANGE ? 2 : chance.nextInt(2));
        this.world = new QuorumWorld(seed, voters, observers, chance.nextInt(3, 40));
        this.faults = new QuorumFaults(world);
    }

    QuorumWorld world() {
        return world;
    }

    /** Runs to the end, and returns the failure, if any. */
    Optional<FailedRunException> run() {
        try {
            world.startClients();
            injectFaults();
            try {
                recover();
            } catch (NoProgressError e) {
                world.checkHistory(); // a run without progress gets a verdict on safety, too
                throw e;
            }
            world.checkHistory();
            if (plan == Voters.STAY && chance.nextBoolean()) {
                restoreADisk();
            } else if (plan == Voters.STAY) {
                refound();
            }
            return Optional.empty();
        } catch (RuntimeException | AssertionError e) {
            String settings = "%d voters %s, %d nodes, a snapshot every %d entries%n"
                    .formatted(world.firstVoters().size(), plan, world.nodes().size(), world.snapshotEntries());
            return Optional.of(
                    new FailedRunException(QuorumSimulationTest.class, seed, settings + faults, world.timeline(), e));
        }
    }

    /** A run repeats a few kinds, which reaches deeper states than a little of each (Groce et al., Swarm Testing). */
    private void injectFaults() {
        List<Kind> kinds = Stream.iterate(Kind.SHORT_TERMS, last -> faults.any(Kind.TRANSIENT))
                .limit(KINDS_PER_RUN)
                .toList();
        int diskLoss = plan == Voters.LOSE_A_DISK ? chance.nextInt(FAULTS) : -1;
        for (int fault = 0; fault < FAULTS; fault++) {
            world.runFor(chance.nextInt(faults.any(GAPS_MS)));
            if (plan != Voters.STAY && chance.nextBoolean()) {
                faults.inject(plan == Voters.CHANGE && chance.nextInt(3) == 0 ? Kind.REMOVE_VOTER : Kind.ADD_VOTER);
                world.runFor(chance.nextInt(GAPS_MS.get(0))); // the next fault hits the change
            }
            faults.inject(fault == diskLoss && isFormed() ? Kind.DISK_LOSS : faults.any(kinds));
        }
        world.runFor(chance.nextInt(faults.any(GAPS_MS)));
    }

    private void recover() {
        faults.repairAll();
        if (plan == Voters.STAY && isFormed()) {
            for (int left = (world.firstVoters().size() - 1) / 2; left > 0; left--) {
                faults.anyTarget().crash();
            }
            world.awaitCommits();
        }
        world.nodes().forEach(QuorumNode::ensureRunning);
        world.awaitCommits();
    }

    private void restoreADisk() {
        QuorumNode node = world.node(1 + chance.nextInt(world.firstVoters().size()));
        SimDisk.Copy backup = node.disk().copy("");
        world.awaitCommits();
        world.runFor(GOSSIP_MS);
        node.restore(backup);
        disturbAndStart(List.of(node));
        world.await(node + " sets its log aside", () -> !node.isRestored());
        world.awaitCommits();
        world.checkHistory();
    }

    /** Each of the others has a new disk, or its log of the former quorum. */
    private void refound() {
        world.nodes().forEach(QuorumNode::crash);
        QuorumNode founder = world.node(1 + chance.nextInt(world.firstVoters().size()));
        world.nodes().stream()
                .filter(node -> node != founder && chance.nextBoolean())
                .forEach(node -> node.disk().replace());
        world.refound(founder);
        disturbAndStart(world.nodes());
        for (QuorumNode node : world.nodes()) {
            world.await(node + " hears all voters of the recovered quorum", node::votesInRecoveredQuorum);
        }
        world.awaitCommits();
    }

    private void disturbAndStart(List<QuorumNode> stopped) {
        for (int fault = 0; fault < FAULTS / 2; fault++) {
            faults.inject(faults.any(Kind.OF_THE_NETWORK));
            faults.any(stopped).ensureRunning();
            world.runFor(chance.nextInt(faults.any(GAPS_MS)));
        }
        faults.repairAll();
        stopped.forEach(QuorumNode::ensureRunning);
    }

    /** A new quorum needs all of its voters. */
    private boolean isFormed() {
        return world.rules().committed().index() > 0;
    }
}
