package io.moldau.broker.inspect.rules.datalog;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A comparison in the body of a rule. With {@code =} and {@code in} it can also bind the variable on its left. */
record Constraint(Term left, Operator operator, Term right, Position at) {
    enum Operator {
        EQUAL("="),
        NOT_EQUAL("!="),
        LESS("<"),
        AT_MOST("<="),
        GREATER(">"),
        AT_LEAST(">="),
        IN("in"),
        NOT_IN("not in");

        private final String symbol;

        Operator(String symbol) {
            this.symbol = symbol;
        }

        @Override
        public String toString() {
            return symbol;
        }
    }

    /** Whether {@link #holds} can decide, once these slots are bound. */
    boolean isBoundBy(Set<Integer> slots) {
        return left.isBoundBy(slots) && right.isBoundBy(slots);
    }

    /** The further variable that this constraint binds once these slots are bound, or null. */
    Term.@Nullable Variable binds(Set<Integer> slots) {
        boolean hasSolutions = (operator == Operator.EQUAL || operator == Operator.IN) && right.isBoundBy(slots);
        return hasSolutions && left instanceof Term.Variable variable && !variable.isBoundBy(slots) ? variable : null;
    }

    /** The distinct values of the variable that this constraint {@link #binds}. */
    List<Object> solutions(@Nullable Object[] bindings) {
        Object value = right.evaluate(bindings);
        if (value == null) {
            return List.of();
        }
        return operator == Operator.IN ? elements(value) : List.of(value);
    }

    boolean holds(@Nullable Object[] bindings) {
        Object first = left.evaluate(bindings);
        Object second = right.evaluate(bindings);
        if (first == null || second == null) {
            return false;
        }
        return switch (operator) {
            case EQUAL -> first.equals(second);
            case NOT_EQUAL -> !first.equals(second);
            case LESS -> ValueType.compare(first, second) < 0;
            case AT_MOST -> ValueType.compare(first, second) <= 0;
            case GREATER -> ValueType.compare(first, second) > 0;
            case AT_LEAST -> ValueType.compare(first, second) >= 0;
            case IN -> elements(second).contains(first);
            case NOT_IN -> !elements(second).contains(first);
        };
    }

    private static List<Object> elements(Object list) {
        List<Object> elements = new ArrayList<>();
        for (Object element : (List<?>) list) {
            Long value = ((Integer) element).longValue();
            if (!elements.contains(value)) {
                elements.add(value);
            }
        }
        return elements;
    }
}
