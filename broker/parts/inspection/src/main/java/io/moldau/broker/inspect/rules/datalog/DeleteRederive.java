package io.moldau.broker.inspect.rules.datalog;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Maintains recursive relations, in which counts fail because the rows of a cycle support each other. It deletes every
 * row that has lost a derivation, restores those that have another, and inserts what is new (DRed: Gupta, Mumick and
 * Subrahmanian, "Maintaining Views Incrementally", 1993). Each fixpoint is semi-naive: an iteration starts only from
 * the rows that the one before has found.
 */
final class DeleteRederive implements Maintenance {
    private static final int DELETE = -1;
    private static final int INSERT = 1;

    private final List<CompiledRule> rules;
    private final Set<RelationRows> targets;

    DeleteRederive(List<CompiledRule> rules) {
        this.rules = rules;
        this.targets = rules.stream().map(CompiledRule::target).collect(Collectors.toSet());
    }

    @Override
    public void initialize(BudgetMeter meter) {
        Fixpoint insertion = new Fixpoint(INSERT, meter);
        rules.forEach(rule -> rule.deriveAll(insertion.join(rule)));
        insertion.iterate();
    }

    @Override
    public void update(BudgetMeter meter) {
        Fixpoint deletion = new Fixpoint(DELETE, meter);
        deletion.startFromLowerStrata();
        deletion.iterate();

        Fixpoint insertion = new Fixpoint(INSERT, meter);
        for (CompiledRule rule : rules) {
            List<Tuple> deleted = rule.target().changed().stream()
                    .map(RelationRows.Entry::row)
                    .toList();
            rule.rederive(deleted, insertion.join(rule));
        }
        insertion.startFromLowerStrata();
        insertion.iterate();
    }

    @Override
    public long bytesHeld() {
        return targets.stream().mapToLong(RelationRows::rowBytes).sum();
    }

    @Override
    public long rowsHeld() {
        return targets.stream().mapToLong(RelationRows::size).sum();
    }

    /** Deletes what follows from the old versions of the tables, or inserts what follows from the new ones. */
    private final class Fixpoint {
        private final int sign;
        private final BudgetMeter meter;

        /** The rows that the next iteration deletes or inserts. */
        private Map<RelationRows, Set<Tuple>> found = new LinkedHashMap<>();

        Fixpoint(int sign, BudgetMeter meter) {
            this.sign = sign;
            this.meter = meter;
        }

        Join join(CompiledRule rule) {
            return new Join(rule.rule(), sign == INSERT ? rule.atomCount() : 0, meter, (row, weight) -> {
                boolean isChange = rule.target().contains(row) == (sign == DELETE);
                if (isChange
                        && found.computeIfAbsent(rule.target(), first -> new HashSet<>())
                                .add(row)) {
                    meter.hold(rule.rule(), sign);
                    meter.allocate(rule.rule(), sign * rule.target().bytesToAdd(row));
                }
            });
        }

        void startFromLowerStrata() {
            for (CompiledRule rule : rules) {
                for (int atom = 0; atom < rule.atomCount(); atom++) {
                    if (!targets.contains(rule.source(atom))) {
                        rule.deriveFromChanges(atom, weight -> Long.signum(weight) == sign, join(rule));
                    }
                }
            }
        }

        void iterate() {
            while (!found.isEmpty()) {
                Map<RelationRows, Set<Tuple>> delta = found;
                found = new LinkedHashMap<>();
                delta.forEach((table, rows) -> rows.forEach(row -> table.add(row, sign)));
                for (CompiledRule rule : rules) {
                    for (int atom = 0; atom < rule.atomCount(); atom++) {
                        rule.deriveFrom(atom, delta.getOrDefault(rule.source(atom), Set.of()), join(rule));
                    }
                }
            }
        }
    }
}
