package io.moldau.broker.coordinator.txn;

import io.moldau.broker.control.Peers;
import io.moldau.broker.partition.TransactionCheck;
import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.AddPartitionsToTxnRequest;
import io.moldau.protocol.message.AddPartitionsToTxnRequest.AddPartitionsToTxnTopic;
import io.moldau.protocol.message.AddPartitionsToTxnRequest.AddPartitionsToTxnTransaction;
import io.moldau.protocol.message.AddPartitionsToTxnResponse;
import io.moldau.protocol.message.AddPartitionsToTxnResponse.AddPartitionsToTxnPartitionResult;
import io.moldau.protocol.message.AddPartitionsToTxnResponse.AddPartitionsToTxnResult;
import io.moldau.protocol.message.AddPartitionsToTxnResponse.AddPartitionsToTxnTopicResult;
import io.moldau.protocol.metrics.Distribution;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.transport.client.Call;
import io.moldau.protocol.transport.client.RpcCallback;
import io.moldau.protocol.transport.client.RpcFailure;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Asks the coordinator of a transaction whether a partition is in it, or to add it (KIP-890). A batch that is delayed
 * on its way and arrives after the end of its transaction would otherwise begin a hanging transaction, and block {@code
 * read_committed} consumers permanently.
 */
public final class TransactionVerifier {

    /** Earlier versions are for producers alone. */
    private static final int LOWEST_VERSION = 4;

    /**
     * The backoff while the markers of the producer's last transaction are written, which takes about one round trip.
     */
    private static final int RETRY_MS = 5;

    /** After this time the broker stops retrying, and the producer retries. */
    private static final long MAX_RETRYING_NS = 1_000_000_000;

    private static final Logger LOG = LoggerFactory.getLogger(TransactionVerifier.class);

    private final Function<String, @Nullable BrokerRegistration> coordinators;
    private final Peers peers;
    private final BooleanSupplier enabled;
    private final BatchedRequests<Verification, AddPartitionsToTxnResponse> requests;
    private final Distribution times = new Distribution();
    private final LongAdder failures = new LongAdder();

    /**
     * @param coordinators finds the coordinator of a transactional id, if there is one; called on the controller loop
     * @param enabled whether to ask at all ({@code transaction.partition.verification.enable}); if not, producers are
     *     trusted. Any thread
     */
    public TransactionVerifier(
            Function<String, @Nullable BrokerRegistration> coordinators, Peers peers, BooleanSupplier enabled) {
        this.coordinators = coordinators;
        this.peers = peers;
        this.enabled = enabled;
        this.requests = new BatchedRequests<>(new AddPartitionsToTxnApi(), peers);
    }

    /**
     * A transaction as its producer knows it.
     *
     * @param addsPartitions whether partitions become part of it with the first batch, and its end raises the epoch;
     *     otherwise its producer adds them before
     */
    public record Transaction(String transactionalId, long producerId, short producerEpoch, boolean addsPartitions) {}

    private record Verification(
            Transaction transaction, TopicPartition partition, long startNs, Consumer<ErrorCode> callback) {}

    /** How long the coordinators took to answer, in microseconds. Any thread. */
    public Distribution times() {
        return times;
    }

    /** How many verifications failed. Any thread. */
    public long failures() {
        return failures.sum();
    }

    /**
     * A check that calls {@link #verify} for this transactional id and partition.
     *
     * @param knowsAbortable whether the producer knows TRANSACTION_ABORTABLE; an older one gets INVALID_TXN_STATE
     */
    public TransactionCheck check(
            String transactionalId, boolean addsPartitions, boolean knowsAbortable, TopicPartition partition) {
        return new TransactionCheck() {
            @Override
            public void verify(long producerId, short producerEpoch, Consumer<ErrorCode> callback) {
                TransactionVerifier.this.verify(
                        new Transaction(transactionalId, producerId, producerEpoch, addsPartitions),
                        partition,
                        error -> callback.accept(
                                error == ErrorCode.TRANSACTION_ABORTABLE && !knowsAbortable
                                        ? ErrorCode.INVALID_TXN_STATE
                                        : error));
            }

            @Override
            public boolean hasEpochPerTransaction() {
                return addsPartitions;
            }
        };
    }

    /**
     * Asks whether a partition is in a transaction, or adds it. Any thread.
     *
     * @param callback runs at once or on the controller loop, once: NONE if it is; INVALID_TXN_STATE,
     *     TRANSACTION_ABORTABLE or INVALID_PRODUCER_EPOCH if it is not; NOT_ENOUGH_REPLICAS, after which every producer
     *     tries again, if that cannot be known now
     */
    void verify(Transaction transaction, TopicPartition partition, Consumer<ErrorCode> callback) {
        if (!enabled.getAsBoolean() && !transaction.addsPartitions()) {
            callback.accept(ErrorCode.NONE);
            return;
        }
        peers.loop()
                .run(() -> send(new Verification(
                        transaction, partition, peers.dialer().clock().nanos(), callback)));
    }

    private void send(Verification verification) {
        BrokerRegistration coordinator =
                coordinators.apply(verification.transaction().transactionalId());
        if (coordinator == null || !requests.send(coordinator.id(), verification)) {
            verification.callback().accept(ErrorCode.NOT_ENOUGH_REPLICAS);
        }
    }

