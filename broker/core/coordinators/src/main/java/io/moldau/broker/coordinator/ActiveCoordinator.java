package io.moldau.broker.coordinator;

/** A coordinator that serves requests while this broker leads its partition. Owned by the partition's loop. */
public interface ActiveCoordinator {

    /**
     * Stops, because another broker may already lead the partition: answers every parked request with NOT_COORDINATOR,
     * cancels every timer, and appends nothing more.
     */
    void end();
}
