package io.moldau.broker.inspect.query.h2;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.relations.Row;
import io.moldau.protocol.relations.RowCodec;
import io.moldau.protocol.relations.View;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A lookup in an index finds the same rows as a test of each row. */
class SortedIndexTest {
    private static final View<Integer> NUMBERS = View.<Integer>named("numbers", "Numbers and their remainders")
            .integer("n", "", n -> n)
            .integer("a", "", n -> n % 7 == 0 ? null : n % 3)
            .integer("b", "", n -> n % 4)
            .text("c", "", n -> Integer.toString(n % 12));

    private static final List<String> CONDITIONS = List.of(
            "a = 1",
            "a is null",
            "a in (2, 1, 1, null)",
            "a in (1.4, 1)",
            "b in (select a from numbers)",
            "b = 1.0",
            "b > 1",
            "(b = 1 or b = 2)",
            "c = 10",
            "c in (2, 10)",
            "c in ('2', '10')",
            "c in (select n + 5 from numbers)",
            "c like '1%'",
            "(a, b) in ((1, 2), (2, 1))",
            "(c, a) in (('10', 1), ('2', 2))");

    @Test
    void anIndexChangesNoAnswer() throws SQLException {
        List<Row> rows = IntStream.range(0, 30)
                .boxed()
                .map(NUMBERS.projection(NUMBERS.relation().columnNames()))
                .toList();
        List<String> wrong = new ArrayList<>();
        try (var database = new H2Database(Map.of(NUMBERS.relation(), rows))) {
            for (int i = 0; i < CONDITIONS.size(); i++) {
                for (String second : CONDITIONS.subList(i, CONDITIONS.size())) {
                    String both = CONDITIONS.get(i) + " and " + second;
                    if (!select(database, both)
                            .equals(select(database, "case when " + both + " then 1 else 0 end = 1"))) {
                        wrong.add(both);
                    }
                }
            }
        }
        assertThat(wrong).isEmpty();
    }

    private static List<Row> select(H2Database database, String condition) throws SQLException {
        return RowCodec.decode(
                database.evaluate("select n from numbers where " + condition + " order by n", 100, 1 << 20)
                        .rows());
    }
}
