/**
 * Datalog with stratified negation and aggregates, evaluated incrementally. It depends on the JDK alone.
 *
 * <p>A {@code Program} is rule files after {@code Parser}, {@code RuleCheck} and {@code Stratum}. An {@code Evaluation}
 * holds {@code RelationRows} for each relation, and maintains each stratum by {@code Counting} or, if it is recursive, by
 * {@code DeleteRederive}. Both run the {@code Join}s of {@code CompiledRule}s.
 */
@NullMarked
package io.moldau.broker.inspect.rules.datalog;

import org.jspecify.annotations.NullMarked;