    /** Maps the coordinator's error to one that producers understand. */
    private static ErrorCode forProducer(ErrorCode error, boolean addsPartitions) {
        return switch (error) {
            case NONE, INVALID_PRODUCER_EPOCH, INVALID_PRODUCER_ID_MAPPING, INVALID_REQUEST, TRANSACTION_ABORTABLE ->
                error;
            case PRODUCER_FENCED -> ErrorCode.INVALID_PRODUCER_EPOCH;
            // The coordinator does not know of a new topic yet.
            case UNKNOWN_TOPIC_OR_PARTITION, OPERATION_NOT_ATTEMPTED -> ErrorCode.NOT_ENOUGH_REPLICAS;
            case CONCURRENT_TRANSACTIONS,
                    NETWORK_EXCEPTION,
                    COORDINATOR_LOAD_IN_PROGRESS,
                    COORDINATOR_NOT_AVAILABLE,
                    NOT_COORDINATOR -> ErrorCode.NOT_ENOUGH_REPLICAS;
            default -> addsPartitions ? ErrorCode.TRANSACTION_ABORTABLE : ErrorCode.INVALID_TXN_STATE;
        };
    }

    private final class AddPartitionsToTxnApi implements BatchedRequests.Api<Verification, AddPartitionsToTxnResponse> {

        @Override
        public Object key(Verification verification) {
            return verification.transaction().transactionalId();
        }

        @Override
        public Object content(Verification verification) {
            return verification.transaction();
        }

        @Override
        public Call<?> call(List<Verification> verifications, RpcCallback<AddPartitionsToTxnResponse> callback) {
            Map<Transaction, Map<String, List<Integer>>> transactions = new LinkedHashMap<>();
            for (Verification verification : verifications) {
                TopicPartition partition = verification.partition();
                List<Integer> partitions = transactions
                        .computeIfAbsent(verification.transaction(), transaction -> new LinkedHashMap<>())
                        .computeIfAbsent(partition.topic(), topic -> new ArrayList<>());
                if (!partitions.contains(partition.partition())) {
                    partitions.add(partition.partition());
                }
            }
            AddPartitionsToTxnRequest request = AddPartitionsToTxnRequest.builder()
                    .transactions(transactions.entrySet().stream()
                            .map(each -> entry(each.getKey(), each.getValue()))
                            .toList())
                    .build();
            return Call.of(request, AddPartitionsToTxnResponse.class, peers.timeoutMs(), callback)
                    .withVersions(LOWEST_VERSION, request.apiKey().highestVersion());
        }

        private static AddPartitionsToTxnTransaction entry(Transaction transaction, Map<String, List<Integer>> topics) {
            return AddPartitionsToTxnTransaction.builder()
                    .transactionalId(transaction.transactionalId())
                    .producerId(transaction.producerId())
                    .producerEpoch(transaction.producerEpoch())
                    .verifyOnly(!transaction.addsPartitions())
                    .topics(topics.entrySet().stream()
                            .map(topic -> new AddPartitionsToTxnTopic(topic.getKey(), topic.getValue()))
                            .toList())
                    .build();
        }

        @Override
        public void onResponse(List<Verification> verifications, AddPartitionsToTxnResponse response) {
            ErrorCode error = ErrorCode.of(response.errorCode());
            Map<String, Map<TopicPartition, ErrorCode>> errors = new HashMap<>();
            for (AddPartitionsToTxnResult result : response.resultsByTransaction()) {
                Map<TopicPartition, ErrorCode> ofPartitions = new HashMap<>();
                for (AddPartitionsToTxnTopicResult topic : result.topicResults()) {
                    for (AddPartitionsToTxnPartitionResult partition : topic.resultsByPartition()) {
                        ofPartitions.put(
                                new TopicPartition(topic.name(), partition.partitionIndex()),
                                ErrorCode.of(partition.partitionErrorCode()));
                    }
                }
                errors.put(result.transactionalId(), ofPartitions);
            }
            answer(
                    verifications,
                    verification -> error != ErrorCode.NONE
                            ? error
                            : errors.getOrDefault(verification.transaction().transactionalId(), Map.of())
                                    .getOrDefault(verification.partition(), ErrorCode.NETWORK_EXCEPTION));
        }

        @Override
        public void onFailure(List<Verification> verifications, RpcFailure failure) {
            LOG.atLevel(failure.retriable() ? Level.INFO : Level.DEBUG)
                    .log("{} transactional appends cannot be verified: {}", verifications.size(), failure);
            // A coordinator before Kafka 3.6 cannot verify. Like Kafka, this leader then trusts producers that add
            // their partitions themselves.
            answer(
                    verifications,
                    verification -> failure.retriable()
                            ? ErrorCode.NETWORK_EXCEPTION
                            : verification.transaction().addsPartitions()
                                    ? ErrorCode.TRANSACTION_ABORTABLE
                                    : ErrorCode.NONE);
        }

        private void answer(List<Verification> verifications, Function<Verification, ErrorCode> errorOf) {
            long nowNs = peers.dialer().clock().nanos();
            for (Verification verification : verifications) {
                ErrorCode answer = errorOf.apply(verification);
                boolean addsPartitions = verification.transaction().addsPartitions();
                if (answer == ErrorCode.CONCURRENT_TRANSACTIONS
                        && addsPartitions
                        && nowNs - verification.startNs() < MAX_RETRYING_NS) {
                    Loop.Timer unused = peers.loop().schedule(RETRY_MS, () -> send(verification));
                    continue;
                }
                ErrorCode error = forProducer(answer, addsPartitions);
                times.record((nowNs - verification.startNs()) / 1_000);
                failures.add(error == ErrorCode.NONE ? 0 : 1);
                verification.callback().accept(error);
            }
        }
    }
}
