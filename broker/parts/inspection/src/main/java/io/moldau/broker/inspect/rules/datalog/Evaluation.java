package io.moldau.broker.inspect.rules.datalog;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.ToLongFunction;

/**
 * The derived relations of a program, over inputs that change. The first evaluation derives everything; each later one
 * joins only what has changed, and has the same result. For one thread at a time.
 *
 * <p>A rule that exceeds the budget is switched off for the life of this object. Its relation fails, with all that
 * depend on it: under a negation or an aggregate, missing rows would become wrong rows.
 */
public final class Evaluation {
    private record Maintained(Stratum stratum, Maintenance maintenance, boolean isExempt) {}

    private final Budget budget;
    private final Map<String, RelationRows> tables = new HashMap<>();
    private final Map<String, Derived> results = new LinkedHashMap<>();

    /** The strata that have not failed, from the lowest. */
    private final List<Maintained> strata = new ArrayList<>();

    private boolean isInitialized;

    /** Begins with empty inputs. */
    public Evaluation(Program program, Budget budget) {
        this.budget = budget;
        program.inputs().forEach(input -> tables.put(input.name(), new RelationRows(input.columns(), false)));
        for (Declaration declaration : program.declarations()) {
            tables.put(
                    declaration.name(), new RelationRows(declaration.signature().columns(), true));
            results.put(declaration.name(), new Derived(declaration, List.of(), null));
        }
        for (Stratum stratum : program.strata()) {
            List<CompiledRule> rules = stratum.rules().stream()
                    .map(rule -> new CompiledRule(rule, program, this::table))
                    .toList();
            boolean isExempt = stratum.rules().stream()
                    .allMatch(rule -> budget.exemptFiles().contains(rule.at().file()));
            strata.add(new Maintained(
                    stratum, stratum.isRecursive() ? new DeleteRederive(rules) : new Counting(rules), isExempt));
        }
    }

    /**
     * Changes an input for the next evaluation. An input may hold a row several times, since rows that differ only in
     * columns that no rule reads still count in aggregates.
     *
     * @param row has the columns that {@link Program#inputs} lists
     * @param copies how many to add; if negative, how many of the existing ones to remove
     */
    public void change(String input, Tuple row, long copies) {
        table(input).add(row, copies);
    }

    /**
     * Follows the changes since the last call, and returns all derived relations in the order of their declarations.
     */
    public List<Derived> evaluate() {
        for (Iterator<Maintained> remaining = strata.iterator(); remaining.hasNext(); ) {
            Maintained next = remaining.next();
            inheritedFailure(next.stratum()).or(() -> maintain(next)).ifPresent(failure -> {
                remaining.remove();
                for (String relation : next.stratum().relations()) {
                    tables.remove(relation);
                    results.computeIfPresent(
                            relation, (name, old) -> new Derived(old.declaration(), List.of(), failure));
                }
            });
        }
        isInitialized = true;
        tables.forEach(this::commit);
        return List.copyOf(results.values());
    }

    private Optional<String> inheritedFailure(Stratum stratum) {
        for (Rule rule : stratum.rules()) {
            for (Atom atom : rule.atoms()) {
                Derived read = results.get(atom.relation());
                if (read != null && read.failure() != null) {
                    return Optional.of(read.failure());
                }
            }
        }
        return Optional.empty();
    }

    /** Brings a stratum up to date, or returns why it has failed. */
    private Optional<String> maintain(Maintained next) {
        long indexBytes =
                tables.values().stream().mapToLong(RelationRows::indexBytes).sum();
        BudgetMeter meter = new BudgetMeter(
                budget, next.isExempt(), held(Maintenance::rowsHeld), held(Maintenance::bytesHeld) + indexBytes);
        try {
            if (isInitialized) {
                next.maintenance().update(meter);
            } else {
                next.maintenance().initialize(meter);
            }
            return Optional.empty();
        } catch (BudgetMeter.ExceededException e) {
            return Optional.ofNullable(e.getMessage());
        } catch (ArithmeticException e) {
            return Optional.of("the rules of " + next.stratum().relations()
                    + " are switched off: a row has too many derivations to count");
        }
    }

    private long held(ToLongFunction<Maintenance> amount) {
        return strata.stream()
                .filter(each -> !each.isExempt())
                .map(Maintained::maintenance)
                .mapToLong(amount)
                .sum();
    }

    private void commit(String relation, RelationRows table) {
        boolean hasChanged = table.changed().stream().anyMatch(entry -> entry.change() != 0);
        table.commit();
        if (hasChanged) {
            results.computeIfPresent(relation, (name, old) -> new Derived(old.declaration(), table.rows(), null));
        }
    }

    private RelationRows table(String relation) {
        return Objects.requireNonNull(tables.get(relation), relation);
    }
}
