package io.moldau.sim;

import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * One {@link StepSequence} on one seed, with writes after each step. Then the operator starts all brokers with the right
 * bucket, elects a leader if there is none, and {@link SequenceRules} judges the result.
 */
final class SequenceRun implements Run {

    /** Longer than retention and the deletion of files take. */
    private static final int AFTERMATH_MS = 500;

    private final World world;
    private final SmallCluster cluster;
    private StepSequence sequence;
    private int toDraw;
    private List<OperatorStep> next = List.of();
    private String situation = "";

    SequenceRun(StepSequence sequence, long seed) {
        this.world = new World(seed);
        this.cluster = new SmallCluster(world, sequence.shape(), 1);
        this.sequence = sequence;
    }

    /** Adds so many steps to the sequence, each drawn from those that apply. */
    SequenceRun drawing(int steps) {
        toDraw = steps;
        return this;
    }

    @Override
    public World world() {
        return world;
    }

    @Override
    public boolean isStranded() {
        return false;
    }

    StepSequence sequence() {
        return sequence;
    }

    /** The steps that apply after the last one; none if the run has failed before. */
    List<OperatorStep> next() {
        return next;
    }

    /** The {@link Situation} after the last step. */
    String situation() {
        return situation;
    }

    @Override
    public void run() {
        try {
            cluster.found();
            Operations operations = new Operations(cluster);
            SequenceRules rules = new SequenceRules(operations);
            cluster.write();
            takeSteps(operations, rules);
            end(operations);
            rules.requireAll();
        } catch (RuntimeException | AssertionError e) {
            throw new FailedRunException(
                    "-Dtest=EnumerationTest#oneSequence -Dsim.sequence=" + sequence,
                    world.seed(),
                    sequence.toString(),
                    world.timeline(),
                    e);
        }
    }

    private void takeSteps(Operations operations, SequenceRules rules) {
        for (OperatorStep step : sequence.steps()) {
            if (!step.appliesTo(operations)) {
                throw new IllegalArgumentException(step + " does not apply to " + Situation.of(operations));
            }
            take(step, operations, rules);
        }
        // Another generator than the world's, so that the name of the sequence repeats the run.
        RandomGenerator chance = new SplittableRandom(~world.seed());
        for (int left = toDraw; left > 0; left--) {
            List<OperatorStep> steps = applicable(operations);
            OperatorStep step = steps.get(chance.nextInt(steps.size()));
            sequence = sequence.then(step);
            take(step, operations, rules);
        }
        situation = Situation.of(operations);
        next = applicable(operations);
    }

    private static List<OperatorStep> applicable(Operations operations) {
        return Stream.of(OperatorStep.values())
                .filter(step -> step.appliesTo(operations))
                .toList();
    }

    private void take(OperatorStep step, Operations operations, SequenceRules rules) {
        world.timeline().note("STEP " + step);
        step.take(operations);
        cluster.settle();
        cluster.write();
        rules.afterStep();
    }

    private void end(Operations operations) {
        world.timeline().note("END");
        operations.mendBucket();
        operations.startAll();
        cluster.settle();
        if (operations.canElect()) {
            operations.electUncleanly();
            cluster.settle();
        }
        world.runFor(AFTERMATH_MS);
    }
}
