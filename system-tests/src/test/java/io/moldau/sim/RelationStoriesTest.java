package io.moldau.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.inspect.query.SqlEngine;
import io.moldau.broker.inspect.query.h2.H2Engine;
import io.moldau.broker.inspect.relations.Gathered;
import io.moldau.broker.parts.RelationGraph;
import io.moldau.broker.relations.Row;
import io.moldau.config.QueryConfig;
import io.moldau.process.Limits;
import io.moldau.process.QueryGuide;
import io.moldau.protocol.relations.Relation;
import io.moldau.sim.client.Consumption;
import io.moldau.sim.client.SimMember;
import io.moldau.sim.client.SimTransactions;
import io.moldau.sim.client.SimWriter;
import io.moldau.sim.client.SimWriter.Acks;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The relations of three brokers, as broker 1 gathers them. */
@ExtendWith(QuietLog.class)
class RelationStoriesTest {
    private static final int TIMEOUT_MS = 1_000;
    private static final int LIMIT_MS = 60_000;

    private final World world = new World(1);

    @BeforeEach
    void start() {
        world.addBrokers(3);
        world.operator().createTopic("orders", 2, 3, Map.of());
        world.runUntil(
                () -> world.operator().isDone() && world.broker(1).broker() != null, LIMIT_MS, "the topic exists");
        awaitRows("followers", "topic in_sync", rows -> Collections.frequency(rows, "[orders, true]") == 4);
    }

    private RelationGraph relations() {
        return Objects.requireNonNull(world.broker(1).broker()).part(RelationGraph.class);
    }

    private Gathered gather(List<Relation> wanted) {
        CompletableFuture<Gathered> gathered = new CompletableFuture<>();
        relations().gatherer().gather(wanted, TIMEOUT_MS, gathered::complete);
        world.runUntil(gathered::isDone, 2 * TIMEOUT_MS, "the rows");
        return gathered.join();
    }

    private Gathered gather(String relation, String columns) {
        return gather(
                List.of(Objects.requireNonNull(relations().catalog().sources().get(relation))
                        .relation()
                        .select(List.of(columns.split(" ", -1)))));
    }

    private List<String> rows(String relation, String columns) {
        return gather(relation, columns).rows(relation).stream()
                .map(Row::toString)
                .toList();
    }

    private void awaitRows(String relation, String columns, Predicate<List<String>> condition) {
        for (int waitedMs = 0; !condition.test(rows(relation, columns)); waitedMs += TIMEOUT_MS) {
            assertThat(waitedMs)
                    .as("%s has %s", relation, rows(relation, columns))
                    .isLessThan(LIMIT_MS);
            world.runFor(TIMEOUT_MS);
        }
    }

    @Test
    void theRelationsShowWhatClientsDoAndAnswerTheGuide() throws IOException {
        SimTransactions unusedTransactions = world.transactions("payments", 1);
        SimWriter unusedWriter = world.writer("orders", 2, Acks.ALL);
        SimMember unusedMember = world.member("shop", "orders", new Consumption("shop"));
        awaitRows(
                "assignments",
                "group_id topic partition",
                rows -> rows.equals(List.of("[shop, orders, 0]", "[shop, orders, 1]")));
        awaitRows("offsets", "group_id topic", rows -> rows.contains("[shop, orders]"));
        assertThat(rows("groups", "group_id state members")).contains("[shop, Stable, 1]");
        assertThat(rows("replicas", "topic partition role"))
                .containsOnlyOnce("[orders, 0, leader]", "[orders, 1, leader]");
        assertThat(rows("controllers", "broker")).hasSize(1);

        List<Relation> schema = relations().catalog().relations();
        Gathered all = gather(schema);
        assertThat(all.missing()).isEmpty();
        SqlEngine engine = H2Engine.of(new QueryConfig(true, Limits.HANG_MS, 100, 64 << 20));
        List<String> queries = new ArrayList<>(QueryGuide.read().queries());
        assertThat(queries).hasSize(10);
        // No name may be a keyword of SQL.
        queries.add(schema.stream()
                .map(each -> "exists (select " + String.join(", ", each.columnNames()) + " from " + each.name() + ")")
                .collect(Collectors.joining(", ", "select ", "")));
        for (String sql : queries) {
            Map<Relation, List<Row>> tables = engine.resolve(sql, schema).join().stream()
                    .collect(Collectors.toMap(each -> each, each -> all.rows(each.name())));
            assertThat(engine.evaluate(sql, tables, Integer.MAX_VALUE).join().columns())
                    .isNotEmpty();
        }
    }

    @Test
    void aBrokerThatHangsOrDiesIsNamedAndItsReturnIsDated() {
        world.broker(3).pause();
        assertThat(gather("replicas", "broker").missing()).isEqualTo(Map.of(3, "it did not answer within 1000 ms"));

        long killMs = world.broker(1).clock().wallMs();
        world.broker(3).kill();
        awaitRows("brokers", "broker live", rows -> rows.contains("[3, false]"));
        awaitRows("followers", "broker in_sync", rows -> Collections.frequency(rows, "[3, false]") == 2);
        assertThat(gather("replicas", "broker").missing()).isEqualTo(Map.of(3, "it is not live"));
        assertThat(gather("followers", "behind_ms").rows("followers"))
                .allSatisfy(row -> assertThat((Long) row.get(0))
                        .isLessThanOrEqualTo(world.broker(1).clock().wallMs() - killMs));
        assertThat(rows("events", "kind before after")).contains("[live_brokers, [1, 2, 3], [1, 2]]");

        List<String> stayed = rows("replicas", "broker partition in_sync_since");
        long restartMs = world.broker(3).clock().wallMs();
        world.broker(3).ensureRunning();
        awaitRows("replicas", "in_sync_since", rows -> rows.size() == 6 && !rows.contains("[null]"));
        assertThat(rows("replicas", "broker partition in_sync_since")).containsAll(stayed);
        assertThat(gather("replicas", "broker in_sync_since").rows("replicas"))
                .filteredOn(row -> Objects.equals(row.get(0), 3L))
                .allSatisfy(row -> assertThat((Long) row.get(1)).isGreaterThan(restartMs));

        world.operator().deleteTopic("orders");
        awaitRows(
                "events", "kind topic", rows -> rows.containsAll(List.of("[isr, orders]", "[topic_deleted, orders]")));
    }
}
