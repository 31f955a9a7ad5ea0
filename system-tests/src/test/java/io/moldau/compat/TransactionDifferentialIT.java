package io.moldau.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerKind;
import io.moldau.process.DirectConnection;
import io.moldau.process.Limits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransaction;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransactionCollection;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.AddOffsetsToTxnRequest;
import org.apache.kafka.common.requests.AddPartitionsToTxnRequest;
import org.apache.kafka.common.requests.DescribeProducersRequest;
import org.apache.kafka.common.requests.DescribeTransactionsRequest;
import org.apache.kafka.common.requests.DescribeTransactionsResponse;
import org.apache.kafka.common.requests.EndTxnRequest;
import org.apache.kafka.common.requests.InitProducerIdRequest;
import org.apache.kafka.common.requests.InitProducerIdResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.common.requests.TxnOffsetCommitRequest;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Apache Kafka 3.9.2 and Moldau give the same answers to wrong requests about transactions: each request, from each
 * kind of wrong producer, in each state of a transactional id.
 */
@Tag("chaos")
class TransactionDifferentialIT {
    private static final TopicPartition ADDED = new TopicPartition("orders", 0);
    private static final TopicPartition OTHER = new TopicPartition("orders", 1);
    private static final TopicPartition MISSING = new TopicPartition("orders", 7);
    private static final TopicPartition UNKNOWN = new TopicPartition("unknown", 0);
    private static final String GROUP = "readers";
    private static final int TIMEOUT_MS = 900_000;
    private static final Set<Errors> TRANSIENT = EnumSet.of(
            Errors.CONCURRENT_TRANSACTIONS,
            Errors.COORDINATOR_LOAD_IN_PROGRESS,
            Errors.COORDINATOR_NOT_AVAILABLE,
            Errors.NOT_COORDINATOR,
            Errors.NOT_ENOUGH_REPLICAS);

    @RegisterExtension
    static final BrokerFixture KAFKA = BrokerFixture.of(BrokerKind.KAFKA, broker -> {});

    @RegisterExtension
    static final BrokerFixture TESTED = BrokerFixture.underTest(broker -> {});

    private enum State {
        EMPTY,
        ONGOING,
        COMMITTED,
        ABORTED
    }

    private enum Mistake {
        NONE,
        OLD_EPOCH,
        FUTURE_EPOCH,
        NEGATIVE_EPOCH,
        FOREIGN_PRODUCER_ID,
        UNKNOWN_ID,
        EMPTY_ID
    }

    private enum Call {
        INIT,
        INIT_WITHOUT_TIMEOUT,
        INIT_WITH_LONG_TIMEOUT,
        ADD,
        ADD_NOTHING,
        ADD_MISSING,
        ADD_UNKNOWN,
        VERIFY,
        ADD_OFFSETS,
        COMMIT_OFFSET,
        COMMIT_UNKNOWN_OFFSET,
        COMMIT_LARGE_OFFSET,
        PRODUCE,
        PRODUCE_ELSEWHERE,
        COMMIT,
        ABORT,
        MARKER,
        DESCRIBE,
        DESCRIBE_PRODUCERS
    }

    private record Producer(String name, long id, short epoch) {
        Producer with(Mistake mistake) {
            return switch (mistake) {
                case NONE -> this;
                case OLD_EPOCH -> new Producer(name, id, (short) (epoch - 2));
                case FUTURE_EPOCH -> new Producer(name, id, Short.MAX_VALUE);
                case NEGATIVE_EPOCH -> new Producer(name, id, (short) -2);
                case FOREIGN_PRODUCER_ID -> new Producer(name, id + 1_000_000, epoch);
                case UNKNOWN_ID -> new Producer(name + " unknown", id, epoch);
                case EMPTY_ID -> new Producer("", id, epoch);
            };
        }

