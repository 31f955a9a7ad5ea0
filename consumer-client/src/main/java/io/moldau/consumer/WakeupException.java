package io.moldau.consumer;

/** {@link Consumer#wakeup} ended the call. The consumer remains usable. */
public final class WakeupException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    /** Internal: applications do not call this. */
    public WakeupException() {
        super("the consumer was woken up");
    }
}
