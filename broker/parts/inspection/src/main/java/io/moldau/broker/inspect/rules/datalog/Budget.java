package io.moldau.broker.inspect.rules.datalog;

import java.util.Set;
import java.util.function.LongSupplier;

/**
 * What rules may use before an {@link Evaluation} switches them off.
 *
 * @param maxTimeMs for one rule in one evaluation
 * @param maxRows that all rules hold together: their rows, those that the current evaluation has removed, and the
 *     values that aggregates remember
 * @param maxBytes the estimated heap of these rows, and of the indexes of all relations
 * @param nanos a monotonic clock
 * @param exemptFiles the rule files that the budget neither counts nor limits
 */
public record Budget(long maxTimeMs, long maxRows, long maxBytes, LongSupplier nanos, Set<String> exemptFiles) {}
