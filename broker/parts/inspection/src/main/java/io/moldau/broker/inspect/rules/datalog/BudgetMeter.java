package io.moldau.broker.inspect.rules.datalog;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Measures what the rules of one stratum use in one evaluation, and interrupts the rule that exceeds the budget. */
final class BudgetMeter {
    /** The message names the rule and the limit. */
    static final class ExceededException extends RuntimeException {
        private static final long serialVersionUID = 1;

        ExceededException(Rule rule, String what) {
            super("the rule at " + rule.at() + " is switched off: " + what);
        }
    }

    private static final int STEPS_PER_READING = 1_000;

    /**
     * Steps that take longer were interrupted, by a pause of the process or by other threads; the rule is not to blame.
     */
    private static final long MAX_NANOS_PER_READING = 5_000_000;

    private final Budget budget;
    private final boolean isExempt;
    private final Map<Position, Long> nanosByRule = new HashMap<>();
    private long rows;
    private long bytes;
    private long lastReading;
    private int steps;

    /**
     * @param rows that all rules hold now
     * @param bytes the heap that counts against the budget now
     */
    BudgetMeter(Budget budget, boolean isExempt, long rows, long bytes) {
        this.budget = budget;
        this.isExempt = isExempt;
        this.rows = rows;
        this.bytes = bytes;
        this.lastReading = budget.nanos().getAsLong();
    }

    /**
     * The rule examines one row. Like a sampling profiler, the meter charges the rule that runs when it reads the
     * clock.
     */
    void step(Rule rule) {
        if (isExempt || ++steps < STEPS_PER_READING) {
            return;
        }
        long now = budget.nanos().getAsLong();
        long nanos = nanosByRule.merge(rule.at(), Math.min(now - lastReading, MAX_NANOS_PER_READING), Long::sum);
        lastReading = now;
        steps = 0;
        if (nanos > TimeUnit.MILLISECONDS.toNanos(budget.maxTimeMs())) {
            throw new ExceededException(rule, "it took more than " + budget.maxTimeMs() + " ms");
        }
    }

    /** The rule takes more bytes of the heap, or fewer if {@code added} is negative. */
    void allocate(Rule rule, long added) {
        bytes += added;
        if (!isExempt && added > 0 && bytes > budget.maxBytes()) {
            throw new ExceededException(
                    rule, "with it, the rules need more than " + budget.maxBytes() + " bytes of the heap");
        }
    }

    /** The rule holds more rows, or fewer if {@code added} is negative. */
    void hold(Rule rule, long added) {
        rows += added;
        if (!isExempt && added > 0 && rows > budget.maxRows()) {
            throw new ExceededException(rule, "with it, the rules hold more than " + budget.maxRows() + " rows");
        }
    }
}
