package io.moldau.broker.inspect.rules.datalog;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Rule files that are parsed, checked and stratified together. Immutable; an {@link Evaluation} runs it. */
public final class Program {
    private static final int MAX_RELATIONS = 200;

    private final Map<String, Signature> signatures = new HashMap<>();
    private final Map<String, Declaration> declarations = new LinkedHashMap<>();
    private final List<Stratum> strata;

    /**
     * Compiles rule files. A rule may read the relations of any file, and derive those of its own.
     *
     * @param files the text of each file, by its name
     * @param inputs the relations that exist without rules
     * @throws InvalidRulesException at the first mistake
     */
    public Program(Map<String, String> files, List<Signature> inputs) {
        inputs.forEach(input -> signatures.put(input.name(), input));
        List<Rule> rules = new ArrayList<>();
        files.forEach((file, text) -> new Parser(file, text).parse(this::declare, rules::add));
        rules.forEach(this::check);
        Map<String, List<Rule>> byRelation =
                rules.stream().collect(Collectors.groupingBy(Rule::relation, LinkedHashMap::new, Collectors.toList()));
        for (Declaration declaration : declarations.values()) {
            if (!byRelation.containsKey(declaration.name())) {
                throw new InvalidRulesException(declaration.at(), "no rule derives " + declaration.name());
            }
        }
        this.strata = Stratum.stratify(byRelation);
    }

    private void declare(Declaration declaration) {
        Declaration earlier = declarations.put(declaration.name(), declaration);
        if (signatures.put(declaration.name(), declaration.signature()) != null) {
            throw new InvalidRulesException(
                    declaration.at(),
                    declaration.name()
                            + (earlier == null ? " is a built-in relation" : " is also declared at " + earlier.at()));
        }
        if (declarations.size() > MAX_RELATIONS) {
            throw new InvalidRulesException(
                    declaration.at(), "all files together declare at most " + MAX_RELATIONS + " relations");
        }
    }

    private void check(Rule rule) {
        Declaration declaration = declarations.get(rule.relation());
        if (declaration == null || !declaration.at().file().equals(rule.at().file())) {
            throw new InvalidRulesException(rule.at(), "this file does not declare " + rule.relation());
        }
        RuleCheck.check(rule, signatures);
    }

    /** The derived relations, in the order of the files. */
    public List<Declaration> declarations() {
        return List.copyOf(declarations.values());
    }

    /** The input relations that the rules read, by name, each with only the columns that they read. */
    public List<Signature> inputs() {
        Map<String, Set<String>> read = new TreeMap<>();
        strata.stream()
                .flatMap(Stratum::atoms)
                .filter(atom -> !declarations.containsKey(atom.relation()))
                .forEach(atom -> read.computeIfAbsent(atom.relation(), first -> new HashSet<>())
                        .addAll(terms(atom).keySet()));
        return read.entrySet().stream()
                .map(entry -> signature(entry.getKey()).project(entry.getValue()))
                .toList();
    }

    List<Stratum> strata() {
        return strata;
    }

    /** The terms of an atom by the names of their columns. */
    Map<String, Term> terms(Atom atom) {
        return atom.terms(signature(atom.relation()));
    }

    private Signature signature(String relation) {
        return Objects.requireNonNull(signatures.get(relation));
    }
}
