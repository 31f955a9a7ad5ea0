package io.moldau.sim;

/** One run of a cluster on one seed. */
interface Run {

    World world();

    /**
     * Runs to the end.
     *
     * @throws FailedRunException if a rule is broken or a condition is not met in time, with the schedule and the last
     *     events
     */
    void run();

    /** Whether the run ended before its last checks, as every replica in the ISR of a partition had lost writes. */
    boolean isStranded();
}
