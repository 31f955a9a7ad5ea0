package io.moldau.broker.maintenance.scan;

import io.moldau.broker.log.Log;
import io.moldau.broker.log.RemoteRecords;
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
import io.moldau.protocol.runtime.Lifetime;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.wire.Uuid;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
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
    /** Below the timeout of a step's request. */
    private static final int BUCKET_WAIT_MS = 10_000;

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
                replica -> {
                    var unused = plan(replica, request)
                            .whenComplete(
                                    (plan, error) -> done.accept(error == null ? plan : planFailure(errorOf(error))));
                },
                error -> done.accept(planFailure(error)));
    }

    private static CompletableFuture<PlanScanResponse> plan(Partition replica, PlanScanRequest request) {
        Log log = replica.log();
        // A client that resumes names both ends. The steps then report what retention has deleted meanwhile.
        if (request.endOffset() >= 0) {
            return plan(log, request, Math.max(0, request.startOffset()), request.endOffset());
        }
        Reader reader = new Reader.Consumer("", request.allowFollower(), true);
        long end = replica.reads().findOffset(reader, LATEST_OFFSET, ANY_EPOCH).offset();
        long start = Math.max(request.startOffset(), log.logStartOffset());
        if (request.sinceMs() < 0) {
            return plan(log, request, start, end);
        }
        return replica.reads()
                .lookUpOffset(reader, request.sinceMs(), ANY_EPOCH)
                .thenCompose(
                        first -> plan(log, request, first.offset() < 0 ? end : Math.max(start, first.offset()), end));
    }

    private static CompletableFuture<PlanScanResponse> plan(Log log, PlanScanRequest request, long start, long end) {
        int maxRanges = Math.max(1, Math.min(request.maxRanges(), MAX_TASKS_PER_PARTITION));
        long border = log.tier().hasRemoteRecords() ? Math.min(end, log.localStartOffset()) : start;
        if (start >= border) {
            return CompletableFuture.completedFuture(
                    planOf(log, start < end ? log.split(start, end, TASK_BYTES, maxRanges) : List.of()));
        }
        int each = Math.max(1, maxRanges / 2);
        List<SegmentRange> local = border < end ? log.split(border, end, TASK_BYTES, each) : List.of();
        return log.tier().records().segments().thenApply(segments -> {
            List<SegmentRange> ranges = split(segments, start, border, each);
            ranges.addAll(local);
            if (ranges.size() > maxRanges) {
                long bytes =
                        ranges.stream().mapToLong(SegmentRange::sizeInBytes).sum();
                return planOf(log, List.of(new SegmentRange(start, end, bytes)));
            }
            return planOf(log, ranges);
        });
    }

    /** Divides offsets at the ends of the bucket's segments. */
    private static List<SegmentRange> split(List<RemoteRecords.Extent> all, long start, long end, int maxRanges) {
        List<RemoteRecords.Extent> segments = all.stream()
                .filter(segment -> segment.endOffset() > start && segment.baseOffset() < end)
                .toList();
        long total =
                segments.stream().mapToLong(RemoteRecords.Extent::sizeInBytes).sum();
        long minBytes = Math.max(TASK_BYTES, total / maxRanges + 1);
        List<SegmentRange> ranges = new ArrayList<>();
        long offset = start;
        long bytes = 0;
        for (RemoteRecords.Extent segment : segments) {
            bytes += segment.sizeInBytes();
            if (bytes >= minBytes && segment.endOffset() < end) {
                ranges.add(new SegmentRange(offset, segment.endOffset(), bytes));
                offset = segment.endOffset();
                bytes = 0;
            }
        }
        ranges.add(new SegmentRange(offset, end, bytes));
        return ranges;
    }

    private static PlanScanResponse planOf(Log log, List<SegmentRange> ranges) {
        return PlanScanResponse.builder()
                .compacted(log.config().compaction().enabled())
                .ranges(ranges.stream()
                        .map(range -> new PlannedRange(range.startOffset(), range.endOffset(), range.sizeInBytes()))
                        .toList())
                .build();
    }

    /** Scans the first megabytes of a range. The response says where the next step begins. */
    public void step(ScanStepRequest request, Consumer<ScanStepResponse> done) {
        step(request, clock.monotonicMs() + BUCKET_WAIT_MS, done);
    }

    private void step(ScanStepRequest request, long deadlineMs, Consumer<ScanStepResponse> done) {
        onReplica(
                new TopicPartition(request.topic(), request.partition()),
                request.topicId(),
                replica -> step(replica.log(), request, deadlineMs, done),
                error -> done.accept(stepFailure(error)));
    }

    private void step(Log log, ScanStepRequest request, long deadlineMs, Consumer<ScanStepResponse> done) {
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
        if (start < log.localStartOffset()) {
            stepInBucket(log, request, deadlineMs, done);
            return;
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
        scan(log, request, slice, aborted, done);
    }

    /** Begins again when the records have come. A download that outlasts the deadline goes on, for the next step. */
    private void stepInBucket(Log log, ScanStepRequest request, long deadlineMs, Consumer<ScanStepResponse> done) {
        RemoteRecords records = log.tier().records();
        Lifetime waiting = new Lifetime();
        Runnable again = waiting.bind(() -> {
            waiting.end();
            step(request, deadlineMs, done);
        });
        long leftMs = deadlineMs - clock.monotonicMs();
        if (leftMs <= 0) {
            throw new ApiException(
                    ErrorCode.REQUEST_TIMED_OUT,
                    Objects.requireNonNullElse(records.failure(), "the bucket has not sent the records in time"));
        }
        RemoteRecords.Found found =
                records.read(new RemoteRecords.Query(request.startOffset(), ScanStep.BYTES, true, true, false), again);
        if (found == null) {
            done.accept(ScanStepResponse.builder()
                    .nextOffset(Math.min(log.localStartOffset(), request.endOffset()))
                    .build());
        } else if (found.slice().isPending()) {
            partitions.shardOf(log.partition()).loop().schedule(leftMs, again);
        } else {
            scan(log, request, found.slice(), found.aborted(), done);
        }
    }

    private void scan(
            Log log,
            ScanStepRequest request,
            LogSlice slice,
            List<AbortedTransaction> aborted,
            Consumer<ScanStepResponse> done) {
        steps.incrementAndGet();
        jobThreads.run(
                () -> read(request, slice, aborted),
                partitions.shardOf(log.partition()).loop(),
                (response, error) -> {
                    steps.decrementAndGet();
                    slice.close();
                    if (error instanceof CorruptSegmentException && !slice.isRemote()) {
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

    private static ApiException errorOf(@Nullable Throwable error) {
        Throwable cause = error instanceof CompletionException ? error.getCause() : error;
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