        AbstractRequest.Builder<?> request(Call call) {
            return switch (call) {
                case INIT -> init(TIMEOUT_MS);
                case INIT_WITHOUT_TIMEOUT -> init(0);
                case INIT_WITH_LONG_TIMEOUT -> init(TIMEOUT_MS + 1);
                case ADD -> add(ADDED);
                case ADD_NOTHING -> add();
                case ADD_MISSING -> add(OTHER, MISSING);
                case ADD_UNKNOWN -> add(UNKNOWN);
                case VERIFY -> verify();
                case ADD_OFFSETS ->
                    new AddOffsetsToTxnRequest.Builder(new AddOffsetsToTxnRequestData()
                            .setTransactionalId(name)
                            .setProducerId(id)
                            .setProducerEpoch(epoch)
                            .setGroupId(GROUP));
                case COMMIT_OFFSET -> offset(ADDED, "");
                case COMMIT_UNKNOWN_OFFSET -> offset(UNKNOWN, "");
                case COMMIT_LARGE_OFFSET -> offset(ADDED, "x".repeat(5_000));
                case PRODUCE -> produce(ADDED);
                case PRODUCE_ELSEWHERE -> produce(OTHER);
                case COMMIT, ABORT ->
                    new EndTxnRequest.Builder(new EndTxnRequestData()
                            .setTransactionalId(name)
                            .setProducerId(id)
                            .setProducerEpoch(epoch)
                            .setCommitted(call == Call.COMMIT));
                case MARKER ->
                    new WriteTxnMarkersRequest.Builder(
                            (short) 1,
                            List.of(new WriteTxnMarkersRequest.TxnMarkerEntry(
                                    id, epoch, 0, TransactionResult.ABORT, List.of(ADDED, UNKNOWN))));
                case DESCRIBE ->
                    new DescribeTransactionsRequest.Builder(
                            new DescribeTransactionsRequestData().setTransactionalIds(List.of(name)));
                case DESCRIBE_PRODUCERS ->
                    new DescribeProducersRequest.Builder(new DescribeProducersRequestData()
                            .setTopics(List.of(new DescribeProducersRequestData.TopicRequest()
                                    .setName(ADDED.topic())
                                    .setPartitionIndexes(List.of(-1, 1, 7)))));
            };
        }

        private AbstractRequest.Builder<?> init(int timeoutMs) {
            var data = new InitProducerIdRequestData()
                    .setTransactionalId(name)
                    .setProducerId(id)
                    .setProducerEpoch(epoch)
                    .setTransactionTimeoutMs(timeoutMs);
            // Kafka's builder refuses some of these values; its parser does not.
            return new InitProducerIdRequest.Builder(data) {
                @Override
                public InitProducerIdRequest build(short version) {
                    return InitProducerIdRequest.parse(MessageUtil.toByteBuffer(this.data, version), version);
                }
            };
        }

        private AbstractRequest.Builder<?> add(TopicPartition... partitions) {
            return AddPartitionsToTxnRequest.Builder.forClient(name, id, epoch, List.of(partitions));
        }

        private AbstractRequest.Builder<?> verify() {
            var transaction = new AddPartitionsToTxnTransaction()
                    .setTransactionalId(name)
                    .setProducerId(id)
                    .setProducerEpoch(epoch)
                    .setVerifyOnly(true);
            transaction
                    .topics()
                    .add(new AddPartitionsToTxnTopic().setName(ADDED.topic()).setPartitions(List.of(0, 1)));
            return AddPartitionsToTxnRequest.Builder.forBroker(new AddPartitionsToTxnTransactionCollection(
                    List.of(transaction).iterator()));
        }

        private AbstractRequest.Builder<?> offset(TopicPartition partition, String metadata) {
            return new TxnOffsetCommitRequest.Builder(
                    name,
                    GROUP,
                    id,
                    epoch,
                    Map.of(partition, new TxnOffsetCommitRequest.CommittedOffset(1, metadata, Optional.empty())));
        }

        private AbstractRequest.Builder<?> produce(TopicPartition partition) {
            var records = new ProduceRequestData.PartitionProduceData()
                    .setIndex(partition.partition())
                    .setRecords(MemoryRecords.withTransactionalRecords(
                            Compression.NONE, id, epoch, 0, new SimpleRecord(new byte[1])));
            var data = new ProduceRequestData()
                    .setTransactionalId(name)
                    .setAcks((short) -1)
                    .setTimeoutMs(TIMEOUT_MS);
            data.topicData()
                    .add(new ProduceRequestData.TopicProduceData()
                            .setName(partition.topic())
                            .setPartitionData(List.of(records)));
            return ProduceRequest.forCurrentMagic(data);
        }
    }

