package io.moldau.broker.share;

import io.moldau.broker.log.segment.AbortedTransaction;
import io.moldau.broker.log.segment.BatchCursor;
import io.moldau.broker.log.segment.ColdRead;
import io.moldau.broker.log.segment.CorruptSegmentException;
import io.moldau.broker.log.segment.LogSlice;
import io.moldau.broker.partition.FetchWaiter;
import io.moldau.broker.partition.FetchWaiters;
import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.ReadRequest;
import io.moldau.broker.partition.ReadResult;
import io.moldau.broker.partition.Reader;
import io.moldau.config.ShareSettings;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.record.InvalidBatchException;
import io.moldau.protocol.record.RecordBatch;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * Reads the log for one share partition: walks the headers of the batches, and offers those with records to an {@link
 * Acquisition}. Waits neither for the disk nor for the bucket. Owned by the partition's loop.
 */
final class ShareReader {
    /** Bounds the walk, and what is loaded from the disk at once. */
    private static final int MAX_BYTES = 8 << 20;

    /** A response ends where so many bytes follow that the member does not get. */
    private static final int MAX_IDLE_BYTES = 64 << 10;

    /** How many slices without a record for members one fetch passes before it lets other tasks run. */
    private static final int MAX_READS = 4;

    /** The kernel presumably keeps loaded pages for this long. */
    private static final long WARM_MS = 5_000;

    private final Partition partition;
    private final SharePorts ports;
    private final Runnable onChange;
    private final FetchWaiter waiter = this::onLogChanged;

    /** Where {@link #waiter} waits. */
    private @Nullable FetchWaiters listening;

    /** A read from this offset finds nothing until the partition changes; or −1. */
    private long dryAt = -1;

    private boolean loading;

    /** A read from an offset between these two finds {@link #warmBytes} in the page cache. */
    private long warmFirst;

    private long warmLast;
    private long warmBytes;
    private long warmUntilMs;

    /** The end of the last batch from which a member got records; exclusive. */
    private long sentEnd;

    /** @param onChange runs when a read may have another result */
    ShareReader(Partition partition, SharePorts ports, Runnable onChange) {
        this.partition = partition;
        this.ports = ports;
        this.onChange = onChange;
    }

    /** The end of what members may get; exclusive. */
    long end(ShareSettings settings) {
        return settings.readCommitted() ? partition.log().lastStableOffset() : partition.highWatermark();
    }

    long sentEnd() {
        return sentEnd;
    }

    /** Whether a read from this offset has to wait for a change. */
    boolean isBlockedAt(long offset) {
        return loading || offset == dryAt;
    }

    /** Asks for the next change of the partition: of its records, or of its role. */
    void listen() {
        if (listening == null) {
            // Whatever wakes the readers of committed records wakes these as well.
            listening = partition.waiters(Reader.CONSUMER);
            listening.add(waiter);
        }
    }

    void close() {
        if (listening != null) {
            listening.remove(waiter);
            listening = null;
        }
    }

    private void onLogChanged() {
        listening = null;
        dryAt = -1;
        onChange.run();
    }

    boolean isLoading() {
        return loading;
    }

    /**
     * The bytes from an offset below the {@link #end} to that end, or to the end of its segment. The highest int if a wait
     * gains nothing: the records are old or many, or the read has something to report.
     */
    int bytesFrom(long offset, ShareSettings settings) {
        ReadResult result = partition
                .reads()
                .read(new ReadRequest(readerOf(settings), offset, -1, -1, -1, MAX_BYTES, true, false, -1));
        try (LogSlice slice = result.slice()) {
            return slice.isEmpty() || slice.isRemote() || slice.sizeInBytes() >= MAX_BYTES / 2
                    ? Integer.MAX_VALUE
                    : slice.sizeInBytes();
        }
    }

    private static Reader readerOf(ShareSettings settings) {
        return settings.readCommitted() ? Reader.COMMITTED_CONSUMER : Reader.CONSUMER;
    }

    /** Fills an acquisition. The result is {@link Acquired#NOTHING} or has a withheld slice if it stays empty. */
    Acquired read(Acquisition acquisition, AcquireLimits limits, ShareSettings settings) {
        Reader reader = readerOf(settings);
        long from = acquisition.next(0);
        for (int reads = 0; reads < MAX_READS && from >= 0 && from < end(settings) && !loading; reads++) {
            boolean warm = warmBytes > 0 && from >= warmFirst && from <= warmLast && ports.nowMs() < warmUntilMs;
            int maxBytes = (int) Math.max(0, Math.min(limits.maxBytes(), warm ? warmBytes : MAX_BYTES));
            ReadResult result = partition
                    .reads()
                    .read(new ReadRequest(reader, from, -1, -1, -1, maxBytes, limits.minOneBatch(), warm, -1));
            ColdRead cold = result.slice().coldRead();
            if (result.isUrgent()) {
                return Acquired.failed(result.isError() ? result.error() : ErrorCode.NOT_LEADER_OR_FOLLOWER);
            } else if (cold != null) {
                load(cold, from, settings.readCommitted());
                break;
            } else if (result.isWithheld()) {
                return new Acquired(ErrorCode.NONE, result.slice(), List.of(), 0, 0);
            } else if (!result.hasRecords()) {
                result.slice().close();
                dryAt = from;
                listen();
                break;
            }
            if (warm && result.slice().sizeInBytes() < maxBytes) {
                // Its file ends here, and the next one is not loaded.
                warmBytes = result.slice().sizeInBytes();
            }
            Acquired acquired = walk(result, from, end(settings), acquisition, warm);
            if (!acquired.isEmpty() || acquired.error() != ErrorCode.NONE) {
                return acquired;
            }
            from = acquisition.next(0);
        }
        return Acquired.NOTHING;
    }

