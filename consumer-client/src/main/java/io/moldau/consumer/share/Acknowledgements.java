package io.moldau.consumer.share;

import java.util.List;

/**
 * Acknowledgements of offsets of one lease, which succeed or fail together.
 *
 * @param runs at least one; ascending, and without overlap
 */
public record Acknowledgements(Lease lease, List<Run> runs) {
    /** The type for offsets without a record. */
    public static final byte GAP = 0;

    /** The type that extends a lock. */
    public static final byte RENEW = 4;

    /**
     * Consecutive offsets with one type of the protocol.
     *
     * @param last inclusive
     */
    public record Run(long first, long last, byte type) {}

    boolean renews() {
        return runs.stream().anyMatch(run -> run.type() == RENEW);
    }

    /** Whether one request may have these behind {@code earlier}; a lock that has ended must not fail other leases. */
    boolean continues(Acknowledgements earlier) {
        return lease.equals(earlier.lease)
                && runs.get(0).first()
                        > earlier.runs.get(earlier.runs.size() - 1).last();
    }
}
