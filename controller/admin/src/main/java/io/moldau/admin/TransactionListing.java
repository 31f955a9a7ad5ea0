package io.moldau.admin;

/**
 * The last transaction of a transactional id.
 *
 * @param state as the protocol spells it: Empty, Ongoing, PrepareCommit, PrepareAbort, CompleteCommit, CompleteAbort
 *     ...
 * @param coordinator id of the broker
 */
public record TransactionListing(String transactionalId, long producerId, String state, int coordinator) {

    /** The state of a transaction that its producer has neither committed nor aborted. */
    public static final String ONGOING = "Ongoing";

    /** Whether the transaction may still have records without a marker. */
    public boolean isOpen() {
        return state.equals(ONGOING) || state.startsWith("Prepare");
    }
}
