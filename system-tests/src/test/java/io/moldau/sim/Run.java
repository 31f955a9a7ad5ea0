package io.moldau.sim;

/** One run of a cluster on one seed. */
abstract class Run {

    protected final World world;
    protected boolean stranded;

    Run(World world) {
        this.world = world;
    }

    /** Takes all steps, and makes all checks. */
    protected abstract void play();

    /** Adds to a failure what the run has done, and how to repeat it. */
    protected abstract FailedRunException failure(Throwable cause);

    final World world() {
        return world;
    }

    /**
     * Runs to the end.
     *
     * @throws FailedRunException if a rule is broken or a condition is not met in time, with the schedule and the last
     *     events
     */
    final void run() {
        orFail(this::play);
    }

    /** Whether the run ended before its last checks, as every replica in the ISR of a partition had lost writes. */
    final boolean isStranded() {
        return stranded;
    }

    /** Runs a part of the run. Parts may nest: the innermost one reports the failure. */
    protected final void orFail(Runnable part) {
        try {
            part.run();
        } catch (RuntimeException | AssertionError e) {
            throw e instanceof FailedRunException reported ? reported : failure(e);
        }
    }
}
