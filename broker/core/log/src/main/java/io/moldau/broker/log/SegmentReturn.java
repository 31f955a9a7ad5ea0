package io.moldau.broker.log;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.moldau.broker.log.checkpoint.TierFile;
import io.moldau.broker.log.directory.LogContext;
import io.moldau.broker.log.directory.LogDir;
import io.moldau.broker.log.disk.DiskFile;
import io.moldau.broker.log.segment.AbortedTransaction;
import io.moldau.broker.log.segment.BatchCursor;
import io.moldau.broker.log.segment.CorruptSegmentException;
import io.moldau.broker.log.segment.ImportedSegment;
import io.moldau.broker.log.segment.OffsetRange;
import io.moldau.config.TopicConfig;
import io.moldau.protocol.record.ControlRecord;
import io.moldau.protocol.record.RecordBatch;
import io.moldau.protocol.runtime.Background;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Puts one segment from the bucket before the first segment of a log. Owned by the partition's loop; used once.
 *
 * <p>The log's {@link TierFile} is lowered last. Until then a restart may delete the new segment, whole or not, as one that
 * the bucket has.
 */
public final class SegmentReturn {

    private static final Logger LOG = LoggerFactory.getLogger(SegmentReturn.class);
    private static final int READ_BYTES = 256 << 10;

    /**
     * What the bucket says about the segment.
     *
     * @param name for messages
     * @param crc32c of all its bytes
     * @param aborted may also have transactions whose markers are elsewhere
     * @param producers the producer snapshot at its base offset, or null
     */
    public record Source(
            String name,
            long baseOffset,
            int sizeInBytes,
            long crc32c,
            long lastAppendMs,
            List<AbortedTransaction> aborted,
            @Nullable ByteBuffer producers) {}

    /** The bytes that have arrived are damaged, or are not this log's. */
    public static final class MismatchException extends IOException {

        private static final long serialVersionUID = 1L;

        public MismatchException(String message) {
            super(message);
        }
    }

    private final Log log;
    private final LogContext context;
    private final LogState state;
    private final Source source;
    private final Background threads;
    private final LogDir dir;
    private final int truncations;
    private final long endOffset;
    private final TopicConfig.Segments limits;
    private final Predicate<RecordBatch> hasWrongEpoch;

    /**
     * Prepares the return of the segment that has the last record below the log's segments.
     *
     * @param threads read the whole segment, so they should not be those that flush the logs
     */
    public SegmentReturn(Log log, Source source, Background threads) {
        this.log = log;
        this.context = log.integrity().context();
        this.state = log.tier().state();
        this.source = source;
        this.threads = threads;
        this.dir = log.dir();
        this.truncations = state.durability().truncations();
        this.endOffset = state.localStart();
        this.limits = log.config().segments();
        this.hasWrongEpoch = log.epochs().contradiction(log.compaction().mayHaveGaps());
    }

    /** Whether a log lacks records, and can take a segment now. A move would copy all segments again after each. */
    public static boolean isPossible(Log log) {
        LogContext context = log.integrity().context();
        return log.tier().hasRemoteRecords()
                && log.tier().isSettled()
                && !context.isClosed()
                && !context.holdsTasks()
                && log.dir().isOnline()
                && log.future() == null
                && !log.isTruncating();
    }

    /**
     * Fetches, verifies and installs the segment.
     *
     * @param download fills a file with the segment's bytes, and completes on the loop
     * @param stillWanted asked before each stage
     * @return on the loop, whether the log has the segment durably; false if the log has changed meanwhile. Fails with
     *     a {@link MismatchException}, or with the error of the download or of the disk
     */
    @SuppressWarnings("FutureReturnValueIgnored") // the last stage waits for the future that the handler returns
    public CompletableFuture<Boolean> run(
            Function<DiskFile, CompletableFuture<Void>> download, BooleanSupplier stillWanted) {
        BooleanSupplier goesOn = () -> isCurrent() && stillWanted.getAsBoolean();
        if (!goesOn.getAsBoolean()) {
            return completedFuture(false);
        }
        return inBackground(() -> new ImportedSegment(
                        dir.disk(), context.directory(), source.baseOffset(), limits.maxIndexBytes()))
                .thenCompose(segment -> download.apply(segment.file())
                        .thenCompose(arrived -> goesOn.getAsBoolean()
                                ? inBackground(() -> complete(segment))
                                        .thenCompose(next ->
                                                goesOn.getAsBoolean() ? install(segment, next) : completedFuture(false))
                                : completedFuture(false))
                        .handle((installed, error) -> cleanUp(segment, Boolean.TRUE.equals(installed))
                                .thenCompose(clean -> error == null || !isCurrent()
                                        ? completedFuture(Boolean.TRUE.equals(installed))
                                        : CompletableFuture.<Boolean>failedFuture(error)))
                        .thenCompose(Function.identity()));
    }