    @Test
    void answersAreTheSame() throws Exception {
        List<String> differences = new ArrayList<>();
        int cases = 0;
        try (DirectConnection kafka = connect(KAFKA);
                DirectConnection tested = connect(TESTED)) {
            for (Call call : Call.values()) {
                for (Mistake mistake : Mistake.values()) {
                    for (State state : State.values()) {
                        String expected = expected(kafka, call, mistake, state);
                        String actual = outcome(tested, call, mistake, state);
                        if (!actual.equals(expected)) {
                            differences.add(
                                    "%s %s %s: %s instead of %s".formatted(call, mistake, state, actual, expected));
                        }
                        cases++;
                    }
                }
            }
        }

        System.out.printf("TransactionDifferentialIT: %d cases, %d differences%n", cases, differences.size());
        assertThat(differences).isEmpty();
    }

    private static DirectConnection connect(BrokerFixture broker) throws Exception {
        try (Admin admin = broker.admin()) {
            admin.createTopics(List.of(new NewTopic(ADDED.topic(), 2, (short) 1)))
                    .all()
                    .get();
            // These create the topics of the two coordinators.
            admin.fenceProducers(List.of("first")).all().get();
            admin.listConsumerGroupOffsets(GROUP).all().get();
        }
        return new DirectConnection(Map.of("bootstrap.servers", broker.bootstrap()));
    }

    /** Kafka's outcome, except where Moldau differs on purpose. */
    private static String expected(DirectConnection kafka, Call call, Mistake mistake, State state) {
        if (call == Call.INIT && state == State.ONGOING && mistake.name().endsWith("EPOCH")) {
            // Kafka refuses such a producer, too, but first aborts the transaction of the rightful one.
            return "{PRODUCER_FENCED=1} Ongoing 2";
        }
        // Of two mistakes in one request, Kafka names the unknown partition, and Moldau the wrong transaction.
        boolean hasTwo = call == Call.COMMIT_UNKNOWN_OFFSET && (mistake != Mistake.NONE || state != State.ONGOING);
        return outcome(kafka, hasTwo ? Call.COMMIT_OFFSET : call, mistake, state);
    }

    /** The errors of the call, and the state and epoch of the transactional id after it. */
    private static String outcome(DirectConnection broker, Call call, Mistake mistake, State state) {
        Producer fresh = new Producer(UUID.randomUUID().toString(), -1, (short) -1);
        send(broker, fresh, Call.INIT);
        send(broker, fresh, Call.INIT);
        var third = ((InitProducerIdResponse) send(broker, fresh, Call.INIT)).data();
        Producer producer = new Producer(fresh.name(), third.producerId(), third.producerEpoch());
        List<Call> steps = switch (state) {
            case EMPTY -> List.of();
            case ONGOING -> List.of(Call.ADD, Call.ADD_OFFSETS);
            case COMMITTED -> List.of(Call.ADD, Call.COMMIT);
            case ABORTED -> List.of(Call.ADD, Call.ABORT);
        };
        steps.forEach(
                step -> assertThat(send(broker, producer, step).errorCounts()).containsOnlyKeys(Errors.NONE));
        settledState(broker, producer);
        return new TreeMap<>(send(broker, producer.with(mistake), call).errorCounts()) + " "
                + settledState(broker, producer);
    }

    private static String settledState(DirectConnection broker, Producer producer) {
        var state = await().until(
                        () -> ((DescribeTransactionsResponse) send(broker, producer, Call.DESCRIBE))
                                .data()
                                .transactionStates()
                                .get(0),
                        described -> !described.transactionState().startsWith("Prepare"));
        return state.transactionState() + " " + state.producerEpoch();
    }

    private static AbstractResponse send(DirectConnection broker, Producer producer, Call call) {
        return await().until(
                        () -> broker.send(producer.request(call)),
                        response -> Collections.disjoint(response.errorCounts().keySet(), TRANSIENT));
    }

    private static ConditionFactory await() {
        return Awaitility.await()
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(2))
                .atMost(Limits.HANG);
    }
}
