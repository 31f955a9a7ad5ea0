package io.moldau.sim;

import io.moldau.sim.check.BrokenRuleError;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Runs sequences of steps, the shorter ones first. A sequence is continued with each step that applies after it, unless
 * an earlier one has led to the same {@link Situation}.
 */
final class Enumeration {

    /** A sequence that has broken a rule, or has failed in another way. */
    record Finding(StepSequence sequence, FailedRunException failure) {
        @Override
        public String toString() {
            return sequence + " " + failure.summary();
        }
    }

    /** What is left of a run: its world takes too much room. */
    private record Result(
            StepSequence sequence,
            String situation,
            List<OperatorStep> next,
            long events,
            long cpuNs,
            @Nullable FailedRunException failure) {}

    private final long seed;
    private final Predicate<StepSequence> wanted;
    private final Set<String> situations = new HashSet<>();
    private final List<Finding> findings = new ArrayList<>();
    private Consumer<World> preparation = world -> {};
    private boolean merges = true;
    private long runs;
    private long events;
    private long cpuNs;

    /** @param wanted which sequences run; none does whose beginning is not wanted */
    Enumeration(long seed, Predicate<StepSequence> wanted) {
        this.seed = seed;
        this.wanted = wanted;
    }

    /** Passes each world to {@code change} before its first event. */
    Enumeration preparing(Consumer<World> change) {
        preparation = change;
        return this;
    }

    /** Whether only the first sequence that leads to a situation is continued. */
    Enumeration merging(boolean only) {
        merges = only;
        return this;
    }

    /** Runs all wanted sequences, and returns the failed ones, the shortest first. */
    List<Finding> run(List<ClusterShape> shapes) {
        List<StepSequence> level =
                shapes.stream().map(shape -> new StepSequence(shape, List.of())).toList();
        while (!level.isEmpty()) {
            List<StepSequence> longer = new ArrayList<>();
            for (Result result : level.parallelStream().map(this::run).toList()) {
                count(result);
                // A basic sequence has more continuations than another one.
                if (situations.add(result.sequence().isBasic() + result.situation()) || !merges) {
                    result.next().stream()
                            .map(result.sequence()::then)
                            .filter(wanted)
                            .forEach(longer::add);
                }
            }
            System.out.printf(
                    "Enumeration: up to %d steps: %s%n", level.get(0).steps().size(), this);
            level = longer;
        }
        return findings;
    }

    private Result run(StepSequence sequence) {
        long startNs = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        SequenceRun run = new SequenceRun(sequence, seed);
        preparation.accept(run.world());
        FailedRunException failure = null;
        try {
            run.run();
        } catch (FailedRunException e) {
            failure = e;
        }
        return new Result(
                sequence,
                run.situation(),
                run.next(),
                run.world().timeline().steps(),
                ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - startNs,
                failure);
    }

    private void count(Result result) {
        runs++;
        events += result.events();
        cpuNs += result.cpuNs();
        if (result.failure() != null) {
            Finding finding = new Finding(result.sequence(), result.failure());
            if (findings.stream().noneMatch(earlier -> explains(earlier, finding))) {
                System.out.println("Enumeration: " + finding);
                findings.add(finding);
            }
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

    @Override
    public String toString() {
        return "%d sequences, %d situations, %d events, %d s of CPU, %d findings"
                .formatted(runs, situations.size(), events, cpuNs / 1_000_000_000, findings.size());
    }
}
