package io.moldau.broker.coordinator.txn;

import java.util.Arrays;
import java.util.Optional;

/** The state of a transaction, with Kafka's names and numbers. */
public enum TransactionState {

    /** The id has a producer, whose first transaction has not begun. */
    EMPTY(0, "Empty"),

    /** Partitions take part in a transaction. */
    ONGOING(1, "Ongoing"),

    /** The transaction is committed; the markers are on their way to its partitions. */
    PREPARE_COMMIT(2, "PrepareCommit"),

    /** The transaction is aborted; the markers are on their way to its partitions. */
    PREPARE_ABORT(3, "PrepareAbort"),

    /** Every partition of the committed transaction has its marker. */
    COMPLETE_COMMIT(4, "CompleteCommit"),

    /** Every partition of the aborted transaction has its marker. */
    COMPLETE_ABORT(5, "CompleteAbort"),

    /** Kafka's state while it removes an id. Clients may filter by it; Moldau never enters it. */
    DEAD(6, "Dead"),

    /** Kafka's state while it raises the epoch of a producer to abort its transaction; otherwise as {@link #DEAD}. */
    PREPARE_EPOCH_FENCE(7, "PrepareEpochFence");

    private final byte id;
    private final String shownAs;

    TransactionState(int id, String shownAs) {
        this.id = (byte) id;
        this.shownAs = shownAs;
    }

    /** The number in stored records. */
    byte id() {
        return id;
    }

    /** The name that clients see. */
    public String shownAs() {
        return shownAs;
    }

    /** Whether the outcome is decided and not every partition is known to have its marker. */
    boolean isPrepared() {
        return this == PREPARE_COMMIT || this == PREPARE_ABORT;
    }

    /** Whether the last transaction is committed or aborted, even if markers are still missing. */
    boolean isDecided() {
        return isPrepared() || this == COMPLETE_COMMIT || this == COMPLETE_ABORT;
    }

    /** Whether the last transaction is committed. */
    boolean isCommit() {
        return this == PREPARE_COMMIT || this == COMPLETE_COMMIT;
    }

    /** Whether there is a transaction that has not ended in all its partitions. */
    boolean isOpen() {
        return this == ONGOING || isPrepared();
    }

    /** The state of this name, if there is one. */
    public static Optional<TransactionState> named(String name) {
        return Arrays.stream(values())
                .filter(state -> state.shownAs.equals(name))
                .findFirst();
    }

    /**
     * The state of a stored record.
     *
     * @throws IllegalArgumentException for a number that no record has
     */
    static TransactionState stored(byte id) {
        return Arrays.stream(values())
                .filter(state -> state.id == id && state != DEAD && state != PREPARE_EPOCH_FENCE)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no transaction is in state " + id));
    }
}
