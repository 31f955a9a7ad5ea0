package io.moldau.broker.inspect.rules.datalog;

import java.util.Collection;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * One run over the body of a rule: nested loops over indexes, in the order of a {@link JoinPlan}. The weight of a
 * derivation is the product of the weights of its rows.
 */
final class Join {
    /** A part of a plan, which calls the next part for each way to satisfy it. */
    interface Step {
        void run(Join join, long weight);
    }

    private final Rule rule;
    private final int firstOldAtom;
    private final BudgetMeter meter;
    private final ObjLongConsumer<Tuple> derived;
    private final @Nullable Object[] bindings;

    /**
     * @param firstOldAtom the atoms before this one read the new version of their tables, the others the old version
     * @param derived receives the head and the weight of each derivation; must not change a table that the rule reads
     */
    Join(Rule rule, int firstOldAtom, BudgetMeter meter, ObjLongConsumer<Tuple> derived) {
        this.rule = rule;
        this.firstOldAtom = firstOldAtom;
        this.meter = meter;
        this.derived = derived;
        this.bindings = new Object[rule.variables()];
    }

    /** Binds the variables of a pattern to the values in a row, and returns whether the row matches. */
    boolean bind(RowPattern pattern, Tuple row) {
        meter.step(rule);
        return pattern.bind(row, bindings);
    }

    /** Continues with each row of an atom that matches {@code key}, and binds the variables of {@code rest} to it. */
    void scan(int atom, RowPattern key, RowPattern rest, long weight, Step next) {
        for (RelationRows.Entry entry : find(key)) {
            long copies = entry.weight(versionOf(atom));
            if (bind(rest, entry.row()) && copies > 0) {
                next.run(this, Math.multiplyExact(weight, copies));
            }
        }
    }

    /** Continues unless a row matches a negated atom. */
    void exclude(int atom, RowPattern pattern, long weight, Step next) {
        if (!exists(pattern, versionOf(atom))) {
            next.run(this, weight);
        }
    }

    /** Whether a row matches a pattern whose variables are bound. */
    boolean exists(RowPattern pattern, RelationRows.Version version) {
        for (RelationRows.Entry entry : find(pattern)) {
            meter.step(rule);
            if (entry.weight(version) > 0) {
                return true;
            }
        }
        return false;
    }

    private Collection<RelationRows.Entry> find(RowPattern key) {
        meter.allocate(rule, key.bytesToFind());
        return key.find(bindings);
    }

    void test(Constraint constraint, long weight, Step next) {
        if (constraint.holds(bindings)) {
            next.run(this, weight);
        }
    }

    /** Continues with each value that a constraint gives to its variable. */
    void solve(Constraint constraint, int slot, long weight, Step next) {
        for (Object value : constraint.solutions(bindings)) {
            meter.step(rule);
            bindings[slot] = value;
            next.run(this, weight);
        }
    }

    void derive(RowPattern head, long weight) {
        Tuple row = head.evaluate(bindings);
        if (row != null) {
            derived.accept(row, weight);
        }
    }

    private RelationRows.Version versionOf(int atom) {
        return atom < firstOldAtom ? RelationRows.Version.NEW : RelationRows.Version.OLD;
    }
}
