/**
 * Runs rules and invariants over the relations of the cluster; docs/operate/rules.md is the guide.
 *
 * <p>Every broker follows the rule files in its {@code RuleStore}. On the controller, {@code Rules} runs a
 * {@code Sampler}, whose {@code SampledBroker}s fetch from each broker's {@code LocalChanges} the rows that have
 * changed. An {@code Evaluator} turns each sample into a {@code RuleReport}, off the loops.
 */
@NullMarked
package io.moldau.broker.inspect.rules;

import org.jspecify.annotations.NullMarked;
