package io.moldau.broker.maintenance.scan;

import io.moldau.broker.log.Log;
import io.moldau.broker.log.TimestampedOffset;
import io.moldau.broker.log.clean.ReadBuffer;
import io.moldau.broker.log.clean.SegmentBatches;
import io.moldau.broker.log.segment.AbortedTransaction;
import io.moldau.broker.log.segment.CorruptSegmentException;
import io.moldau.broker.log.segment.LogSlice;
import io.moldau.broker.log.segment.SegmentRange;
import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.PartitionShard;
import io.moldau.broker.partition.Partitions;
import io.moldau.broker.partition.Reader;
import io.moldau.broker.partition.Role;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.PlanScanRequest;
import io.moldau.protocol.message.PlanScanResponse;
import io.moldau.protocol.message.PlanScanResponse.PlannedRange;
import io.moldau.protocol.message.ScanStepRequest;
import io.moldau.protocol.message.ScanStepResponse;
import io.moldau.protocol.record.BatchFilter;
import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.ContainedLoop;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.wire.Uuid;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Plans and runs the steps of scans on this broker's replicas. The partition's loop only finds the place in the log; a
 * job thread reads. Any thread may call; each callback runs once, on the partition's loop.
 */
public final class ReplicaScanner {
    private static final int TASK_BYTES = 64 << 20;
    private static final int MAX_TASKS_PER_PARTITION = 256;

    private static final int BUFFER_BYTES = 1 << 20;

    /** Each step that waits for a thread holds a file open. */
    private static final int MAX_STEPS = 64;

    /** One batch may decompress to the heap size divided by this number. */
    private static final int HEAP_PARTS = 32;

    private static final int MAX_BATCH_BYTES = 64 << 20;
    private static final long LATEST_OFFSET = -1;
    private static final int ANY_EPOCH = -1;

    private final Partitions partitions;
    private final Background jobThreads;
    private final Clock clock;
    private final int maxBatchBytes;
    private final AtomicInteger steps = new AtomicInteger();

    /** At most one for each job thread. */
    private final Queue<ReadBuffer> idleBuffers = new ConcurrentLinkedQueue<>();

    public ReplicaScanner(Partitions partitions, Background jobThreads, Clock clock, long heapBytes) {
        this.partitions = partitions;
        this.jobThreads = jobThreads;
        this.clock = clock;
        this.maxBatchBytes = (int) Math.min(MAX_BATCH_BYTES, heapBytes / HEAP_PARTS);
    }

    /** Divides the committed records of a partition into the ranges of tasks. */
    public void plan(PlanScanRequest request, Consumer<PlanScanResponse> done) {
        onReplica(
                new TopicPartition(request.topic(), request.partition()),
                request.topicId(),
                replica -> done.accept(plan(replica, request)),
                error -> done.accept(planFailure(error)));
    }

    private static PlanScanResponse plan(Partition replica, PlanScanRequest request) {
        Log log = replica.log();
        // A client that resumes names both ends. The steps then report what retention has deleted meanwhile.
        long start = Math.max(0, request.startOffset());
        long end = request.endOffset();
        if (end < 0) {
            Reader reader = new Reader.Consumer("", request.allowFollower(), true);
            end = replica.reads().findOffset(reader, LATEST_OFFSET, ANY_EPOCH).offset();
            start = Math.max(start, log.logStartOffset());
            if (request.sinceMs() >= 0) {
                TimestampedOffset first = log.offsetForTimestamp(request.sinceMs());
                start = first == null ? end : Math.max(start, first.offset());
            }
        }
        int maxRanges = Math.max(1, Math.min(request.maxRanges(), MAX_TASKS_PER_PARTITION));
        List<SegmentRange> ranges = start < end ? log.split(start, end, TASK_BYTES, maxRanges) : List.of();
        return PlanScanResponse.builder()
                .compacted(log.config().compaction().enabled())
                .ranges(ranges.stream()
                        .map(range -> new PlannedRange(range.startOffset(), range.endOffset(), range.sizeInBytes()))
                        .toList())
                .build();
    }

    /** Scans the first megabytes of a range. The response says where the next step begins. */
    public void step(ScanStepRequest request, Consumer<ScanStepResponse> done) {
        onReplica(
                new TopicPartition(request.topic(), request.partition()),
                request.topicId(),
                replica -> step(replica.log(), request, done),
                error -> done.accept(stepFailure(error)));
    }

