package io.moldau.broker.inspect.query.h2;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.inspect.query.SqlEngine;
import io.moldau.broker.relations.Row;
import io.moldau.config.QueryConfig;
import io.moldau.protocol.relations.RowCodec;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The limits that only the worker's process can keep. */
class H2EngineTest {
    private static final int HANG_MS = 240_000;

    private static SqlEngine engine(int timeoutMs) {
        return H2Engine.of(new QueryConfig(true, timeoutMs, 10, 64 << 20));
    }

    private static List<Row> rows(SqlEngine engine, String sql, int replicas) {
        return RowCodec.decode(engine.evaluate(
                        sql, Map.of(QueryWorkerTest.REPLICAS, QueryWorkerTest.replicas(replicas)), Integer.MAX_VALUE)
                .join()
                .rows());
    }

    @Test
    void aQueryThatExhaustsItsMemoryFailsAlone() {
        SqlEngine engine = engine(HANG_MS);
        assertThatThrownBy(() -> rows(engine, "select repeat('x', 900000000)", 0))
                .hasMessageContaining("moldau.query.heap.bytes");
        assertThat(rows(engine, "select count(distinct topic) from replicas", 6_000))
                .containsExactly(Row.of(200L));
    }

    @Test
    @Tag("chaos")
    void aQueryThatH2CannotInterruptEnds() {
        assertThatThrownBy(() -> rows(engine(50), "select regexp_like(repeat('a', 99), '(.*a){30}b')", 0))
                .hasMessageContaining("longer than 50 ms");
    }

    @Test
    @Tag("chaos")
    @Tag("timed")
    void noQueryOutlastsItsLimits() {
        SqlEngine engine = engine(2_000);
        for (String sql : List.of(
                "select array_agg(rand()) from system_range(1, 1e12)",
                "select rand() r from system_range(1, 1e12) order by r",
                "with recursive r(s) as (select 'x' union all select s || s from r) select count(*) from r",
                "with recursive r(n) as (select 1 union all select n from r) select count(*) from r",
                "select s || s s from (".repeat(40) + "select 'x' s" + ")".repeat(40),
                "select hash('SHA-256', 'x', 2000000000)")) {
            assertThatThrownBy(() -> rows(engine, sql, 0), sql).hasMessageContaining("moldau.query.");
        }
        assertThat(rows(engine, "select 1", 0)).containsExactly(Row.of(1L));
    }

    /** A comparison of all 900 million pairs would take minutes. */
    @Test
    @Tag("chaos")
    @Tag("timed")
    void joinsAreNotQuadratic() {
        SqlEngine engine = engine(10_000);
        Map.of(
                        "join replicas b using (topic, partition)",
                        90_000L,
                        "left join replicas b on b.broker in (0, 1) and b.topic = a.topic and b.partition = a.partition",
                        60_000L,
                        "where not exists (select 1 from replicas b where (b.topic, b.partition) = (a.topic, a.partition) and b.broker > a.broker)",
                        10_000L,
                        "where (topic, partition) in (select topic, partition from replicas where broker = 1)",
                        30_000L,
                        "join (select topic, partition, count(*) n from replicas group by topic, partition) b using (topic, partition)",
                        30_000L)
                .forEach((join, count) -> assertThat(rows(engine, "select count(*) from replicas a " + join, 30_000))
                        .as(join)
                        .containsExactly(Row.of(count)));
    }
}
