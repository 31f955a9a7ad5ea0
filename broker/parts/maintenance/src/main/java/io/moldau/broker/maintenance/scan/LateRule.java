package io.moldau.broker.maintenance.scan;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Chooses the task of which a broker with a free slot starts a speculative attempt: the straggler with the Longest
 * Approximate Time to End (Zaharia et al., "Improving MapReduce Performance in Heterogeneous Environments", OSDI 2008).
 * Pure.
 *
 * <p>The paper calls the slowest quarter of the running tasks slow. At the end of a scan only stragglers run, so this
 * rule compares a task with the broker that would repeat it.
 */
final class LateRule {
    /** The paper's SpeculativeCap: the share of all slots that speculative attempts may take. */
    private static final double SPECULATIVE_CAP = 0.1;

    /** The paper's SlowNodeThreshold: this share of the brokers, the slowest ones, starts no speculative attempt. */
    private static final double SLOW_BROKERS = 0.25;

    /** A task is a straggler if the free broker is at least this many times as fast. */
    private static final double MIN_SPEEDUP = 2;

    /** The rate of a younger attempt says too little. */
    static final long MIN_RUNTIME_MS = 200;

    /**
     * A task with one attempt, of which the free broker has a replica.
     *
     * @param rate bytes per millisecond of {@code runtimeMs}
     */
    record Candidate<T>(T task, long bytesLeft, double rate, long runtimeMs) {
        double timeLeftMs() {
            return Math.max(1, bytesLeft) / rate;
        }
    }

    private LateRule() {}

    /**
     * Applies the rule.
     *
     * @param rate of one slot of the free broker, in bytes per millisecond; infinite until it has worked
     * @param allRates the same for all brokers of the job, the free one included
     * @param speculating how many speculative attempts run
     */
    static <T> Optional<T> choose(
            double rate, List<Double> allRates, int slotsPerBroker, int speculating, List<Candidate<T>> candidates) {
        // In a small cluster, the cap still allows to repeat all tasks of one broker.
        double cap = Math.max(slotsPerBroker, SPECULATIVE_CAP * slotsPerBroker * allRates.size());
        long othersNotFaster = allRates.stream().filter(other -> other <= rate).count() - 1;
        if (speculating >= cap || othersNotFaster < SLOW_BROKERS * allRates.size()) {
            return Optional.empty();
        }
        return candidates.stream()
                .filter(each -> each.runtimeMs() >= MIN_RUNTIME_MS && each.rate() * MIN_SPEEDUP <= rate)
                .max(Comparator.comparingDouble(Candidate::timeLeftMs))
                .map(Candidate::task);
    }
}