    private boolean isCurrent() {
        return isPossible(log)
                && log.dir() == dir
                && state.durability().truncations() == truncations
                && state.segments().first().baseOffset() == endOffset;
    }

    /** Verifies and indexes the file; returns the offset after the last batch that is kept. Blocks. */
    private long complete(ImportedSegment segment) throws IOException {
        requireChecksum(segment.file());
        Map<Long, AbortedTransaction> aborted = new HashMap<>();
        source.aborted().forEach(transaction -> aborted.put(transaction.lastOffset(), transaction));
        var cursor = new BatchCursor(READ_BYTES);
        cursor.start(segment.file(), 0, source.sizeInBytes());
        long next = source.baseOffset();
        try {
            while (next < endOffset && cursor.next() && cursor.batch().baseOffset() < endOffset) {
                RecordBatch batch = cursor.batch().isControl() ? cursor.wholeBatch() : cursor.batch();
                requireFitting(batch, next);
                segment.keep(batch, limits.indexIntervalBytes());
                AbortedTransaction transaction = aborted.get(batch.baseOffset());
                if (transaction != null && aborts(batch, transaction)) {
                    segment.append(transaction);
                }
                next = batch.nextOffset();
            }
        } catch (CorruptSegmentException e) {
            throw mismatch("is damaged: " + e.reason());
        }
        // Only compaction, before the topic was tiered, leaves offsets without records.
        if (next < endOffset && cursor.hasRest() && cursor.batch().baseOffset() < endOffset) {
            throw mismatch("ends within a batch");
        }
        segment.finish(source.lastAppendMs(), source.producers());
        return next;
    }

    /** After a restore, a transaction that was open at the end of the bucket has its marker at another offset. */
    private static boolean aborts(RecordBatch batch, AbortedTransaction transaction) {
        ControlRecord marker = batch.isControl() ? ControlRecord.of(batch) : null;
        return marker != null
                && marker.type() == ControlRecord.Type.ABORT
                && batch.producerId() == transaction.producerId();
    }

    private void requireChecksum(DiskFile file) throws IOException {
        var crc = new CRC32C();
        ByteBuffer buffer = ByteBuffer.allocate(Math.min(READ_BYTES, source.sizeInBytes()));
        for (long position = 0; position < source.sizeInBytes(); position += buffer.capacity()) {
            file.read(buffer.clear(), position);
            crc.update(buffer.flip());
        }
        if (crc.getValue() != source.crc32c()) {
            throw mismatch("is damaged: its checksum differs from the manifest's");
        }
    }

    private void requireFitting(RecordBatch batch, long next) throws MismatchException {
        if (batch.baseOffset() < next || batch.nextOffset() > endOffset) {
            throw mismatch("has a batch at offset " + batch.baseOffset() + " that overlaps its neighbour");
        } else if (hasWrongEpoch.test(batch)) {
            throw mismatch("has offset " + batch.baseOffset() + " from another leader epoch than this log");
        }
    }

    private MismatchException mismatch(String problem) {
        return new MismatchException(source.name() + " " + problem);
    }

    private CompletableFuture<Boolean> install(ImportedSegment segment, long nextOffset) {
        try {
            state.segments().addFirst(segment.putInPlace(endOffset));
        } catch (IOException e) {
            throw dir.fail("adding a segment from the bucket to " + context.partition(), e);
        }
        if (source.producers() != null) {
            state.producers().adopt(source.baseOffset());
        }
        state.integrity().quarantine().acceptGap(new OffsetRange(nextOffset, endOffset));
        state.segmentsReplaced();
        return log.tier().settle();
    }

    /** The directory of a log that is closed, or has moved, is no longer the log's. */
    private CompletableFuture<Boolean> cleanUp(ImportedSegment segment, boolean installed) {
        if (installed) {
            return completedFuture(true);
        }
        if (!context.isClosed() && log.dir() == dir) {
            return inBackground(() -> discard(segment)).exceptionally(this::leave);
        }
        try {
            segment.abandon();
            return completedFuture(true);
        } catch (IOException e) {
            return completedFuture(leave(e));
        }
    }

    private boolean leave(Throwable error) {
        LOG.warn("The next start deletes the copy of {}: {}", source.name(), error.getMessage());
        return false;
    }

    private static boolean discard(ImportedSegment segment) throws IOException {
        segment.discard();
        return true;
    }

    private <T> CompletableFuture<T> inBackground(Callable<T> work) {
        var done = new CompletableFuture<T>();
        context.attempt(threads, work, (result, error) -> {
            if (error == null) {
                done.complete(result);
            } else {
                done.completeExceptionally(error);
            }
        });
        return done;
    }
}
