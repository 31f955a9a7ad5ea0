package io.moldau.broker.inspect.rules.datalog;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.ObjLongConsumer;

/**
 * Maintains a relation without recursion by counting the derivations of each row (Gupta, Mumick and Subrahmanian,
 * "Maintaining Views Incrementally", 1993). The change of a join is the sum, over its atoms, of that atom's change
 * joined with the new version of the atoms before it and the old version of those after it.
 */
final class Counting implements Maintenance {
    private final List<CompiledRule> rules;
    private final RelationRows target;
    private final Map<CompiledRule, Aggregation> aggregations = new LinkedHashMap<>();

    Counting(List<CompiledRule> rules) {
        this.rules = rules;
        this.target = rules.get(0).target();
        for (CompiledRule rule : rules) {
            Rule.Aggregate aggregate = rule.rule().aggregate();
            if (aggregate != null) {
                aggregations.put(rule, new Aggregation(aggregate));
            }
        }
    }

    @Override
    public void initialize(BudgetMeter meter) {
        for (CompiledRule rule : rules) {
            rule.deriveAll(join(rule, rule.atomCount(), meter));
        }
        flushAggregations(meter);
    }

    @Override
    public void update(BudgetMeter meter) {
        for (CompiledRule rule : rules) {
            for (int atom = 0; atom < rule.atomCount(); atom++) {
                rule.deriveFromChanges(atom, weight -> weight != 0, join(rule, atom, meter));
            }
        }
        flushAggregations(meter);
    }

    private Join join(CompiledRule rule, int firstOldAtom, BudgetMeter meter) {
        Aggregation aggregation = aggregations.get(rule);
        return new Join(
                rule.rule(),
                firstOldAtom,
                meter,
                aggregation == null
                        ? metered(rule, target::add, target::size, meter)
                        : metered(rule, aggregation::add, aggregation::size, meter));
    }

    private void flushAggregations(BudgetMeter meter) {
        aggregations.forEach((rule, aggregation) -> aggregation.flush(metered(rule, target::add, target::size, meter)));
    }

    private static ObjLongConsumer<Tuple> metered(
            CompiledRule rule, ObjLongConsumer<Tuple> holder, LongSupplier size, BudgetMeter meter) {
        return (row, weight) -> {
            long before = size.getAsLong();
            holder.accept(row, weight);
            long added = size.getAsLong() - before;
            meter.hold(rule.rule(), added);
            meter.allocate(rule.rule(), added * rule.target().bytesToAdd(row));
        };
    }

    @Override
    public long bytesHeld() {
        return target.rowBytes()
                + aggregations.values().stream()
                        .mapToLong(Aggregation::heapBytes)
                        .sum();
    }

    @Override
    public long rowsHeld() {
        return target.size()
                + aggregations.values().stream().mapToLong(Aggregation::size).sum();
    }
}
