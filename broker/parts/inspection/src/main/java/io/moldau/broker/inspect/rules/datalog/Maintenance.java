package io.moldau.broker.inspect.rules.datalog;

/** Keeps the tables of one stratum equal to what its rules derive from the lower strata, which are up to date. */
interface Maintenance {
    /** Fills the empty tables. */
    void initialize(BudgetMeter meter);

    /** Follows the changes of the lower strata. */
    void update(BudgetMeter meter);

    /** The rows that count against the {@link Budget}. */
    long rowsHeld();

    /** The estimated heap of these rows, without indexes. */
    long bytesHeld();
}
