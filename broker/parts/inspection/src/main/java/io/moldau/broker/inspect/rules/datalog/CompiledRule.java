package io.moldau.broker.inspect.rules.datalog;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;

/**
 * A rule with its tables, and a plan for each place where its evaluation may start. Plans are made when first needed.
 */
final class CompiledRule {
    private final Rule rule;
    private final RowPattern head;
    private final List<RowPattern> atoms = new ArrayList<>();
    private final Map<RowPattern, Join.Step> plans = new HashMap<>();

    CompiledRule(Rule rule, Program program, Function<String, RelationRows> tables) {
        this.rule = rule;
        SortedMap<Integer, Term> headTerms = new TreeMap<>();
        rule.head().forEach(term -> headTerms.put(headTerms.size(), term));
        this.head = new RowPattern(tables.apply(rule.relation()), headTerms);
        for (Atom atom : rule.atoms()) {
            RelationRows table = tables.apply(atom.relation());
            SortedMap<Integer, Term> terms = new TreeMap<>();
            program.terms(atom)
                    .forEach((column, term) -> terms.put(table.columns().indexOf(column), term));
            atoms.add(new RowPattern(atom.isPrevious() ? table.previous() : table, terms));
        }
    }

    Rule rule() {
        return rule;
    }

    /** The table that the rule derives. */
    RelationRows target() {
        return head.table();
    }

    int atomCount() {
        return atoms.size();
    }

    /** The table that an atom reads. */
    RelationRows source(int atom) {
        return atoms.get(atom).table();
    }

    /** Finds all derivations. */
    void deriveAll(Join join) {
        if (mayDerive()) {
            plan().remaining().run(join, 1);
        }
    }

    /** Finds the derivations of these rows, and possibly of others. */
    void rederive(Collection<Tuple> rows, Join join) {
        RowPattern plain = head.filter(term -> term instanceof Term.Variable || term instanceof Term.Constant);
        for (Tuple row : rows) {
            if (join.bind(plain, row)) {
                plans.computeIfAbsent(head, first -> plan().given(plain)).run(join, 1);
            }
        }
    }

    /** Finds the derivations in which one of these rows satisfies an atom. */
    void deriveFrom(int atom, Collection<Tuple> rows, Join join) {
        for (Tuple row : rows) {
            if (join.bind(atoms.get(atom), row)) {
                planAfter(atom).run(join, 1);
            }
        }
    }

    /**
     * Finds the derivations that the changes in an atom's table add, with positive weights, or remove, with negative
     * ones.
     *
     * @param wanted selects the changes by their weight; must refuse 0
     */
    void deriveFromChanges(int atom, LongPredicate wanted, Join join) {
        RowPattern pattern = atoms.get(atom);
        if (pattern.table().changed().isEmpty() || !mayDerive()) {
            return;
        }
        Join.Step plan = planAfter(atom);
        boolean isNegated = rule.atoms().get(atom).isNegated();
        Set<Tuple> negatedKeys = new HashSet<>();
        for (RelationRows.Entry entry : pattern.table().changed()) {
            if (entry.change() == 0 || !join.bind(pattern, entry.row())) {
                continue;
            }
            if (isNegated && !negatedKeys.add(pattern.keyOf(entry.row()))) {
                continue;
            }
            long weight = isNegated ? changeOfAbsence(pattern, join) : entry.change();
            if (wanted.test(weight)) {
                plan.run(join, weight);
            }
        }
    }

    /** 1 if the last matching row is gone, -1 if the first has come, otherwise 0. */
    private static long changeOfAbsence(RowPattern pattern, Join join) {
        return (join.exists(pattern, RelationRows.Version.OLD) ? 1 : 0)
                - (join.exists(pattern, RelationRows.Version.NEW) ? 1L : 0L);
    }

    /** A rule that needs a row of an empty table costs neither time nor indexes. */
    private boolean mayDerive() {
        return IntStream.range(0, atoms.size())
                .allMatch(atom ->
                        rule.atoms().get(atom).isNegated() || source(atom).size() > 0);
    }

    private Join.Step planAfter(int atom) {
        return plans.computeIfAbsent(atoms.get(atom), first -> plan().after(atom));
    }

    private JoinPlan plan() {
        return new JoinPlan(rule, head, atoms);
    }
}
