package io.moldau.broker.inspect.rules.datalog;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A pattern of rows in the body of a rule.
 *
 * @param isPrevious whether it matches the rows of the evaluation before this one
 * @param arguments either all have a column name, or none has and there is one for each column
 */
record Atom(String relation, boolean isNegated, boolean isPrevious, List<Argument> arguments, Position at) {
    /**
     * @param column null if the argument's place says which column it is
     * @param term a variable or a constant; null for the wildcard
     */
    record Argument(@Nullable String column, @Nullable Term term, Position at) {}

    /** The terms by the names of their columns, without the wildcards. */
    Map<String, Term> terms(Signature signature) {
        Map<String, Term> terms = new LinkedHashMap<>();
        for (int i = 0; i < arguments.size(); i++) {
            Argument argument = arguments.get(i);
            if (argument.term() != null) {
                terms.put(argument.column() == null ? signature.columns().get(i) : argument.column(), argument.term());
            }
        }
        return terms;
    }
}
