package io.moldau.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.process.BrokerKind;
import io.moldau.process.BrokerProcess;
import io.moldau.process.Cluster;
import io.moldau.process.KafkaClients;
import io.moldau.process.Limits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * A broker changes from Apache Kafka 3.9.2 to ours and back, with its disk, while transactions are committed, aborted
 * and left open. Readers of committed records and groups notice nothing. The other broker stays Kafka, so the
 * coordinator of the open transactions moves between the two kinds as well.
 */
class TransactionsTakeOverIT {

    private static final String GROUP = "group";
    private static final int REPLACED = 1;
    private static final int KAFKA = 2;
    private static final Set<Integer> ALL = Set.of(REPLACED, KAFKA);
    private static final String TRANSACTIONS = "__transaction_state";
    private static final String OFFSETS = "__consumer_offsets";

    private final Cluster cluster = Cluster.start("Transactions", TransactionsTakeOverIT::settings);
    private final List<KafkaProducer<String, String>> producers = new ArrayList<>();

    private static void settings(BrokerProcess broker) {
        broker.with("offsets.topic.num.partitions", "1").with("transaction.state.log.num.partitions", "1");
    }

    @AfterEach
    void stop() {
        producers.forEach(producer -> producer.close(Duration.ZERO));
        cluster.close();
    }

    @Test
    void committedRecordsAndOffsetsStayTheSame() throws Exception {
        cluster.add(BrokerKind.KAFKA, REPLACED, TransactionsTakeOverIT::settings);
        cluster.add(BrokerKind.KAFKA, KAFKA, TransactionsTakeOverIT::settings);
        TopicPartition topic;
        Set<TopicPartition> moving;
        try (ClusterView view = new ClusterView("TransactionsTakeOverIT", cluster)) {
            topic = view.create("topic", List.of(REPLACED, KAFKA), Map.of());
            Map<String, String> compacted = Map.of("cleanup.policy", "compact");
            moving = Set.of(
                    topic,
                    view.create(OFFSETS, List.of(REPLACED, KAFKA), compacted),
                    view.create(TRANSACTIONS, List.of(REPLACED, KAFKA), compacted));
        }
        KafkaProducer<String, String> producer = producer("ending");
        write(producer, "a1", "a2");
        consume(producer, topic, 100);
        producer.commitTransaction();
        write(producer, "aborted-1");
        consume(producer, topic, 500);
        producer.abortTransaction();
        KafkaProducer<String, String> open = producer("open");
        write(open, "b1");
        consume(open, topic, 200);
        write(producer, "c1");
        producer.commitTransaction();
        awaitCommitted(topic, 100, "a1", "a2");

        cluster.broker(REPLACED).stop();
        cluster.add(BrokerKind.underTest(), REPLACED, TransactionsTakeOverIT::settings);
        awaitInSync(moving);
        write(producer, "aborted-2, which Moldau replicates");
        producer.abortTransaction();
        electLeader(REPLACED, moving);
        awaitCommitted(topic, 100, "a1", "a2");

        open.send(new ProducerRecord<>(topic.topic(), "b2")).get();
        open.commitTransaction();
        write(producer, "aborted-3, with Moldau as the leader");
        consume(producer, topic, 600);
        producer.abortTransaction();
        write(producer, "d1");
        producer.commitTransaction();
        awaitCommitted(topic, 200, "a1", "a2", "b1", "c1", "b2", "d1");
        write(open, "aborted-4, with Kafka as the later leader");
        consume(open, topic, 700);
        write(producer, "e1");
        producer.commitTransaction();
        awaitCommitted(topic, 200, "a1", "a2", "b1", "c1", "b2", "d1");
        assertThat(openTransactions(topic)).isEqualTo(1);

        cluster.broker(REPLACED).stop();
        cluster.add(BrokerKind.KAFKA, REPLACED, TransactionsTakeOverIT::settings);
        awaitInSync(moving);
        electLeader(REPLACED, moving);
        awaitCommitted(topic, 200, "a1", "a2", "b1", "c1", "b2", "d1");
        open.abortTransaction();
        awaitCommitted(topic, 200, "a1", "a2", "b1", "c1", "b2", "d1", "e1");
        cluster.broker(REPLACED).stop();
        assertThat(ReplicaLogs.abortedTransactions(cluster, REPLACED, topic))
                .hasSize(4)
                .isEqualTo(ReplicaLogs.abortedTransactions(cluster, KAFKA, topic));
    }

