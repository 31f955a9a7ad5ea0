package io.moldau.broker.coordinator.txn;

import io.moldau.broker.control.Peers;
import io.moldau.broker.metadata.FinalizedFeatures;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.metadata.PartitionMetadata;
import io.moldau.broker.partition.TransactionMarker;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.WriteTxnMarkersRequest;
import io.moldau.protocol.message.WriteTxnMarkersRequest.WritableTxnMarker;
import io.moldau.protocol.message.WriteTxnMarkersRequest.WritableTxnMarkerTopic;
import io.moldau.protocol.message.WriteTxnMarkersResponse;
import io.moldau.protocol.message.WriteTxnMarkersResponse.WritableTxnMarkerPartitionResult;
import io.moldau.protocol.message.WriteTxnMarkersResponse.WritableTxnMarkerResult;
import io.moldau.protocol.message.WriteTxnMarkersResponse.WritableTxnMarkerTopicResult;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.transport.client.Call;
import io.moldau.protocol.transport.client.RpcCallback;
import io.moldau.protocol.transport.client.RpcFailure;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the markers of all coordinators of this broker to the leaders of the partitions (KIP-98): markers for the same
 * leader share a request. A marker that a leader rejects is sent again, to whichever broker leads by then. On the
 * controller loop.
 */
public final class TransactionMarkerSender implements TransactionMarkerChannel {

    private static final int RETRY_MS = 100;

    private static final Logger LOG = LoggerFactory.getLogger(TransactionMarkerSender.class);

    private final Supplier<MetadataImage> image;
    private final Peers peers;
    private final BatchedRequests<Write, WriteTxnMarkersResponse> requests;
    private List<Write> delayed = new ArrayList<>();

    /** The size of {@link #delayed}, for any thread. */
    private volatile int waiting;

    private Loop.@Nullable Timer retry;

    /** @param image the cluster as it is known now */
    public TransactionMarkerSender(Supplier<MetadataImage> image, Peers peers) {
        this.image = image;
        this.peers = peers;
        this.requests = new BatchedRequests<>(new Markers(), peers);
    }

    /** A transaction whose markers are not all written. Compared by identity. */
    private static final class PendingTransaction {

        private final TransactionMarker marker;
        private final Set<TopicPartition> missing;
        private final BooleanSupplier isObsolete;
        private final Runnable onComplete;

        PendingTransaction(
                TransactionMarker marker,
                Set<TopicPartition> partitions,
                BooleanSupplier isObsolete,
                Runnable onComplete) {
            this.marker = marker;
            this.missing = new HashSet<>(partitions);
            this.isObsolete = isObsolete;
            this.onComplete = onComplete;
        }
    }

    /** The marker of one partition. */
    private record Write(PendingTransaction transaction, TopicPartition partition) {}

    /** How many markers wait until their partition has a leader that takes them. Any thread. */
    public int waiting() {
        return waiting;
    }

    @Override
    public void send(
            TransactionMarker marker, Set<TopicPartition> partitions, BooleanSupplier isObsolete, Runnable onComplete) {
        if (partitions.isEmpty()) {
            onComplete.run();
            return;
        }
        peers.loop().run(() -> {
            PendingTransaction transaction = new PendingTransaction(marker, partitions, isObsolete, onComplete);
            partitions.forEach(partition -> send(new Write(transaction, partition)));
        });
    }

    private void send(Write write) {
        if (write.transaction().isObsolete.getAsBoolean()) {
            return;
        }
        MetadataImage now = image.get();
        PartitionMetadata known =
                now.partition(write.partition().topic(), write.partition().partition());
        if (known == null && now.isComplete()) {
            // Its topic was deleted.
            onWritten(write);
            return;
        }
        if (known == null || !requests.send(known.leader(), write)) {
            sendLater(write);
        }
    }

