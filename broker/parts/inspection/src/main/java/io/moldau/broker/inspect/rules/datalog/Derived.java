package io.moldau.broker.inspect.rules.datalog;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A derived relation after an evaluation. Immutable.
 *
 * @param rows distinct, in no order; empty if the relation has failed
 * @param failure names the rule that is switched off, if that rule derives this relation or one that it depends on
 */
public record Derived(
        Declaration declaration, List<Tuple> rows, @Nullable String failure) {}
