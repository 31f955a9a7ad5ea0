package io.moldau.broker.api.records;

import io.moldau.broker.api.PermittingHandler;
import io.moldau.broker.coordinator.Coordinators;
import io.moldau.broker.metadata.FinalizedFeatures;
import io.moldau.broker.network.Request;
import io.moldau.broker.partition.PartitionShard;
import io.moldau.broker.partition.Partitions;
import io.moldau.broker.partition.TransactionMarker;
import io.moldau.broker.security.acl.Access;
import io.moldau.broker.security.acl.Permission;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.WriteTxnMarkersRequest;
import io.moldau.protocol.message.WriteTxnMarkersRequest.WritableTxnMarker;
import io.moldau.protocol.message.WriteTxnMarkersRequest.WritableTxnMarkerTopic;
import io.moldau.protocol.message.WriteTxnMarkersResponse;
import io.moldau.protocol.message.WriteTxnMarkersResponse.WritableTxnMarkerPartitionResult;
import io.moldau.protocol.message.WriteTxnMarkersResponse.WritableTxnMarkerResult;
import io.moldau.protocol.message.WriteTxnMarkersResponse.WritableTxnMarkerTopicResult;
import io.moldau.protocol.record.ControlRecord;
import io.moldau.protocol.runtime.Gather;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Answers WriteTxnMarkers: writes the markers that end transactions to the partitions that this broker leads, as the
 * transaction coordinator decided (KIP-98). Stateless. For a coordinator's log, that coordinator then applies or
 * discards what the transaction wrote.
 */
public final class WriteTxnMarkersHandler implements PermittingHandler<WriteTxnMarkersRequest, Boolean> {

    private final Partitions partitions;
    private final Coordinators<?> groups;
    private final int timeoutMs;

    /** @param timeoutMs how long replicas may take to get a marker; after that the transaction coordinator retries */
    public WriteTxnMarkersHandler(Partitions partitions, Coordinators<?> groups, int timeoutMs) {
        this.partitions = partitions;
        this.groups = groups;
        this.timeoutMs = timeoutMs;
    }

    /** Administrators abort hanging transactions this way (KIP-1037). */
    @Override
    public Boolean permit(Access access, Request request, WriteTxnMarkersRequest body) {
        return access.allowsQuietly(Permission.ALTER_CLUSTER) || access.allows(Permission.CLUSTER_ACTION);
    }

    @Override
    public void handle(Request request, WriteTxnMarkersRequest body, Boolean isAllowed) {
        if (!isAllowed) {
            throw new ApiException(ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
        }
        List<TopicPartition> ids = new ArrayList<>();
        List<TransactionMarker> ends = new ArrayList<>();
        for (WritableTxnMarker marker : body.markers()) {
            TransactionMarker end = end(marker);
            for (WritableTxnMarkerTopic topic : marker.topics()) {
                for (int partition : topic.partitionIndexes()) {
                    ids.add(new TopicPartition(topic.name(), partition));
                    ends.add(end);
                }
            }
        }
        Gather<ErrorCode> errors =
                new Gather<>(request.loop(), ids.size(), all -> request.respond(response(body, all.iterator())));
        partitions.forEach(
                ids,
                (shard, index) ->
                        write(shard, ids.get(index), ends.get(index), error -> errors.put(index, understood(error))));
    }

    private static TransactionMarker end(WritableTxnMarker marker) {
        ControlRecord.Type type = marker.transactionResult() ? ControlRecord.Type.COMMIT : ControlRecord.Type.ABORT;
        return new TransactionMarker(
                marker.producerId(),
                marker.producerEpoch(),
                marker.transactionVersion() >= FinalizedFeatures.EPOCH_PER_TRANSACTION,
                new ControlRecord(type, marker.coordinatorEpoch()));
    }

    private void write(PartitionShard shard, TopicPartition id, TransactionMarker end, Consumer<ErrorCode> written) {
        if (end.producerEpoch() < 0 && shard.find(id) != null) {
            written.accept(ErrorCode.INVALID_PRODUCER_EPOCH);
            return;
        }
        if (id.topic().equals(groups.topic())) {
            groups.endTransaction(shard.loop(), id, end, written);
            return;
        }
        try {
            shard.require(id).appends().endTransaction(end, timeoutMs, reply -> written.accept(reply.error()));
        } catch (ApiException e) {
            written.accept(e.error());
        }
    }

    /** Kafka's coordinators treat any other error as a bug and never retry. */
    private static ErrorCode understood(ErrorCode error) {
        return switch (error) {
            case NONE,
                    UNKNOWN_TOPIC_OR_PARTITION,
                    REQUEST_TIMED_OUT,
                    NOT_ENOUGH_REPLICAS,
                    NOT_ENOUGH_REPLICAS_AFTER_APPEND,
                    KAFKA_STORAGE_ERROR,
                    INVALID_PRODUCER_EPOCH,
                    TRANSACTION_COORDINATOR_FENCED -> error;
            default -> ErrorCode.NOT_LEADER_OR_FOLLOWER;
        };
    }

    private static WriteTxnMarkersResponse response(WriteTxnMarkersRequest body, Iterator<ErrorCode> errors) {
        List<WritableTxnMarkerResult> markers = new ArrayList<>(body.markers().size());
        for (WritableTxnMarker marker : body.markers()) {
            List<WritableTxnMarkerTopicResult> topics =
                    new ArrayList<>(marker.topics().size());
            for (WritableTxnMarkerTopic topic : marker.topics()) {
                List<WritableTxnMarkerPartitionResult> results = new ArrayList<>();
                for (int partition : topic.partitionIndexes()) {
                    results.add(new WritableTxnMarkerPartitionResult(
                            partition, errors.next().code()));
                }
                topics.add(new WritableTxnMarkerTopicResult(topic.name(), results));
            }
            markers.add(new WritableTxnMarkerResult(marker.producerId(), topics));
        }
        return WriteTxnMarkersResponse.builder().markers(markers).build();
    }

    @Override
    public ApiMessage failure(WriteTxnMarkersRequest message, ApiException error) {
        return response(message, Stream.generate(error::error).iterator());
    }
}
