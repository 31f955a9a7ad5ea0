package io.moldau.broker.inspect.rules.datalog;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Orders the body of a rule, greedily: first whatever only filters, then assignments, then the atom with the most
 * bound variables, then the elements of an array, and last an atom that has to be read whole.
 */
final class JoinPlan {
    private final Rule rule;
    private final RowPattern head;
    private final List<RowPattern> patterns;
    private final Set<Integer> bound = new HashSet<>();

    // What the plan lacks so far.
    private final Set<Integer> atoms = new TreeSet<>();
    private final List<Constraint> constraints;

    /** @param patterns one for each atom of the rule */
    JoinPlan(Rule rule, RowPattern head, List<RowPattern> patterns) {
        this.rule = rule;
        this.head = head;
        this.patterns = patterns;
        this.constraints = new ArrayList<>(rule.constraints());
        IntStream.range(0, patterns.size()).forEach(atoms::add);
    }

    /** The steps that remain when an atom is satisfied. */
    Join.Step after(int atom) {
        atoms.remove(atom);
        return given(patterns.get(atom));
    }

    /** The steps that remain when the variables of a pattern are bound. */
    Join.Step given(RowPattern pattern) {
        pattern.slots().forEach(bound::add);
        return remaining();
    }

    /** The steps that remain. This uses the plan up. */
    Join.Step remaining() {
        return test().or(this::exclude)
                .or(() -> solve(Constraint.Operator.EQUAL))
                .or(() -> scan(1))
                .or(() -> solve(Constraint.Operator.IN))
                .or(() -> scan(0))
                .orElse((join, weight) -> join.derive(head, weight));
    }

    private Optional<Join.Step> test() {
        return constraints.stream()
                .filter(constraint -> constraint.isBoundBy(bound))
                .findFirst()
                .map(constraint -> {
                    constraints.remove(constraint);
                    Join.Step next = remaining();
                    return (join, weight) -> join.test(constraint, weight, next);
                });
    }

    private Optional<Join.Step> exclude() {
        return atoms.stream()
                .filter(atom -> isNegated(atom) && patterns.get(atom).slots().allMatch(bound::contains))
                .findFirst()
                .map(atom -> {
                    Join.Step next = after(atom);
                    return (join, weight) -> join.exclude(atom, patterns.get(atom), weight, next);
                });
    }

    private Optional<Join.Step> solve(Constraint.Operator operator) {
        return constraints.stream()
                .filter(constraint -> constraint.operator() == operator && constraint.binds(bound) != null)
                .findFirst()
                .map(constraint -> {
                    int slot = Objects.requireNonNull(constraint.binds(bound)).slot();
                    constraints.remove(constraint);
                    bound.add(slot);
                    Join.Step next = remaining();
                    return (join, weight) -> join.solve(constraint, slot, weight, next);
                });
    }

    private Optional<Join.Step> scan(int minBoundVariables) {
        return atoms.stream()
                .filter(atom -> !isNegated(atom) && boundVariables(atom) >= minBoundVariables)
                .max(Comparator.comparingLong(this::boundVariables))
                .map(atom -> {
                    // Constants stay out of the key, so that atoms that differ only in them share an index.
                    Predicate<Term> isKey = term -> term instanceof Term.Variable && term.isBoundBy(bound);
                    RowPattern key = patterns.get(atom).filter(isKey);
                    RowPattern rest = patterns.get(atom).filter(isKey.negate());
                    Join.Step next = after(atom);
                    return (join, weight) -> join.scan(atom, key, rest, weight, next);
                });
    }

    private long boundVariables(int atom) {
        return patterns.get(atom).slots().filter(bound::contains).count();
    }

    private boolean isNegated(int atom) {
        return rule.atoms().get(atom).isNegated();
    }
}
