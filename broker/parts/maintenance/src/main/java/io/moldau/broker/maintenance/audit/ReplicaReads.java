package io.moldau.broker.maintenance.audit;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.moldau.broker.log.LeaderEpochs;
import io.moldau.broker.log.Log;
import io.moldau.broker.log.LogIntegrity;
import io.moldau.broker.log.segment.LogSlice;
import io.moldau.broker.log.segment.OffsetRange;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ReadReplicaRequest;
import io.moldau.protocol.message.ReadReplicaResponse;
import io.moldau.protocol.record.MemoryRecords;
import io.moldau.protocol.record.RecordBatch;
import io.moldau.protocol.runtime.Background;
import io.netty.buffer.Unpooled;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Reads chunks of a replica, leader or follower, for the audits of other replicas. On the partition's loop; stateless.
 */
public final class ReplicaReads {
    private ReplicaReads() {}

    /** Answers a request for a chunk of this log. Damage on the way requests an audit here. */
    public static CompletableFuture<ReadReplicaResponse> answer(
            Log log, Background threads, ReadReplicaRequest request) {
        return completedFuture(request)
                .thenCompose(checked -> {
                    requireSameHistory(log, request);
                    return read(log, threads, new OffsetRange(request.startOffset(), request.endOffset()));
                })
                .thenApply(chunk -> ReadReplicaResponse.builder()
                        .nextOffset(chunk.nextOffset())
                        .sizeInBytes(chunk.sizeInBytes())
                        .checksum(chunk.checksum())
                        .compacted(chunk.compacted())
                        .records(
                                request.withRecords()
                                        ? new MemoryRecords(Unpooled.wrappedBuffer(chunk.batches()))
                                        : null)
                        .build())
                .exceptionally(error -> {
                    ReadFailure failure = ReadFailure.of(error);
                    return ReadReplicaResponse.builder()
                            .errorCode(failure.error().code())
                            .errorMessage(failure.reason())
                            .logEndOffset(log.endOffset())
                            .nextOffset(failure.nextOffset())
                            .build();
                });
    }

    /**
     * Two logs that have the same leader epoch at an offset have the same records up to it (Raft's log matching
     * property, KIP-101). So neither roles nor their changes matter.
     */
    private static void requireSameHistory(Log log, ReadReplicaRequest request) {
        if (!request.topicId().equals(log.topicId())) {
            throw new ReadFailure(ErrorCode.INCONSISTENT_TOPIC_ID, "its log belongs to another topic of that name");
        }
        if (request.startOffset() < log.localStartOffset()) {
            throw new ReadFailure(
                    ErrorCode.OFFSET_OUT_OF_RANGE,
                    "its log starts at offset " + log.localStartOffset(),
                    log.localStartOffset());
        }
        boolean hasEpoch = request.lastEpoch() != LeaderEpochs.NO_EPOCH;
        if (request.endOffset() > (hasEpoch ? log.endOffset() : log.highWatermark())) {
            throw new ReadFailure(ErrorCode.OFFSET_NOT_AVAILABLE, "it has not replicated these offsets yet");
        }
        if (hasEpoch && log.epochs().epochFor(request.endOffset() - 1) != request.lastEpoch()) {
            throw new ReadFailure(ErrorCode.UNKNOWN_LEADER_EPOCH, "it has these offsets from another leader epoch");
        }
    }

    /** The first chunk of a range, or a {@link ReadFailure}. */
    static CompletableFuture<VerifiedChunk> read(Log log, Background threads, OffsetRange range) {
        OffsetRange damaged = log.integrity().quarantine().firstDamaged(range.start(), range.start() + 1);
        if (damaged != null) {
            return CompletableFuture.failedFuture(
                    new ReadFailure(ErrorCode.CORRUPT_MESSAGE, "its " + damaged + " are damaged", damaged.end()));
        }
        try {
            LogSlice slice = log.read(range.start(), VerifiedChunk.MAX_BYTES, range.end(), true);
            return slice.isEmpty()
                    ? completedFuture(VerifiedChunk.empty(range.end()))
                    : verify(log, threads, slice, range);
        } catch (ApiException e) {
            return CompletableFuture.failedFuture(
                    new ReadFailure(ErrorCode.KAFKA_STORAGE_ERROR, String.valueOf(e.getMessage())));
        }
    }

    private static CompletableFuture<VerifiedChunk> verify(
            Log log, Background threads, LogSlice slice, OffsetRange range) {
        LogIntegrity integrity = log.integrity();
        int truncations = integrity.truncations();
        Predicate<RecordBatch> hasWrongEpoch =
                log.epochs().contradiction(log.compaction().mayHaveGaps());
        var verified = new CompletableFuture<VerifiedChunk>();
        integrity.context().attempt(threads, () -> VerifiedChunk.read(slice, range, hasWrongEpoch), (chunk, error) -> {
            slice.close();
            if (truncations != integrity.truncations()) {
                verified.completeExceptionally(
                        new ReadFailure(ErrorCode.OFFSET_NOT_AVAILABLE, "it was truncated meanwhile"));
            } else if (error != null) {
                integrity.quarantine().suspect(OffsetRange.of(Math.max(range.start(), slice.baseOffset())));
                verified.completeExceptionally(
                        new ReadFailure(ErrorCode.KAFKA_STORAGE_ERROR, String.valueOf(error.getMessage())));
            } else {
                verified.complete(chunk);
            }
        });
        return verified;
    }
}
