package io.moldau.broker.inspect.query.h2;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.inspect.query.QueryResult;
import io.moldau.broker.relations.Row;
import io.moldau.protocol.relations.Column;
import io.moldau.protocol.relations.ColumnType;
import io.moldau.protocol.relations.Relation;
import io.moldau.protocol.relations.RowCodec;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the worker answers, without its process. */
class QueryWorkerTest {
    static final Relation REPLICAS = new Relation(
            "replicas",
            "",
            List.of(
                    new Column("broker", ColumnType.INTEGER, ""),
                    new Column("topic", ColumnType.TEXT, ""),
                    new Column("partition", ColumnType.INTEGER, "")));

    private static final Relation TYPES = new Relation(
            "types",
            "",
            Stream.of(ColumnType.values())
                    .map(type -> new Column(type.name(), type, ""))
                    .toList());
    private static final int MAX_ROWS = 1_000;

    private final Map<Relation, List<Row>> tables = Map.of(
            REPLICAS,
            replicas(60),
            TYPES,
            List.of(
                    Row.of(-1L << 40, 0.5, "größe", true, 1_500L, List.of(3, 1)),
                    Row.of(new Object[TYPES.columns().size()])));

    /** Three replicas of each partition, and ten partitions of each topic, in no useful order. */
    static List<Row> replicas(int count) {
        List<Row> rows = new ArrayList<>();
        for (long i = 0; i < count; i++) {
            rows.add(Row.of(i % 3, "t" + i / 30, i / 3 % 10));
        }
        Collections.shuffle(rows, new Random(1));
        return rows;
    }

    private WorkerResponse answer(String sql) {
        return QueryWorker.answer(new WorkerRequest(sql, false, tables, MAX_ROWS, Integer.MAX_VALUE));
    }

    private List<Row> rows(String sql) {
        WorkerResponse response = answer(sql);
        assertThat(response.error()).isEmpty();
        return RowCodec.decode(response.result().rows());
    }

    @Test
    void valuesKeepTheirTypes() {
        assertThat(rows("SELECT * FROM Types;"))
                .containsExactly(
                        Row.of(-1L << 40, 0.5, "größe", true, "1970-01-01T00:00:01.500Z", List.of(3, 1)),
                        Row.of(null, null, null, null, null, null));
        assertThat(rows("select sum(broker), avg(partition), sqrt(-1), 1e30, array['a'] from replicas"))
                .containsExactly(Row.of(60L, 4.5, "NaN", "1E+30", "[a]"));
    }

    @Test
    void theNameOfASubqueryHasOneLine() {
        assertThat(answer("select (select count(*) from replicas)").result().columns())
                .containsExactly("(SELECT COUNT(*) FROM replicas)");
    }

    @Test
    void columnsHaveDistinctNames() {
        assertThat(answer("select 1 key, 2 key, 3 value").result().columns()).containsExactly("key", "key_2", "value");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "select count(*) types from replicas",
                "select 'types' where exists (table replicas)",
                "with r as (select * from replicas) select (select max(broker) from r)",
                "with recursive r(n) as (select 1 union all select n + 1 from r, replicas where n < broker) table r"
            })
    void findsTheRelationsThatAQueryReads(String sql) {
        assertThat(QueryWorker.answer(new WorkerRequest(sql, true, tables, 0, 0))
                        .result()
                        .columns())
                .containsExactly("replicas");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "delete from replicas",
                "create alias quit for 'java.lang.System.exit'",
                "create local temporary table t(x int)",
                "set query_timeout 0",
                "runscript from 'pom.xml'",
                "select 1; shutdown",
                "select * from old table (delete from replicas)",
                "select file_read('pom.xml')",
                "select file_write('x', 'target/written')",
                "select * from csvread('pom.xml')",
                "select csvwrite('target/written', 'select 1')",
                "select * from link_schema('s', '', 'jdbc:h2:mem:other', '', '', 'public')",
                "select abort_session(1)"
            })
    void aQueryOnlyReads(String sql) {
        assertThat(answer(sql).error()).isIn("a query is one SELECT statement", "a query may only read relations");
    }

    @Test
    void errorsSayWhatIsWrong() {
        assertThat(answer("select signal('45000', '')").error()).contains("without a message");
        assertThat(answer("select " + "*, ".repeat(400) + "* from replicas").error())
                .contains("at most 1000 columns");
        assertThat(answer("select * from replica").error()).contains("\"replica\" not found; moldau schema");
        assertThat(answer("select 1 / broker from replicas").error()).startsWith("Division by zero");
        assertThat(answer("select " + "(1+".repeat(20_000)).error()).isEqualTo("the query is nested too deeply");
    }

    @Test
    void aResultSaysWhenItIsCut() {
        assertThat(answer("select * from system_range(1, 1000)").result().isTruncated())
                .isFalse();
        assertThat(answer("select * from system_range(1, 1001)").result().isTruncated())
                .isTrue();
        assertThat(rows("select * from system_range(1, 1000000000000)")).hasSize(MAX_ROWS);
        QueryResult wide = answer("select space(1000000) || rownum() from system_range(1, 6)")
                .result();
        assertThat(wide.isTruncated()).isTrue();
        assertThat(wide.rows().length).isBetween(1_000_000, H2Database.MAX_RESULT_BYTES);
    }

    /** H2 uses no index for a condition inside a function. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "a.topic = b.topic and a.partition = b.partition",
                "b.broker in (0, 2) and b.partition = a.broker and b.topic = 't1'",
                "b.partition in (7, 1)",
                "(b.partition, b.broker) in ((7, 1), (2, 2))",
                "b.partition in (select broker from replicas)",
                "b.partition = a.partition and b.partition > 4",
                "b.partition = a.partition / 2.0",
                "b.partition = nullif(a.broker, 1) and b.topic like 't0%'",
                "b.partition = '3' and b.broker = 1"
            })
    void anIndexChangesNoAnswer(String condition) {
        String query =
                "select b.topic, b.partition, count(*) from replicas a left join replicas b on %s group by b.topic, b.partition order by 1 desc, 2 desc";
        assertThat(rows(query.formatted(condition)))
                .hasSizeGreaterThan(1)
                .isEqualTo(rows(query.formatted("coalesce(" + condition + ", false)")));
    }
}
