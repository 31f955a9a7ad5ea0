package io.moldau.broker.inspect.rules.datalog;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** An expression in a rule. */
sealed interface Term {
    Position at();

    /**
     * The value, or null if there is none, as after a division by zero or an overflow.
     *
     * @param bindings the values of the rule's variables, by slot
     */
    @Nullable
    Object evaluate(@Nullable Object[] bindings);

    Stream<Variable> variables();

    /** Whether all variables of this term are among these slots. */
    default boolean isBoundBy(Set<Integer> slots) {
        return variables().allMatch(variable -> slots.contains(variable.slot()));
    }

    /** A variable; {@code slot} is its number within its rule. */
    record Variable(String name, int slot, Position at) implements Term {
        @Override
        public @Nullable Object evaluate(@Nullable Object[] bindings) {
            return bindings[slot];
        }

        @Override
        public Stream<Variable> variables() {
            return Stream.of(this);
        }
    }

    record Constant(Object value, ValueType type, Position at) implements Term {
        @Override
        public Object evaluate(@Nullable Object[] bindings) {
            return value;
        }

        @Override
        public Stream<Variable> variables() {
            return Stream.empty();
        }
    }

    /** Joins the texts of values of any type. */
    record Concatenation(List<Term> parts, Position at) implements Term {
        /** A longer text has no value; otherwise a recursion could double one until the heap is full. */
        private static final int MAX_LENGTH = 300;

        @Override
        public @Nullable Object evaluate(@Nullable Object[] bindings) {
            StringBuilder text = new StringBuilder();
            for (Term part : parts) {
                Object value = part.evaluate(bindings);
                if (value == null || text.append(value).length() > MAX_LENGTH) {
                    return null;
                }
            }
            return text.toString();
        }

        @Override
        public Stream<Variable> variables() {
            return parts.stream().flatMap(Term::variables);
        }
    }

    /** An operation on numbers: one of {@code + - * / %}. */
    record Arithmetic(Term left, char operator, Term right, Position at) implements Term {
        @Override
        public @Nullable Object evaluate(@Nullable Object[] bindings) {
            if (!(left.evaluate(bindings) instanceof Number first)
                    || !(right.evaluate(bindings) instanceof Number second)) {
                return null;
            }
            if (first instanceof Long && second instanceof Long) {
                return ofIntegers(first.longValue(), second.longValue());
            }
            return ValueType.real(ofReals(first.doubleValue(), second.doubleValue()));
        }

        private @Nullable Long ofIntegers(long first, long second) {
            try {
                return switch (operator) {
                    case '+' -> Math.addExact(first, second);
                    case '-' -> Math.subtractExact(first, second);
                    case '*' -> Math.multiplyExact(first, second);
                    case '/' -> second == -1 ? Math.negateExact(first) : first / second;
                    default -> first % second;
                };
            } catch (ArithmeticException e) {
                return null;
            }
        }

        private double ofReals(double first, double second) {
            return switch (operator) {
                case '+' -> first + second;
                case '-' -> first - second;
                case '*' -> first * second;
                case '/' -> first / second;
                default -> first % second;
            };
        }

        @Override
        public Stream<Variable> variables() {
            return Stream.concat(left.variables(), right.variables());
        }
    }
}
