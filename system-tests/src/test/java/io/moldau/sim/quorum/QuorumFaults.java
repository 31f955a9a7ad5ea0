package io.moldau.sim.quorum;

import io.moldau.controller.store.raft.QuorumAdmin;
import io.moldau.controller.store.raft.QuorumStatus;
import io.moldau.sim.disk.SimDisk;
import io.moldau.sim.runtime.SimClock;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/** Injects random faults into a quorum. Each hits the present leader half of the time, and ends by itself. */
final class QuorumFaults {
    /** The kinds of faults, and the changes that an operator requests meanwhile. */
    enum Kind {
        KILL,
        POWER_LOSS,
        POWER_LOSS_ON_ALL,
        DEATH_WHILE_WRITING,
        DISK_ERROR,
        RESTARTS_AFTER_VOTES,
        PAUSE,
        ISOLATION,
        SPLIT,
        RANDOM_CUTS,
        UNRELIABLE_MESSAGES,
        FALSE_SUSPICION,
        SHORT_TERMS,
        CLOCK_JUMP,
        ADD_VOTER,
        REMOVE_VOTER,
        DISK_LOSS;

        /** Those that leave the members as they are. */
        static final List<Kind> TRANSIENT = List.copyOf(EnumSet.range(KILL, CLOCK_JUMP));

        /** Those that end no process, so that the nodes remember what they have heard of each other. */
        static final List<Kind> OF_THE_NETWORK = List.copyOf(EnumSet.range(PAUSE, CLOCK_JUMP));
    }

    private static final int[] LENGTHS_MS = {20, 200, 600, 3_000, 9_000};
    private static final int SHORT_TERMS_IN_A_ROW = 6;
    private static final int MAX_SHORT_TERM_MS = 60;
    private static final int HOUR_MS = 3_600_000;
    private static final int MAX_DISK_CHANGES = 12;
    private static final double MAX_MESSAGE_FAULT_RATE = 0.4;

    private final QuorumWorld world;
    private final RandomGenerator chance;
    private final List<String> injected = new ArrayList<>();
    private final Set<Runnable> repairs = new LinkedHashSet<>();

    QuorumFaults(QuorumWorld world) {
        this.world = world;
        this.chance = world.timeline().chance();
    }

    void inject(Kind kind) {
        QuorumNode node = kind == Kind.ADD_VOTER ? anyObserver() : anyTarget();
        long lengthMs = anyLengthMs();
        String fault = kind + " at " + node;
        injected.add(world.timeline().nowMs() + " ms, for " + lengthMs + " ms: " + fault);
        world.timeline().note("BEGIN " + fault);
        Runnable repair = begin(kind, node);
        repairs.add(repair);
        world.after(lengthMs, "END " + fault, () -> {
            if (repairs.remove(repair)) {
                repair.run();
            }
        });
    }

    /** Ends all faults now. */
    void repairAll() {
        world.timeline().note("NO MORE FAULTS");
        repairs.forEach(Runnable::run);
        repairs.clear();
        world.network().heal();
    }

    /** Returns what ends the fault. */
    private Runnable begin(Kind kind, QuorumNode node) {
        return switch (kind) {
            case KILL -> stop(List.of(node), QuorumNode::kill);
            case POWER_LOSS -> stop(List.of(node), QuorumNode::crash);
            case POWER_LOSS_ON_ALL -> stop(world.nodes(), QuorumNode::crash);
            case PAUSE -> stop(List.of(node), QuorumNode::pause);
            case DISK_LOSS -> stop(List.of(node), QuorumFaults::loseDisk);
            case DEATH_WHILE_WRITING ->
                breakDisk(node, disk -> disk.dieAfter(chance.nextInt(MAX_DISK_CHANGES), () -> true));
            case DISK_ERROR -> breakDisk(node, disk -> disk.fail(any(List.of(SimDisk.Operation.values())), ""));
            case RESTARTS_AFTER_VOTES -> restartAfterVotes(node);
            case ISOLATION -> separate(List.of(node));
            case SPLIT -> separate(List.of(node, anyNode()));
            case RANDOM_CUTS -> cut((from, to) -> chance.nextInt(3) == 0);
            case UNRELIABLE_MESSAGES -> disturbMessages();
            case FALSE_SUSPICION -> suspect(node);
            case SHORT_TERMS -> deposeLeaders(SHORT_TERMS_IN_A_ROW);
            case CLOCK_JUMP -> jump(node.clock());
            case ADD_VOTER -> request(admin -> admin.addVoter(node.id()));
            case REMOVE_VOTER -> request(admin -> admin.removeVoter(node.id()));
        };
    }

