package io.moldau.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.traffic.TransactionalProgram;
import io.moldau.chaos.traffic.TransactionalWriter.Entry;
import io.moldau.chaos.traffic.TransactionalWriter.Outcome;
import io.moldau.process.BrokerKind;
import io.moldau.process.BrokerProcess;
import io.moldau.process.ClassPaths;
import io.moldau.process.Cluster;
import io.moldau.process.JavaProcess;
import io.moldau.process.KafkaClients;
import io.moldau.process.Limits;
import io.moldau.process.Log4j;
import io.moldau.protocol.runtime.TestSeed;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A producer of kafka-clients 4.3.1 gets a new epoch with each transaction (KIP-890) where that is allowed, until a Kafka broker joins.
 * It goes on while its coordinator dies, while a Kafka 3.9.2 broker joins, leads everything, and is replaced again.
 */
@Tag("chaos")
class TransactionVersionIT {

    private static final int KAFKA = 3;
    private static final String WRITER = "writer";
    private static final long SEED = TestSeed.get();
    private static final int SOME = 10;

    private final Cluster cluster = Cluster.start("TransactionVersion", TransactionVersionIT::settings, 1, 2);
    private final ClusterView view = new ClusterView("TransactionVersionIT", cluster);
    private final Path end = cluster.broker(1).directory().resolveSibling("end");

    private static void settings(BrokerProcess broker) {
        broker.with("moldau.transaction.version", "2");
    }

    @AfterEach
    void stop() {
        view.close();
        cluster.close();
    }

    @Test
    void aProducerChangesTheProtocolWithTheCluster() throws Exception {
        Map<String, String> compacted = Map.of("cleanup.policy", "compact");
        Set<TopicPartition> partitions = Set.of(
                view.create("topic", List.of(1, 2), Map.of()),
                view.create("__consumer_offsets", List.of(1, 2), compacted),
                view.create("__transaction_state", List.of(1, 2), compacted));
        try (JavaProcess writer = JavaProcess.start(
                "writer",
                end.resolveSibling("writer.out"),
                List.of("-Xmx256m", Log4j.option(end.resolveSibling("."))),
                ClassPaths.kafkaClients("4.3.1"),
                List.of(
                        TransactionalProgram.class.getName(),
                        WRITER,
                        cluster.bootstrap(),
                        "topic",
                        "1",
                        Long.toString(SEED),
                        end.toString()))) {
            awaitEpochs("with each transaction");

            cluster.broker(1).kill9();
            partitions.forEach(partition -> view.awaitState(partition, 2, Set.of(2)));
            awaitEpochs("with another coordinator");
            cluster.broker(1).start();

            cluster.add(BrokerKind.KAFKA, KAFKA, TransactionVersionIT::settings);
            awaitOneEpoch();
            move(partitions, List.of(KAFKA, 2));
            awaitOneEpoch();

            cluster.broker(KAFKA).stop();
            cluster.add(BrokerKind.underTest(), KAFKA, TransactionVersionIT::settings);
            partitions.forEach(partition -> view.awaitState(partition, Set.of(2, KAFKA), Set.of(2, KAFKA)));
            view.electPreferred(partitions);
            awaitOneEpoch(); // only producers that start from now on get version 2 again
            ClusterView.await("version 2 for new producers", () -> {
                try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrap()))) {
                    return admin.describeFeatures()
                            .featureMetadata()
                            .get()
                            .finalizedFeatures()
                            .containsKey("transaction.version");
                }
            });

            Files.createFile(end);
            assertThat(writer.awaitExit(Limits.HANG)).as(writer::tail).isZero();
            checkRecords(writer.output());
        }
    }

    private void move(Set<TopicPartition> partitions, List<Integer> replicas) throws Exception {
        Map<TopicPartition, Optional<NewPartitionReassignment>> targets = new HashMap<>();
        partitions.forEach(partition -> targets.put(partition, Optional.of(new NewPartitionReassignment(replicas))));
        view.admin().alterPartitionReassignments(targets).all().get();
        partitions.forEach(partition -> view.awaitState(partition, Set.copyOf(replicas), Set.copyOf(replicas)));
        view.electPreferred(partitions);
        partitions.forEach(partition -> view.awaitState(partition, replicas.get(0), Set.copyOf(replicas)));
    }

    private int epoch() throws Exception {
        return view.admin()
                .describeTransactions(Set.of(WRITER))
                .description(WRITER)
                .get()
                .producerEpoch();
    }

    private long committed() throws Exception {
        return Objects.requireNonNull(view.admin()
                        .listConsumerGroupOffsets(WRITER)
                        .partitionsToOffsetAndMetadata()
                        .get()
                        .get(new TopicPartition("topic", 0)))
                .offset();
    }

    private void awaitEpochs(String when) throws Exception {
        awaitTransactions(1);
        int epoch = epoch();
        ClusterView.await("new epochs " + when, () -> epoch() > epoch + SOME);
    }

    private void awaitOneEpoch() {
        ClusterView.await("transactions of one epoch", () -> {
            int epoch = epoch();
            awaitTransactions(SOME);
            return epoch == epoch();
        });
    }

    private void awaitTransactions(int count) {
        long[] first = {-1};
        ClusterView.await(count + " transactions", () -> {
            first[0] = first[0] < 0 ? committed() : first[0];
            return committed() > first[0] + count;
        });
    }

    /** Each committed transaction is in the topic as a whole, once, and in order; an aborted one is not. */
    private void checkRecords(String output) {
        String[] outcomes = output.lines()
                .filter(line -> line.startsWith(TransactionalProgram.OUTCOMES))
                .map(line ->
                        line.substring(TransactionalProgram.OUTCOMES.length()).split(",", -1))
                .findFirst()
                .orElseThrow();
        List<Entry> read = read(outcomes.length - 1);
        List<Entry> expected = new ArrayList<>();
        int number = -1;
        for (Entry entry : read) {
            if (entry.transaction() != number) {
                number = entry.transaction();
                for (int record = 0; record < entry.records(); record++) {
                    expected.add(new Entry(WRITER, number, record, entry.records()));
                }
            }
        }
        assertThat(read).isEqualTo(expected).doesNotHaveDuplicates();
        Set<Integer> found = new HashSet<>(read.stream().map(Entry::transaction).toList());
        for (int i = 0; i < outcomes.length; i++) {
            Outcome outcome = Outcome.valueOf(outcomes[i]);
            if (outcome != Outcome.UNKNOWN) {
                assertThat(found.contains(i))
                        .as("transaction %d %s", i, outcome)
                        .isEqualTo(outcome == Outcome.COMMITTED);
            }
        }
    }

    /** What a reader of committed records gets, up to the last transaction. */
    private List<Entry> read(int lastTransaction) {
        TopicPartition partition = new TopicPartition("topic", 0);
        List<Entry> records = new ArrayList<>();
        try (var consumer = KafkaClients.at(cluster.bootstrap()).readCommitted().consumer()) {
            consumer.assign(Set.of(partition));
            consumer.seekToBeginning(Set.of(partition));
            ClusterView.await("the last transaction", () -> {
                consumer.poll(Duration.ofMillis(200)).forEach(record -> records.add(Entry.parse(record.value())));
                return records.stream()
                        .filter(entry -> entry.transaction() == lastTransaction)
                        .anyMatch(entry -> entry.record() == entry.records() - 1);
            });
        }
        return records;
    }
}
