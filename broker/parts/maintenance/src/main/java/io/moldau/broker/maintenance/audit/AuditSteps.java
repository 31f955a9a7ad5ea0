package io.moldau.broker.maintenance.audit;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.moldau.broker.log.LeaderEpochs;
import io.moldau.broker.log.Log;
import io.moldau.broker.log.LogIntegrity.Sealed;
import io.moldau.broker.log.Quarantine;
import io.moldau.broker.log.clean.CleanerThrottle;
import io.moldau.broker.log.directory.LogContext;
import io.moldau.broker.log.disk.DiskFullException;
import io.moldau.broker.log.segment.CorruptSegmentException;
import io.moldau.broker.log.segment.OffsetRange;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ReadReplicaRequest;
import io.moldau.protocol.message.ReadReplicaResponse;
import io.moldau.protocol.record.MemoryRecords;
import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.wire.Uuid;
import io.netty.buffer.ByteBufUtil;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The steps of work on some segments of one replica: reads and writes in the background, requests to other replicas,
 * and pauses for the throttle. Every future completes on the partition's loop. It fails with {@link Outdated} if one of
 * the segments has changed meanwhile, and with an {@link ApiException} if the audit cannot continue.
 *
 * @param isCancelled whether the result of the audit is no longer wanted
 */
record AuditSteps(
        Log log,
        List<Sealed> segments,
        ReplicaPeers peers,
        Background threads,
        CleanerThrottle throttle,
        BooleanSupplier isCancelled) {
    /** What was read of a segment says nothing about it any more. */
    static final class Outdated extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Outdated() {
            super("the segment changes all the time", null, false, false);
        }
    }

    /** The exception that a stage of a future threw. */
    static Throwable causeOf(Throwable error) {
        return error instanceof CompletionException && error.getCause() != null ? error.getCause() : error;
    }

    /** Runs a step for one item after the other. */
    static <T> CompletableFuture<Void> forEach(List<T> items, Function<T, CompletableFuture<Void>> step) {
        CompletableFuture<Void> all = completedFuture(null);
        for (T item : items) {
            all = all.thenCompose(before -> step.apply(item));
        }
        return all;
    }

    /** The same steps, for work on other segments. */
    AuditSteps on(List<Sealed> others) {
        return new AuditSteps(log, others, peers, threads, throttle, isCancelled);
    }

    /** The same steps, at another rate. */
    AuditSteps limitedBy(CleanerThrottle other) {
        return new AuditSteps(log, segments, peers, threads, other, isCancelled);
    }

    LogContext context() {
        return log.integrity().context();
    }

    Quarantine quarantine() {
        return log.integrity().quarantine();
    }

    /** The brokers of the other replicas. */
    List<Integer> others() {
        List<Integer> others = peers.of(log.partition());
        if (others == null) {
            throw new ApiException(ErrorCode.REPLICA_NOT_AVAILABLE, "the broker does not know the other replicas yet");
        }
        return others;
    }

    void requireCurrent() {
        context().requireWritable();
        if (isCancelled.getAsBoolean()) {
            throw new ApiException(ErrorCode.OPERATION_NOT_ATTEMPTED, "the audit was cancelled");
        }
        if (!segments.stream().allMatch(log.integrity()::isCurrent)) {
            throw new Outdated();
        }
    }

    /** Runs work that may block. */
    <T> CompletableFuture<T> inBackground(Callable<T> work) {
        requireCurrent();
        var done = new CompletableFuture<Supplier<T>>();
        context()
                .attempt(
                        threads,
                        work,
                        (result, error) -> done.complete(() -> {
                            requireCurrent();
                            if (error != null) {
                                throw translate(error);
                            }
                            return Objects.requireNonNull(result);
                        }));
        return done.thenApply(Supplier::get);
    }

    private RuntimeException translate(Throwable error) {
        if (context().isLostFile(error)) {
            return new Outdated();
        } else if (error instanceof DiskFullException
                || error instanceof RejectedExecutionException
                || error instanceof CorruptSegmentException) {
            return new ApiException(ErrorCode.KAFKA_STORAGE_ERROR, String.valueOf(error.getMessage()));
        } else if (error instanceof IOException e) {
            return log.dir().fail("auditing " + log.partition(), e);
        }
        return new CompletionException(error);
    }

    /** Completes when the throttle allows for bytes that were read. */
    CompletableFuture<Void> pause(long bytes) {
        var over = new CompletableFuture<Void>();
        context().loop().schedule(throttle.pauseMs(bytes, context().clock().nanos()), () -> over.complete(null));
        return over.thenRun(this::requireCurrent);
    }

    /** The first chunk of a range in another replica, or a {@link ReadFailure}. */
    CompletableFuture<VerifiedChunk> read(int broker, OffsetRange range, boolean withRecords) {
        // A follower that copies a compacted log learns only approximately where its epochs begin.
        boolean trustsIsr = log.compaction().mayHaveGaps() && peers.isInSyncWith(broker, log.partition());
        var request = new ReadReplicaRequest(
                log.partition().topic(),
                Objects.requireNonNullElse(log.topicId(), Uuid.ZERO),
                log.partition().partition(),
                range.start(),
                range.end(),
                trustsIsr ? LeaderEpochs.NO_EPOCH : log.epochs().epochFor(range.end() - 1),
                withRecords);
        return peers.send(broker, request).thenCompose(response -> {
            if (endsBeforeDamage(response)) {
                OffsetRange present = range.below(response.logEndOffset());
                if (present.isEmpty()) {
                    throw new ReadFailure(ErrorCode.CORRUPT_MESSAGE, "its log ends at offset " + present.end());
                } else if (withRecords && !present.equals(range)) {
                    return read(broker, present, true);
                }
            }
            VerifiedChunk chunk = chunkOf(response, range);
            return pause(chunk.sizeInBytes()).thenApply(over -> chunk);
        });
    }

    /** A follower cannot pass the damage of its leader, so a repair must not wait until it has. */
    private boolean endsBeforeDamage(ReadReplicaResponse response) {
        OffsetRange damage = quarantine().toAudit();
        return response.errorCode() == ErrorCode.OFFSET_NOT_AVAILABLE.code()
                && damage != null
                && response.logEndOffset() < damage.end();
    }

    private static VerifiedChunk chunkOf(ReadReplicaResponse response, OffsetRange range) {
        ErrorCode error = ErrorCode.of(response.errorCode());
        if (response.nextOffset() <= range.start()) {
            throw new ReadFailure(ErrorCode.UNKNOWN_SERVER_ERROR, "its response does not advance");
        }
        if (error != ErrorCode.NONE) {
            throw new ReadFailure(
                    error, Objects.requireNonNullElse(response.errorMessage(), error.message()), response.nextOffset());
        }
        byte[] batches = response.records() instanceof MemoryRecords records
                ? ByteBufUtil.getBytes(records.buffer())
                : new byte[0];
        return new VerifiedChunk(
                ByteBuffer.wrap(batches),
                response.sizeInBytes(),
                response.nextOffset(),
                response.checksum(),
                response.compacted());
    }
}
