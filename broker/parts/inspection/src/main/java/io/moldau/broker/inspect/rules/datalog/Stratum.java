package io.moldau.broker.inspect.rules.datalog;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** One derived relation, or several that depend on each other, with their rules. */
record Stratum(Set<String> relations, List<Rule> rules) {
    boolean isRecursive() {
        return atoms().anyMatch(atom -> relations.contains(atom.relation()));
    }

    Stream<Atom> atoms() {
        return rules.stream().flatMap(rule -> rule.atoms().stream());
    }

    /**
     * The strata of a program, each after those that it reads.
     *
     * @param rules by the relation that they derive
     * @throws InvalidRulesException if a recursion has no single meaning
     */
    static List<Stratum> stratify(Map<String, List<Rule>> rules) {
        // Relations reach the same set exactly if they depend on each other, and a relation reaches more than any
        // relation in a lower stratum that it reads.
        Map<Set<String>, Stratum> byReach = new LinkedHashMap<>();
        rules.forEach((relation, own) -> {
            Set<String> reached = new HashSet<>();
            reach(relation, rules, reached);
            Stratum stratum =
                    byReach.computeIfAbsent(reached, first -> new Stratum(new LinkedHashSet<>(), new ArrayList<>()));
            stratum.relations.add(relation);
            stratum.rules.addAll(own);
        });
        byReach.values().forEach(Stratum::requireMonotonicRecursion);
        return byReach.entrySet().stream()
                .sorted(Comparator.comparingInt(entry -> entry.getKey().size()))
                .map(Map.Entry::getValue)
                .toList();
    }

    private static void reach(String relation, Map<String, List<Rule>> rules, Set<String> reached) {
        if (reached.add(relation)) {
            for (Rule rule : rules.getOrDefault(relation, List.of())) {
                for (Atom atom : rule.atoms()) {
                    reach(atom.relation(), rules, reached);
                }
            }
        }
    }

    private void requireMonotonicRecursion() {
        for (Rule rule : rules) {
            if (rule.aggregate() != null && isRecursive()) {
                throw new InvalidRulesException(
                        rule.at(), rule.relation() + " depends on itself, so its rules cannot aggregate");
            }
            for (Atom atom : rule.atoms()) {
                if (relations.contains(atom.relation()) && (atom.isNegated() || atom.isPrevious())) {
                    throw new InvalidRulesException(
                            atom.at(),
                            "%s depends on itself through '%s %s'"
                                    .formatted(
                                            rule.relation(), atom.isNegated() ? "not" : "previous", atom.relation()));
                }
            }
        }
    }
}