    private KafkaProducer<String, String> producer(String transactionalId) {
        var producer = KafkaClients.at(cluster.bootstrap())
                .with("transactional.id", transactionalId)
                .with("transaction.timeout.ms", 900_000)
                .with("max.block.ms", Limits.HANG_MS)
                .producer();
        producers.add(producer);
        producer.initTransactions();
        return producer;
    }

    /** Writes records in a new transaction, which stays open. */
    private static void write(KafkaProducer<String, String> producer, String... records) throws Exception {
        producer.beginTransaction();
        for (String record : records) {
            producer.send(new ProducerRecord<>("topic", record)).get();
        }
    }

    /** Commits an offset of the group in the open transaction. */
    private static void consume(KafkaProducer<String, String> producer, TopicPartition partition, long offset) {
        producer.sendOffsetsToTransaction(
                Map.of(partition, new OffsetAndMetadata(offset)), new ConsumerGroupMetadata(GROUP));
    }

    /**
     * Waits until a read_committed consumer returns exactly these records and the group has committed this offset. A
     * producer does not wait for the markers of its transaction, so the consumer may return fewer records at first, but
     * never others.
     */
    private void awaitCommitted(TopicPartition partition, long offset, String... records) {
        List<String> expected = List.of(records);
        List<String> read = new ArrayList<>();
        ClusterView.await(expected + " and offset " + offset, () -> {
            read.clear();
            read.addAll(committed(partition));
            boolean isWrong = read.size() > expected.size() || !read.equals(expected.subList(0, read.size()));
            return isWrong || (read.equals(expected) && offset(partition) == offset);
        });
        assertThat(read).isEqualTo(expected);
    }

    /** All records that a read_committed consumer returns now. */
    private List<String> committed(TopicPartition partition) {
        List<String> records = new ArrayList<>();
        try (var consumer = KafkaClients.at(cluster.bootstrap())
                .readCommitted()
                .with("group.id", "reader")
                .consumer()) {
            consumer.assign(Set.of(partition));
            consumer.seekToBeginning(Set.of(partition));
            long end = Objects.requireNonNull(
                    consumer.endOffsets(Set.of(partition)).get(partition));
            while (consumer.position(partition) < end) {
                consumer.poll(Duration.ofMillis(500)).forEach(record -> records.add(record.value()));
            }
        }
        return records;
    }

    /** The number of open transactions in a partition, according to its leader. */
    private long openTransactions(TopicPartition partition) throws Exception {
        try (ClusterView view = new ClusterView("TransactionsTakeOverIT", cluster)) {
            return view
                    .admin()
                    .describeProducers(Set.of(partition))
                    .partitionResult(partition)
                    .get()
                    .activeProducers()
                    .stream()
                    .filter(producer -> producer.currentTransactionStartOffset().isPresent())
                    .count();
        }
    }

    private long offset(TopicPartition partition) throws Exception {
        try (ClusterView view = new ClusterView("TransactionsTakeOverIT", cluster)) {
            return Objects.requireNonNull(view.admin()
                            .listConsumerGroupOffsets(GROUP)
                            .partitionsToOffsetAndMetadata()
                            .get()
                            .get(partition))
                    .offset();
        }
    }

    private void awaitInSync(Set<TopicPartition> partitions) {
        try (ClusterView view = new ClusterView("TransactionsTakeOverIT", cluster)) {
            partitions.forEach(partition -> view.awaitState(partition, ALL, ALL));
        }
    }

    private void electLeader(int broker, Set<TopicPartition> partitions) {
        try (ClusterView view = new ClusterView("TransactionsTakeOverIT", cluster)) {
            view.electPreferred(partitions);
            partitions.forEach(partition -> view.awaitState(partition, broker, ALL));
        }
    }
}
