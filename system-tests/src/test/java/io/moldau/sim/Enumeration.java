package io.moldau.sim;

import io.moldau.sim.check.BrokenRuleError;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Runs sequences of steps, the shorter ones first. A sequence is judged, and continued with each step that applies after
 * it, unless an earlier one has led to the same {@link Situation}. The continuations share a {@link Savepoint}.
 */
final class Enumeration {

    /** A sequence that has broken a rule, or has failed in another way. */
    record Finding(StepSequence sequence, FailedRunException failure) {
        @Override
        public String toString() {
            return failure.summary();
        }
    }

    /** A sequence to continue, with the hash of its events. Its world takes too much room to keep. */
    private record Beginning(StepSequence sequence, long hash) {}

    /** Up to this length every sequence runs, whichever situations it passes. */
    private static final int UNMERGED_STEPS = Integer.getInteger("sim.steps.unmerged", 2);

    /** So many JVMs share the longest sequences; this one's part counts from 1. */
    private static final int PARTS = Integer.getInteger("sim.parts", 1);

    private static final int PART = Integer.getInteger("sim.part", 1);

    private final long seed;
    private final List<OperatorStep> steps;
    private final int maxSteps;
    private final Set<String> situations = new HashSet<>();
    private final List<Finding> findings = new ArrayList<>();
    private long runs;

    Enumeration(long seed, List<OperatorStep> steps, int maxSteps) {
        this.seed = seed;
        this.steps = steps;
        this.maxSteps = maxSteps;
    }

    /** Runs the sequences, and returns the failed ones, the shortest first. */
    List<Finding> run(ClusterShape... shapes) {
        long startNs = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        List<Beginning> level = Stream.of(shapes)
                .map(shape -> new StepSequence(shape, List.of()))
                .map(sequence -> new Beginning(
                        sequence, begin(sequence).world().timeline().hash()))
                .toList();
        for (int length = 1; length <= maxSteps; length++) {
            List<Beginning> longer = new ArrayList<>();
            for (int number = 0; number < level.size(); number++) {
                if (length < maxSteps || number % PARTS == PART - 1) {
                    longer.addAll(continuationsOf(level.get(number)));
                }
            }
            level = longer;
            long cpuNs = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - startNs;
            System.out.printf(
                    "Enumeration: %s up to %d steps: %d sequences, %d situations, %d s of CPU, %d findings%n",
                    List.of(shapes), length, runs, situations.size(), cpuNs / 1_000_000_000, findings.size());
        }
        return findings;
    }

    private SequenceRun begin(StepSequence sequence) {
        SequenceRun run = SequenceRun.of(sequence, seed);
        run.begin();
        return run;
    }

    /** Tries each step after a sequence, and returns the sequences that go on. */
    private List<Beginning> continuationsOf(Beginning beginning) {
        SequenceRun run = begin(beginning.sequence());
        if (run.world().timeline().hash() != beginning.hash()) {
            throw new IllegalStateException(
                    beginning.sequence() + " has other events from its start than from a savepoint");
        }
        List<Beginning> longer = new ArrayList<>();
        Savepoint savepoint = new Savepoint(run);
        for (OperatorStep step : run.next().stream().filter(steps::contains).toList()) {
            StepSequence sequence = beginning.sequence().then(step);
            int length = sequence.steps().size();
            runs++;
            try {
                run.append(step);
                long hash = run.world().timeline().hash();
                boolean isNew = situations.add(run.situation());
                if (isNew || length <= UNMERGED_STEPS) {
                    run.finish();
                }
                if (isNew || length < UNMERGED_STEPS) {
                    longer.add(new Beginning(sequence, hash));
                }
            } catch (FailedRunException e) {
                report(new Finding(sequence, e));
            }
            savepoint.rollBack();
        }
        return longer;
    }

    private void report(Finding finding) {
        if (findings.stream().noneMatch(earlier -> explains(earlier, finding))) {
            System.out.println("Enumeration: " + finding);
            findings.add(finding);
        }
    }

    /** Whether a later sequence fails in the same way, and has the steps of an earlier one in their order. */
    private static boolean explains(Finding earlier, Finding later) {
        List<OperatorStep> steps = earlier.sequence().steps();
        int matched = 0;
        for (OperatorStep step : later.sequence().steps()) {
            matched += matched < steps.size() && steps.get(matched) == step ? 1 : 0;
        }
        return matched == steps.size()
                && earlier.sequence().shape() == later.sequence().shape()
                && earlier.failure()
                        .brokenRule()
                        .map(BrokenRuleError::rule)
                        .equals(later.failure().brokenRule().map(BrokenRuleError::rule));
    }
}