    private static Runnable stop(List<QuorumNode> nodes, Consumer<QuorumNode> how) {
        nodes.forEach(how);
        return () -> nodes.forEach(QuorumNode::ensureRunning);
    }

    private static void loseDisk(QuorumNode node) {
        node.crash();
        node.disk().replace();
    }

    private static Runnable breakDisk(QuorumNode node, Consumer<SimDisk> how) {
        how.accept(node.disk());
        return () -> {
            if (node.disk().hasFailed()) {
                node.kill(); // it is about to exit
            }
            node.disk().cancelDeath();
            node.disk().heal();
            node.ensureRunning();
        };
    }

    private Runnable restartAfterVotes(QuorumNode suspect) {
        suspect(suspect);
        world.nodes().forEach(node -> node.setRestartsAfterVotes(true));
        return () -> world.nodes().forEach(node -> node.setRestartsAfterVotes(false));
    }

    /** With a suspicion the others elect a leader while the separated one still leads. */
    private Runnable separate(List<QuorumNode> side) {
        if (chance.nextBoolean()) {
            suspect(side.get(0));
        }
        return cut((from, to) -> side.contains(from) != side.contains(to));
    }

    /** Separates one leader after the other before it has replicated much, so that the logs diverge. */
    private Runnable deposeLeaders(int count) {
        QuorumNode leader = world.leader().orElseGet(this::anyNode);
        Runnable restore = separate(chance.nextInt(3) == 0 ? List.of(leader, anyNode()) : List.of(leader));
        suspect(leader);
        world.after(chance.nextInt(MAX_SHORT_TERM_MS), leader + " returns", () -> {
            restore.run();
            if (count > 1) {
                deposeLeaders(count - 1);
            }
        });
        return () -> {};
    }

    private Runnable cut(BiPredicate<QuorumNode, QuorumNode> isCut) {
        List<Runnable> restore = new ArrayList<>();
        for (QuorumNode from : world.nodes()) {
            for (QuorumNode to : world.nodes()) {
                if (isCut.test(from, to)) {
                    world.network().setCut(from, to, true);
                    restore.add(() -> world.network().setCut(from, to, false));
                }
            }
        }
        return () -> restore.forEach(Runnable::run);
    }

    private Runnable disturbMessages() {
        world.network().disturb(chance.nextDouble(MAX_MESSAGE_FAULT_RATE), anyLengthMs());
        return () -> world.network().disturb(chance.nextDouble(MAX_MESSAGE_FAULT_RATE / 10), anyLengthMs());
    }

    private Runnable suspect(QuorumNode suspect) {
        world.nodes().stream().filter(node -> node != suspect).forEach(node -> node.suspect(suspect));
        return () -> {};
    }

    private Runnable jump(SimClock clock) {
        clock.jump(chance.nextInt(-HOUR_MS, HOUR_MS));
        clock.skip(anyLengthMs());
        return () -> {};
    }

    /** The quorum may refuse the request, or leave it half done. */
    private Runnable request(Function<QuorumAdmin, CompletableFuture<QuorumStatus>> change) {
        anyNode().call(quorum -> {
            var unused = change.apply(quorum.admin());
        });
        return () -> {};
    }

    private int anyLengthMs() {
        return 1 + chance.nextInt(LENGTHS_MS[chance.nextInt(LENGTHS_MS.length)]);
    }

    /** The leader half of the time. */
    QuorumNode anyTarget() {
        return world.leader().filter(leader -> chance.nextBoolean()).orElseGet(this::anyNode);
    }

    private QuorumNode anyObserver() {
        List<QuorumNode> observers =
                world.nodes().stream().filter(QuorumNode::isObserver).toList();
        return observers.isEmpty() ? anyNode() : any(observers);
    }

    private QuorumNode anyNode() {
        return any(world.nodes());
    }

    <T> T any(List<T> choices) {
        return choices.get(chance.nextInt(choices.size()));
    }

    @Override
    public String toString() {
        return String.join("\n", injected);
    }
}
