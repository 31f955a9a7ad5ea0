package io.moldau.sim.quorum;

/** Something good has not happened in time: a failure of liveness. Every other failure of a run is one of safety. */
final class NoProgressError extends AssertionError {
    private static final long serialVersionUID = 1L;

    NoProgressError(String message) {
        super(message);
    }
}
