package io.moldau.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.traffic.TransactionalWriter;
import io.moldau.chaos.traffic.TransactionalWriter.Entry;
import io.moldau.chaos.traffic.TransactionalWriter.Outcome;
import io.moldau.process.BrokerKind;
import io.moldau.process.BrokerProcess;
import io.moldau.process.Cluster;
import io.moldau.process.KafkaClients;
import io.moldau.protocol.runtime.TestSeed;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Moldau replaces a whole cluster of Apache Kafka 3.9.2, broker by broker on its disks, and Kafka replaces Moldau
 * again. Meanwhile producers commit and abort transactions, and one transaction stays open during each replacement.
 * After each replacement a read_committed consumer returns the same records as before, and new ones after them.
 */
@Tag("chaos")
class ClusterReplacementIT {

    private static final String TOPIC = "transfers";
    private static final int PARTITIONS = 4;
    private static final int WRITERS = 3;
    private static final List<Integer> BROKERS = List.of(1, 2, 3);
    private static final Duration PAUSE = Duration.ofMillis(Long.getLong("moldau.pause.ms", 60));
    private static final long SEED = TestSeed.get();

    private final Cluster cluster = Cluster.start("Replacement", ClusterReplacementIT::settings);
    private final List<TransactionalWriter> writers = new ArrayList<>();
    private final List<Future<?>> writing = new ArrayList<>();
    private Map<TopicPartition, List<String>> committedBefore = Map.of();

    private static void settings(BrokerProcess broker) {
        broker.with("offsets.topic.num.partitions", "3")
                .with("offsets.topic.replication.factor", "3")
                .with("transaction.state.log.num.partitions", "3")
                .with("transaction.state.log.replication.factor", "3")
                .with("transaction.state.log.min.isr", "2");
    }

    @AfterEach
    void stop() {
        writers.forEach(TransactionalWriter::finish);
        cluster.close();
        writers.forEach(TransactionalWriter::close);
    }

    @Test
    void committedRecordsStayTheSameAfterEachReplacement() throws Exception {
        for (int broker : BROKERS) {
            cluster.add(BrokerKind.KAFKA, broker, ClusterReplacementIT::settings);
        }
        try (ClusterView view = new ClusterView("ClusterReplacementIT", cluster)) {
            view.admin()
                    .createTopics(List.of(new NewTopic(TOPIC, PARTITIONS, (short) BROKERS.size())
                            .configs(Map.of("min.insync.replicas", "2", "segment.bytes", "200000"))))
                    .all()
                    .get();
        }
        IntStream.range(0, WRITERS).forEach(number -> start(writer("writer-" + number)));
        TransactionalWriter open = writer("open");
        for (BrokerKind kind : List.of(BrokerKind.underTest(), BrokerKind.KAFKA)) {
            for (int broker : BROKERS) {
                open.begin();
                cluster.broker(broker).stop();
                cluster.add(kind, broker, ClusterReplacementIT::settings);
                awaitInSync();
                open.end(broker % 2 == 0);
                readAgain("broker " + broker + " is " + kind);
            }
        }
        finish();
        assertSameIndexesOfAbortedTransactions();
    }

    private TransactionalWriter writer(String name) {
        TransactionalWriter writer =
                new TransactionalWriter(name, cluster.bootstrap(), TOPIC, PARTITIONS, SEED + writers.size());
        writers.add(writer);
        return writer;
    }

    private void start(TransactionalWriter writer) {
        writing.add(writer.start(PAUSE));
    }

    private void awaitInSync() {
        try (ClusterView view = new ClusterView("ClusterReplacementIT", cluster)) {
            for (String topic : List.of(TOPIC, "__consumer_offsets", "__transaction_state")) {
                view.awaitInSync(topic, BROKERS.size());
            }
        }
    }

    /** Reads all committed records from the beginning: they start with those that were read before. */
    private void readAgain(String when) {
        Map<TopicPartition, List<String>> now = committed();
        committedBefore.forEach((partition, before) -> assertThat(
                        Objects.requireNonNull(now.get(partition)).subList(0, before.size()))
                .as("%s, seed %d: %s", when, SEED, partition)
                .isEqualTo(before));
        committedBefore = now;
        System.out.printf(
                "ClusterReplacementIT: %s: %d committed records, the earlier ones as before%n",
                when, now.values().stream().mapToInt(List::size).sum());
    }

    private Map<TopicPartition, List<String>> committed() {
        List<TopicPartition> partitions = IntStream.range(0, PARTITIONS)
                .mapToObj(partition -> new TopicPartition(TOPIC, partition))
                .toList();
        Map<TopicPartition, List<String>> records = new HashMap<>();
        partitions.forEach(partition -> records.put(partition, new ArrayList<>()));
        try (var consumer = KafkaClients.at(cluster.bootstrap()).readCommitted().consumer()) {
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
            while (ends.entrySet().stream().anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
                consumer.poll(Duration.ofMillis(200))
                        .forEach(record -> Objects.requireNonNull(
                                        records.get(new TopicPartition(record.topic(), record.partition())))
                                .add(record.value()));
            }
        }
        return records;
    }

