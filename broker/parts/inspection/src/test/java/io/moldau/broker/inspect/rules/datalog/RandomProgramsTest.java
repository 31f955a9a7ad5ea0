package io.moldau.broker.inspect.rules.datalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.protocol.runtime.TestSeed;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Random programs under random changes: after each change, the incremental evaluation, an evaluation from scratch and
 * H2 have the same rows. {@code -Dseed=N} begins with the case that a failure names.
 */
class RandomProgramsTest {
    private static final Budget UNLIMITED =
            new Budget(Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE, () -> 0, Set.of());
    private static final int EVALUATIONS_PER_CASE = 5;

    private int evaluationsThatChangedRows;

    @Test
    void aFewCasesAgree() throws SQLException {
        compare(Long.getLong("seed", 0), 25);
    }

    @Test
    @Tag("chaos")
    void tenThousandCasesAgree() throws SQLException {
        compare(TestSeed.get(), Integer.getInteger("rules.cases", 10_000));
    }

    private void compare(long firstSeed, int cases) throws SQLException {
        try (SqlOracle oracle = new SqlOracle()) {
            for (int i = 0; i < cases; i++) {
                compare(firstSeed + i, oracle);
            }
        }
        System.out.printf(
                "%d cases from seed %d: %d of %d evaluations changed derived rows%n",
                cases, firstSeed, evaluationsThatChangedRows, cases * EVALUATIONS_PER_CASE);
        assertThat(evaluationsThatChangedRows).isGreaterThan(cases * EVALUATIONS_PER_CASE / 2);
    }

    private void compare(long seed, SqlOracle oracle) throws SQLException {
        Random random = new Random(new SplittableRandom(seed).nextLong());
        RandomProgram generated = new RandomProgram(random);
        Program program = new Program(Map.of("random", generated.datalog()), RandomProgram.INPUTS);
        Program stateless = new Program(
                Map.of("random", generated.datalog().replace("previous ", "previous_")),
                generated.inputsWithPrevious());
        Evaluation incremental = new Evaluation(program, UNLIMITED);
        Map<String, List<Tuple>> inputs = new TreeMap<>();
        Map<String, List<Tuple>> before = Map.of();
        for (int step = 0; step < EVALUATIONS_PER_CASE; step++) {
            before.forEach((name, rows) -> inputs.put("previous_" + name, rows));
            for (Signature input : RandomProgram.INPUTS) {
                List<Tuple> rows = inputs.computeIfAbsent(input.name(), first -> new ArrayList<>());
                inputs.put("previous_" + input.name(), List.copyOf(rows));
                change(
                        random,
                        input,
                        rows,
                        (row, copies) -> feed(program, incremental, Map.of(input.name(), List.of(row)), copies));
            }
            Evaluation fromScratch = new Evaluation(stateless, UNLIMITED);
            feed(stateless, fromScratch, inputs, 1);

            Map<String, List<Tuple>> derived = rows(incremental);
            assertThat(derived)
                    .as("-Dseed=%d, step %d%n%s%n%s", seed, step, generated.datalog(), inputs)
                    .isEqualTo(rows(fromScratch))
                    .isEqualTo(oracle.derive(generated, inputs));
            evaluationsThatChangedRows += derived.equals(before) ? 0 : 1;
            before = derived;
        }
    }

    /** Adds and removes rows, with duplicates and nulls among them. */
    private static void change(Random random, Signature input, List<Tuple> rows, BiConsumer<Tuple, Integer> changed) {
        int columns = input.columns().size();
        boolean fills = rows.isEmpty();
        for (int changes = fills ? random.nextInt(6 * columns) : random.nextInt(5); changes > 0; changes--) {
            if (fills || rows.isEmpty() || random.nextBoolean()) {
                Tuple row = Tuple.of(
                        random.longs(columns, 0, RandomRule.VALUES).boxed().toArray());
                rows.add(random.nextInt(15) == 0 ? row.with(random.nextInt(columns), null) : row);
                changed.accept(rows.get(rows.size() - 1), 1);
            } else {
                changed.accept(rows.remove(random.nextInt(rows.size())), -1);
            }
        }
    }

    private static void feed(Program program, Evaluation evaluation, Map<String, List<Tuple>> rows, int copies) {
        for (Signature input : program.inputs()) {
            int[] read = input.columns().stream()
                    .mapToInt(column -> Integer.parseInt(column.substring(1)))
                    .toArray();
            rows.getOrDefault(input.name(), List.of())
                    .forEach(row -> evaluation.change(input.name(), row.project(read), copies));
        }
    }

    private static Map<String, List<Tuple>> rows(Evaluation evaluation) {
        Map<String, List<Tuple>> rows = new TreeMap<>();
        evaluation
                .evaluate()
                .forEach(derived -> rows.put(
                        derived.declaration().name(),
                        derived.rows().stream().sorted().toList()));
        return rows;
    }
}