    private void load(ColdRead cold, long from, boolean withAborted) {
        loading = true;
        ports.readThreads().run(() -> cold.load(MAX_BYTES, true, withAborted), ports.loop(), (bytes, refused) -> {
            loading = false;
            warmFirst = from;
            warmLast = from;
            // The read follows even if the loading has failed, and reports what is wrong.
            warmBytes = bytes == null ? 1 : Math.max(1, bytes);
            warmUntilMs = ports.nowMs() + WARM_MS;
            onChange.run();
        });
    }

    private Acquired walk(ReadResult result, long from, long end, Acquisition acquisition, boolean warm) {
        LogSlice slice = result.slice();
        BatchCursor cursor = ports.cursor();
        Aborts aborts = result.aborted().isEmpty() ? null : new Aborts(result.aborted());
        ErrorCode error = ErrorCode.NONE;
        long next = from;
        long wanted = from;
        long firstOffset = -1;
        long firstPosition = -1;
        long endPosition = -1;
        try {
            for (slice.start(cursor); wanted >= 0 && cursor.next(); wanted = acquisition.next(Math.max(next, wanted))) {
                RecordBatch batch = cursor.batch();
                long first = Math.max(next, batch.baseOffset());
                long last = batch.lastOffset();
                // No checksum covers a base offset, and the start offset must not follow a damaged one.
                boolean isDamaged = last >= end || last < next;
                if (isDamaged || (firstOffset >= 0 && cursor.position() - endPosition > MAX_IDLE_BYTES)) {
                    break;
                }
                boolean isAborted = aborts != null && !batch.isLegacy() && aborts.has(batch);
                if (isAborted || cursor.isEmptyBatch() || (!batch.isLegacy() && batch.isControl())) {
                    first = last + 1;
                }
                if (first > next) {
                    acquisition.skip(next, first - 1);
                }
                if (first <= last && wanted <= last && acquisition.offer(first, last)) {
                    if (firstOffset < 0) {
                        firstOffset = batch.baseOffset();
                        firstPosition = cursor.position();
                    }
                    endPosition = cursor.nextPosition();
                    sentEnd = Math.max(sentEnd, last + 1);
                }
                next = last + 1;
            }
            error = next == from ? ErrorCode.CORRUPT_MESSAGE : error;
            if (warm) {
                warmLast = Math.max(warmLast, next);
                warmBytes -= cursor.nextPosition() - slice.position();
                warmBytes = warmBytes >= cursor.sizeInBytes() ? warmBytes : 0;
            }
        } catch (CorruptSegmentException | InvalidBatchException e) {
            // The read that begins at the damage reports it.
            error = next == from ? ErrorCode.CORRUPT_MESSAGE : error;
        } catch (IOException e) {
            error = ErrorCode.KAFKA_STORAGE_ERROR;
        } finally {
            cursor.stop();
        }
        if (firstOffset >= 0) {
            return acquisition.result(slice.between(firstOffset, firstPosition, endPosition));
        }
        slice.end(error == ErrorCode.NONE);
        return error == ErrorCode.NONE ? Acquired.NOTHING : Acquired.failed(error);
    }

    /** Tells which batches of a walk belong to aborted transactions. */
    private static final class Aborts {
        private final PriorityQueue<AbortedTransaction> ahead =
                new PriorityQueue<>(Comparator.comparingLong(AbortedTransaction::firstOffset));

        /** By producer, the marker of the last aborted transaction that has begun. */
        private final Map<Long, Long> markers = new HashMap<>();

        Aborts(List<AbortedTransaction> aborted) {
            ahead.addAll(aborted);
        }

        boolean has(RecordBatch batch) {
            while (!ahead.isEmpty() && ahead.element().firstOffset() <= batch.lastOffset()) {
                AbortedTransaction begun = ahead.remove();
                markers.merge(begun.producerId(), begun.lastOffset(), Math::max);
            }
            return batch.isTransactional() && markers.getOrDefault(batch.producerId(), -1L) >= batch.baseOffset();
        }
    }
}