    private void step(Log log, ScanStepRequest request, Consumer<ScanStepResponse> done) {
        long start = request.startOffset();
        long stable = log.lastStableOffset();
        if (start < log.logStartOffset() && request.skipDeleted()) {
            long next = Math.min(log.logStartOffset(), request.endOffset());
            done.accept(ScanStepResponse.builder()
                    .nextOffset(next)
                    .deletedOffsets(next - start)
                    .build());
            return;
        }
        if (start < log.logStartOffset() || stable < request.endOffset()) {
            throw new ApiException(
                    ErrorCode.OFFSET_NOT_AVAILABLE,
                    "the replica has committed records from offset " + log.logStartOffset() + " to " + stable
                            + " only");
        }
        if (steps.get() >= MAX_STEPS) {
            throw new ApiException(ErrorCode.THROTTLING_QUOTA_EXCEEDED, "the broker is busy with other scans");
        }
        // The slice stays readable if retention or compaction removes its segment.
        LogSlice slice = log.read(start, ScanStep.BYTES, stable, true);
        if (slice.isEmpty()) {
            done.accept(
                    ScanStepResponse.builder().nextOffset(request.endOffset()).build());
            return;
        }
        List<AbortedTransaction> aborted;
        try {
            aborted = log.abortedTransactions(start, slice);
        } catch (RuntimeException e) {
            slice.close();
            throw e;
        }
        steps.incrementAndGet();
        jobThreads.run(
                () -> read(request, slice, aborted),
                partitions.shardOf(log.partition()).loop(),
                (response, error) -> {
                    steps.decrementAndGet();
                    slice.close();
                    if (error instanceof CorruptSegmentException) {
                        log.integrity().suspectSegmentOf(slice);
                    }
                    done.accept(response != null ? response : stepFailure(errorOf(error)));
                });
    }

    /** Blocks. */
    private ScanStepResponse read(ScanStepRequest request, LogSlice slice, List<AbortedTransaction> aborted)
            throws IOException {
        long startNs = clock.nanos();
        ReadBuffer buffer =
                Objects.requireNonNullElseGet(idleBuffers.poll(), () -> new ReadBuffer(BUFFER_BYTES, maxBatchBytes));
        try (BatchFilter records = new BatchFilter(maxBatchBytes)) {
            ScanStep step = new ScanStep(request, aborted, records);
            new SegmentBatches("the segment with offset " + slice.baseOffset(), slice, buffer).readWholeBatches(step);
            return step.response(clock.nanos() - startNs);
        } finally {
            idleBuffers.add(buffer);
        }
    }

    /** Compiles a pattern on a job thread; {@code done} receives its error, or null, on {@code loop}. */
    void checkPattern(String pattern, short options, Loop loop, Consumer<@Nullable ApiException> done) {
        jobThreads.run(
                () -> new ScanPattern(pattern, options),
                loop,
                (valid, error) -> done.accept(error == null ? null : errorOf(error)));
    }

    private void onReplica(TopicPartition id, Uuid topicId, Consumer<Partition> work, Consumer<ApiException> failed) {
        PartitionShard shard = partitions.shardOf(id);
        Loop loop = new ContainedLoop(shard.loop(), cause -> {
            if (!(cause instanceof ApiException)) {
                shard.loop().onContained("a scan of " + id, cause);
            }
            failed.accept(errorOf(cause));
        });
        loop.execute(() -> {
            Partition replica = shard.require(id);
            Uuid stored = replica.log().topicId();
            if (replica.role() instanceof Role.Unassigned) {
                throw new ApiException(ErrorCode.NOT_LEADER_OR_FOLLOWER);
            }
            if (stored != null && !topicId.equals(Uuid.ZERO) && !stored.equals(topicId)) {
                throw new ApiException(ErrorCode.INCONSISTENT_TOPIC_ID);
            }
            work.accept(replica);
        });
    }

    private static ApiException errorOf(@Nullable Throwable cause) {
        if (cause instanceof ApiException known) {
            return known;
        }
        if (cause instanceof CorruptSegmentException) {
            return new ApiException(ErrorCode.CORRUPT_MESSAGE, String.valueOf(cause.getMessage()));
        }
        return new ApiException(
                cause instanceof IOException ? ErrorCode.KAFKA_STORAGE_ERROR : ErrorCode.UNKNOWN_SERVER_ERROR,
                String.valueOf(cause));
    }

    /** The response to a PlanScan request that has failed. */
    public static PlanScanResponse planFailure(ApiException error) {
        return PlanScanResponse.builder()
                .errorCode(error.error().code())
                .errorMessage(error.getMessage())
                .build();
    }

    /** The response to a ScanStep request that has failed. */
    public static ScanStepResponse stepFailure(ApiException error) {
        return ScanStepResponse.builder()
                .errorCode(error.error().code())
                .errorMessage(error.getMessage())
                .build();
    }
}
