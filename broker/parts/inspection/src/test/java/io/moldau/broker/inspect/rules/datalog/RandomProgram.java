package io.moldau.broker.inspect.rules.datalog;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A random stratified program over {@link #INPUTS}, with the SQL statements that derive the same rows. */
final class RandomProgram {
    static final List<Signature> INPUTS =
            List.of(signature("a", 1), signature("b", 2), signature("c", 2), signature("d", 3));

    /** H2 does not drop the rows of earlier iterations from a recursive query, so a cycle needs a limit. */
    private static final int MAX_DEPTH = 20;

    /**
     * The statements that fill the tables of one stratum.
     *
     * @param repeats whether they run until they insert nothing: SQL has no mutual or non-linear recursion
     */
    record Inserts(List<String> statements, boolean repeats) {}

    private final Random random;
    private final List<Signature> relations = new ArrayList<>(INPUTS);
    private final List<String> statements = new ArrayList<>();
    private final List<Inserts> inserts = new ArrayList<>();

    RandomProgram(Random random) {
        this.random = random;
        for (int strata = random.nextInt(2, 5); strata > 0; strata--) {
            switch (random.nextInt(4)) {
                case 0 -> addLinearRecursion();
                case 1 -> addMutualRecursion();
                default -> addUnion();
            }
        }
        Collections.shuffle(statements, random);
    }

    private void addUnion() {
        Signature relation = declare("r", random.nextInt(1, 4));
        List<String> sql = new ArrayList<>();
        for (int rules = random.nextInt(1, 3); rules > 0; rules--) {
            sql.add(insertMissing(relation, rule(relation, List.of(), random.nextInt(3) == 0)));
        }
        inserts.add(new Inserts(sql, false));
        relations.add(relation);
    }

    private void addLinearRecursion() {
        Signature relation = declare("r", 2);
        String base = rule(relation, List.of(), false).sql(", 0", "");
        String step = rule(relation, List.of(relation), false).sql(", depth + 1", " and depth < " + MAX_DEPTH);
        String sql =
                "insert into %s with recursive self(c0, c1, depth) as (%s union all %s) select distinct c0, c1 from self"
                        .formatted(relation.name(), base, step.replace(" " + relation.name() + " ", " self "));
        inserts.add(new Inserts(List.of(sql), false));
        relations.add(relation);
    }

    private void addMutualRecursion() {
        List<Signature> both = List.of(declare("p", 2), declare("q", random.nextInt(1, 3)));
        List<String> sql = new ArrayList<>();
        for (Signature relation : both) {
            sql.add(insertMissing(relation, rule(relation, List.of(), false)));
            List<Signature> recursive = random.ints(random.nextInt(1, 3), 0, both.size())
                    .mapToObj(both::get)
                    .toList();
            sql.add(insertMissing(relation, rule(relation, recursive, false)));
        }
        inserts.add(new Inserts(sql, true));
        relations.addAll(both);
    }

    private static String insertMissing(Signature relation, RandomRule rule) {
        return "insert into %1$s %2$s except select * from %1$s".formatted(relation.name(), rule.sql("", ""));
    }

    private RandomRule rule(Signature relation, List<Signature> recursive, boolean aggregates) {
        RandomRule rule = new RandomRule(random);
        recursive.forEach(own -> rule.join(own, false));
        int atoms = random.nextInt(12) == 0 ? 0 : random.nextInt(1, 4 - recursive.size());
        for (int i = 0; i < atoms; i++) {
            rule.join(lowerRelation(), random.nextInt(10) == 0);
        }
        while (random.nextInt(3) == 0) {
            rule.constrain();
        }
        while (random.nextInt(4) == 0) {
            rule.exclude(lowerRelation(), random.nextInt(10) == 0);
        }
        rule.derive(relation.columns().size(), aggregates);
        statements.add(rule.datalog(relation.name()));
        return rule;
    }

    private Signature lowerRelation() {
        return relations.get(random.nextInt(relations.size()));
    }

    private Signature declare(String prefix, int columns) {
        Signature relation = signature(prefix + relations.size() + "_" + columns, columns);
        statements.add(
                "relation %s(%s: integer).".formatted(relation.name(), String.join(": integer, ", relation.columns())));
        return relation;
    }

    private static Signature signature(String name, int columns) {
        return new Signature(
                name,
                IntStream.range(0, columns).mapToObj(i -> "c" + i).toList(),
                Collections.nCopies(columns, ValueType.INTEGER));
    }

    /** The inputs and the derived relations. */
    List<Signature> relations() {
        return relations;
    }

    /** What a program without {@code previous} reads in its place: the inputs, and a copy of each relation. */
    List<Signature> inputsWithPrevious() {
        return Stream.concat(
                        INPUTS.stream(),
                        relations.stream()
                                .map(each -> signature(
                                        "previous_" + each.name(),
                                        each.columns().size())))
                .toList();
    }

    String datalog() {
        return String.join("\n", statements);
    }

    List<Inserts> sql() {
        return inserts;
    }
}