    /** Checks that the topic has every committed transaction completely, once and in order, and no aborted one. */
    private void finish() throws Exception {
        writers.forEach(TransactionalWriter::finish);
        for (Future<?> each : writing) {
            each.get();
        }
        for (TransactionalWriter writer : writers) {
            writer.begin();
            writer.end(true); // the last outcome is known, and every marker before it is written
        }
        writers.forEach(this::awaitLastTransaction);
        readAgain("at the end");
        Map<String, Map<Integer, Set<Integer>>> found = new TreeMap<>();
        committedBefore.values().forEach(values -> {
            Map<String, Integer> last = new HashMap<>();
            for (Entry entry : values.stream().map(Entry::parse).toList()) {
                int position = entry.transaction() * 1_000 + entry.record();
                assertThat(last.put(entry.writer(), position))
                        .as("order of %s", entry)
                        .matches(before -> before == null || before < position);
                assertThat(found.computeIfAbsent(entry.writer(), name -> new TreeMap<>())
                                .computeIfAbsent(entry.transaction(), number -> new HashSet<>())
                                .add(entry.record()))
                        .as("%s is in the log once", entry)
                        .isTrue();
            }
        });
        for (TransactionalWriter writer : writers) {
            check(writer, Objects.requireNonNull(found.get(writer.name())));
        }
    }

    /** A commit returns before its markers are written, and each partition gets its own. */
    private void awaitLastTransaction(TransactionalWriter writer) {
        int last = writer.outcomes().size() - 1;
        ClusterView.await("the last transaction of " + writer.name(), () -> {
            List<Entry> visible = committed().values().stream()
                    .flatMap(List::stream)
                    .map(Entry::parse)
                    .filter(entry -> entry.writer().equals(writer.name()) && entry.transaction() == last)
                    .toList();
            return !visible.isEmpty() && visible.size() >= visible.get(0).records();
        });
        ClusterView.await("the last offset of " + writer.name(), () -> committedOffset(writer.name()) >= last);
    }

    private void check(TransactionalWriter writer, Map<Integer, Set<Integer>> found) throws Exception {
        Map<Integer, Integer> sizes = new HashMap<>();
        committedBefore.values().stream()
                .flatMap(List::stream)
                .map(Entry::parse)
                .filter(entry -> entry.writer().equals(writer.name()))
                .forEach(entry -> sizes.put(entry.transaction(), entry.records()));
        Map<Outcome, Integer> counts = new EnumMap<>(Outcome.class);
        for (int number = 0; number < writer.outcomes().size(); number++) {
            Outcome outcome = writer.outcomes().get(number);
            counts.merge(outcome, 1, Integer::sum);
            Set<Integer> records = found.getOrDefault(number, Set.of());
            String what = "seed " + SEED + ": " + writer.name() + "/" + number + " " + outcome;
            if (outcome == Outcome.ABORTED) {
                assertThat(records).as(what).isEmpty();
            } else if (outcome == Outcome.COMMITTED || !records.isEmpty()) {
                assertThat(records).as(what).hasSize(sizes.getOrDefault(number, -1));
            }
        }
        assertThat(committedOffset(writer.name()))
                .as("offset of " + writer.name())
                .isEqualTo(writer.lastCommitted());
        System.out.printf("ClusterReplacementIT: transactions of %s: %s%n", writer.name(), counts);
    }

    private long committedOffset(String group) throws Exception {
        try (ClusterView view = new ClusterView("ClusterReplacementIT", cluster)) {
            return Objects.requireNonNull(view.admin()
                            .listConsumerGroupOffsets(group)
                            .partitionsToOffsetAndMetadata()
                            .get()
                            .get(new TopicPartition(TOPIC, 0)))
                    .offset();
        }
    }

    /** Kafka's kafka-dump-log finds the same aborted transactions on each disk. */
    private void assertSameIndexesOfAbortedTransactions() throws IOException {
        BROKERS.forEach(broker -> cluster.broker(broker).stop());
        for (int partition = 0; partition < PARTITIONS; partition++) {
            TopicPartition id = new TopicPartition(TOPIC, partition);
            List<String> first = aborted(BROKERS.get(0), id);
            assertThat(first).isNotEmpty();
            for (int broker : BROKERS.subList(1, BROKERS.size())) {
                assertThat(aborted(broker, id))
                        .as("%s on broker %d", id, broker)
                        .isEqualTo(first);
            }
        }
    }

    private List<String> aborted(int broker, TopicPartition partition) throws IOException {
        // The last stable offset depends on how many batches a replica appended at once, in Kafka as well.
        return ReplicaLogs.abortedTransactions(cluster, broker, partition).stream()
                .map(line -> line.replaceAll(" lastStableOffset.*", ""))
                .toList();
    }
}