    private void sendLater(Write write) {
        delayed.add(write);
        waiting = delayed.size();
        if (retry == null) {
            retry = peers.loop().schedule(RETRY_MS, () -> {
                retry = null;
                List<Write> due = delayed;
                delayed = new ArrayList<>();
                waiting = 0;
                due.forEach(this::send);
            });
        }
    }

    private static void onWritten(Write write) {
        PendingTransaction transaction = write.transaction();
        if (transaction.missing.remove(write.partition()) && transaction.missing.isEmpty()) {
            transaction.onComplete.run();
        }
    }

    private final class Markers implements BatchedRequests.Api<Write, WriteTxnMarkersResponse> {

        @Override
        public Object key(Write write) {
            return write.transaction().marker.producerId();
        }

        @Override
        public Object content(Write write) {
            return write.transaction();
        }

        @Override
        public Call<?> call(List<Write> writes, RpcCallback<WriteTxnMarkersResponse> callback) {
            Map<PendingTransaction, Map<String, List<Integer>>> transactions = new LinkedHashMap<>();
            writes.forEach(write -> transactions
                    .computeIfAbsent(write.transaction(), transaction -> new LinkedHashMap<>())
                    .computeIfAbsent(write.partition().topic(), topic -> new ArrayList<>())
                    .add(write.partition().partition()));
            WriteTxnMarkersRequest request = new WriteTxnMarkersRequest(transactions.entrySet().stream()
                    .map(each -> entry(each.getKey().marker, each.getValue()))
                    .toList());
            return Call.of(request, WriteTxnMarkersResponse.class, peers.timeoutMs(), callback);
        }

        private static WritableTxnMarker entry(TransactionMarker marker, Map<String, List<Integer>> topics) {
            return WritableTxnMarker.builder()
                    .producerId(marker.producerId())
                    .producerEpoch(marker.producerEpoch())
                    .transactionResult(marker.isCommit())
                    .topics(topics.entrySet().stream()
                            .map(topic -> new WritableTxnMarkerTopic(topic.getKey(), topic.getValue()))
                            .toList())
                    .coordinatorEpoch(marker.marker().coordinatorEpoch())
                    .transactionVersion((byte) (marker.hasNextEpoch() ? FinalizedFeatures.EPOCH_PER_TRANSACTION : 0))
                    .build();
        }

        @Override
        public void onResponse(List<Write> writes, WriteTxnMarkersResponse response) {
            Map<Long, Map<TopicPartition, ErrorCode>> errors = new HashMap<>();
            for (WritableTxnMarkerResult marker : response.markers()) {
                Map<TopicPartition, ErrorCode> ofProducer =
                        errors.computeIfAbsent(marker.producerId(), producer -> new HashMap<>());
                for (WritableTxnMarkerTopicResult topic : marker.topics()) {
                    for (WritableTxnMarkerPartitionResult partition : topic.partitions()) {
                        ofProducer.put(
                                new TopicPartition(topic.name(), partition.partitionIndex()),
                                ErrorCode.of(partition.errorCode()));
                    }
                }
            }
            writes.forEach(write -> onAnswer(
                    write,
                    errors.getOrDefault(write.transaction().marker.producerId(), Map.of())
                            .getOrDefault(write.partition(), ErrorCode.UNKNOWN_SERVER_ERROR)));
        }

        private void onAnswer(Write write, ErrorCode error) {
            switch (error) {
                // The partition has a later epoch of the producer, so this transaction has ended there; or its record
                // format has no transactions.
                case NONE, INVALID_PRODUCER_EPOCH, UNSUPPORTED_FOR_MESSAGE_FORMAT -> onWritten(write);
                default -> {
                    LOG.debug(
                            "{}: the marker of producer {} is sent again: {}",
                            write.partition(),
                            write.transaction().marker.producerId(),
                            error);
                    sendLater(write);
                }
            }
        }

        @Override
        public void onFailure(List<Write> writes, RpcFailure failure) {
            LOG.info("{} transaction markers are sent again: {}", writes.size(), failure);
            writes.forEach(TransactionMarkerSender.this::sendLater);
        }
    }
}
