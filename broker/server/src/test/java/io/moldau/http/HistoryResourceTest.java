package io.moldau.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.inspect.relations.Catalog;
import io.moldau.broker.inspect.relations.Fragment;
import io.moldau.broker.inspect.relations.Gathered;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.metadata.PartitionMetadata;
import io.moldau.broker.metadata.TopicMetadata;
import io.moldau.broker.relations.Row;
import io.moldau.http.history.History;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.wire.Uuid;
import io.moldau.report.FakeAdmin;
import io.moldau.report.NotFoundException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pcollections.HashTreePMap;
import org.pcollections.IntTreePMap;

/** The broker samples the topics orders and salaries, and the groups billing and payroll; the visitor sees the first of each. */
class HistoryResourceTest {

    private final FakeAdmin admin = new FakeAdmin().topic("orders", 1);
    private final HistoryResource resource = new HistoryResource();
    private final Queue<Runnable> later = new ArrayDeque<>();
    private long seconds = 10;

    @BeforeEach
    void sampleTwice() {
        admin.groups.group("billing").offsets("billing").put(new TopicPartition("orders", 0), 4L);
        MetadataImage image = new MetadataImage(
                1,
                IntTreePMap.empty(),
                HashTreePMap.from(Map.of("orders", topic("orders"), "salaries", topic("salaries"))),
                HashTreePMap.empty(),
                true);
        resource.start(new History(
                new Catalog(),
                (relations, timeoutMs, done) -> done.accept(new Gathered(List.of(
                        fragment(
                                "traffic",
                                Row.of("orders", seconds, 9 * seconds),
                                Row.of("salaries", 50 * seconds, 50 * seconds)),
                        fragment(
                                "replicas",
                                Row.of("orders", 0L, "leader", seconds, 70L),
                                Row.of("salaries", 0L, "leader", 500L, 900L)),
                        fragment(
                                "offsets",
                                Row.of("orders", 0L, "billing", 4L),
                                Row.of("salaries", 0L, "billing", 0L),
                                Row.of("orders", 0L, "payroll", 0L))))),
                () -> image,
                () -> Instant.ofEpochSecond(seconds),
                (delayMs, task) -> {
                    if (delayMs == 0) {
                        task.run();
                    } else {
                        later.add(task);
                    }
                }));
        seconds += 5;
        later.remove().run();
    }

    private Fragment fragment(String relation, Row... rows) {
        return new Fragment(relation, 1, seconds * 1000, List.of(rows), null);
    }

    private static TopicMetadata topic(String name) {
        return new TopicMetadata(
                name,
                new Uuid(0, 1),
                IntTreePMap.singleton(0, new PartitionMetadata(0, 1, 0, List.of(1), List.of(1), List.of())));
    }

    private String get(String target) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        resource.get(Query.parse("/api/v1" + target).from(new FakeVisitor(admin)))
                .body()
                .writeTo(out);
        return out.toString(StandardCharsets.UTF_8).strip().replace('"', '\'');
    }

    @Test
    void totalsLeaveOutHiddenTopicsAndGroups() throws IOException {
        assertThat(get("/history"))
                .isEqualTo("{'interval_ms':5000,'times':[10000,15000],'series':{'records_per_second':[null,1.0],"
                        + "'bytes_per_second':[null,9.0],'disk_bytes':[70,70],'lag':[6,11]}}")
                .isEqualTo(get("/history?topic=orders"));
        assertThat(get("/history?group=billing")).endsWith("'series':{'lag':[6,11]}}");
        assertThat(get("/rates")).isEqualTo("[{'topic':'orders','records_per_second':1.0,'bytes_per_second':9.0}]");
        assertThatThrownBy(() -> get("/history?topic=salaries")).isInstanceOf(NotFoundException.class);
    }

    @Test
    void theRatesOfABrokerAreForThoseWhoSeeAllTopics() throws IOException {
        assertThat(get("/history?broker=1")).contains("'records_per_second':[null,null]", "'disk_bytes':[970,970]");
        admin.topic("salaries", 1);
        assertThat(get("/history?broker=1")).contains("'records_per_second':[null,51.0]");
    }

    @Test
    void lagIsUnknownWhileACoordinatorDoesNotSayWhichGroupsTheVisitorSees() throws IOException {
        admin.groups.missing.put(2, "it does not answer");
        assertThat(get("/history")).contains("'lag':[null,null]");
    }

    @Test
    void refusesTwoSubjectsAndAnUnknownBroker() {
        assertThatThrownBy(() -> get("/history?broker=9")).hasMessageContaining("no broker 9");
        assertThatThrownBy(() -> get("/history?topic=orders&broker=1")).hasMessageContaining("only one");
    }
}
