package io.moldau.sim;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * One {@link StepSequence} on one seed, with writes after each step. Then the operator starts all brokers with the right
 * bucket and follows the advice of health until the partition is served, and {@link SequenceRules} judges the result.
 */
final class SequenceRun extends Run {

    /** The operator runs {@code cluster health} after so many steps at most, and after drawn ones. */
    private static final int ADVISED_STEPS = 2;

    /** The endings of the names of sequences that are neither enumerated nor drawn. */
    private static final List<String> LEFT_OUT =
            List.of(System.getProperty("sim.steps.without", "").split("\\+", -1));

    /** In the order of their harm. */
    private static final List<OperatorStep> WAYS_TO_A_LEADER = List.of(
            OperatorStep.RECOVER,
            OperatorStep.RESTORE_TOPIC,
            OperatorStep.ELECT_UNCLEAN,
            OperatorStep.GIVE_UP_VOLUME,
            OperatorStep.LEAD_WITHOUT_BUCKET);

    /** The fakes stall where they draw 0 of many numbers. Without stalls the steps alone decide the situation. */
    private record WithoutStalls(RandomGenerator chance) implements RandomGenerator {
        private static final int MANY = 20;

        @Override
        public long nextLong() {
            return chance.nextLong();
        }

        @Override
        public int nextInt(int bound) {
            return chance.nextInt(bound < MANY ? 0 : 1, bound);
        }
    }

    private final SmallCluster cluster;
    private final Set<OperatorStep> taken = EnumSet.noneOf(OperatorStep.class);
    private StepSequence sequence;
    private final int toDraw;
    private final Operations operations;
    private final SequenceRules rules;

    private SequenceRun(World world, StepSequence sequence, int toDraw) {
        super(world);
        this.cluster = new SmallCluster(world, sequence.shape(), 1);
        this.sequence = sequence;
        this.toDraw = toDraw;
        this.operations = new Operations(cluster);
        this.rules = new SequenceRules(operations);
    }

    static SequenceRun of(StepSequence sequence, long seed) {
        return new SequenceRun(new World(seed, new WithoutStalls(new SplittableRandom(seed))), sequence, 0);
    }

    /** Draws each of so many steps from those that apply. Threads, disks and the network stall at times. */
    static SequenceRun drawn(ClusterShape shape, int steps, long seed) {
        return new SequenceRun(new World(seed), new StepSequence(shape, List.of()), steps);
    }

    /** The steps that apply now. */
    List<OperatorStep> next() {
        return Stream.of(OperatorStep.values())
                .filter(step -> step.appliesTo(operations) && !isLeftOut(sequence.then(step)))
                .toList();
    }

    private static boolean isLeftOut(StepSequence longer) {
        return LEFT_OUT.stream()
                .anyMatch(ending -> !ending.isEmpty() && longer.toString().endsWith(ending));
    }

    /** The present {@link Situation}. */
    String situation() {
        return Situation.of(operations);
    }

    @Override
    protected void play() {
        begin();
        // Not the world's generator, so that a change of the brokers' timing leaves a seed its steps.
        RandomGenerator chance = new SplittableRandom(~world.seed());
        for (int left = toDraw; left > 0; left--) {
            List<OperatorStep> steps = next();
            append(steps.get(chance.nextInt(steps.size())));
        }
        finish();
    }

    /** Founds the cluster, and takes the steps of the sequence. */
    void begin() {
        orFail(() -> {
            cluster.found();
            operations.backUp();
            cluster.write();
            sequence.steps().forEach(this::take);
        });
    }

    void append(OperatorStep step) {
        sequence = sequence.then(step);
        orFail(() -> take(step));
    }

    /** Brings the cluster back, and checks all rules. */
    void finish() {
        orFail(() -> {
            boolean asksHealth = toDraw > 0 || sequence.steps().size() <= ADVISED_STEPS;
            if (asksHealth && !cluster.running().isEmpty()) {
                Advice.requireSteps(new SimCommands(world).health());
            }
            bringBack();
            operations.afterStep();
            rules.requireAll(taken, asksHealth);
        });
    }

    @Override
    protected FailedRunException failure(Throwable cause) {
        return new FailedRunException(
                toDraw > 0
                        ? "-Pchaos -Dtest=EnumerationTest#longerSequences"
                        : "-Dtest=EnumerationTest#oneSequence -Dsim.sequence=" + sequence,
                sequence + " ",
                world.seed(),
                sequence.toString(),
                world.timeline(),
                cause);
    }

    private void take(OperatorStep step) {
        if (!step.appliesTo(operations)) {
            throw new IllegalArgumentException(step + " does not apply to " + situation());
        }
        world.timeline().note("STEP " + step);
        taken.add(step);
        step.take(operations);
        cluster.settle();
        cluster.write();
        operations.afterStep();
        rules.afterStep();
    }

    private void bringBack() {
        world.timeline().note("END");
        operations.mendBucket();
        operations.startAll();
        cluster.settle();
        cluster.awaitRest();
        if (operations.isLogAhead()) {
            follow(OperatorStep.RECOVER);
        }
        follow(OperatorStep.OWN_BUCKET);
        for (OperatorStep step : WAYS_TO_A_LEADER) {
            if (cluster.leader().isEmpty()) {
                follow(step);
            }
        }
    }

    private void follow(OperatorStep advice) {
        if (advice.appliesTo(operations)) {
            world.timeline().note("ADVICE " + advice);
            taken.add(advice);
            advice.take(operations);
            cluster.settle();
            cluster.awaitRest();
        }
    }
}
