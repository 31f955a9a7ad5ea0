package io.moldau.producer;

import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.record.BatchSplitter;
import io.moldau.protocol.record.Codecs;
import io.moldau.protocol.record.Compression;
import io.moldau.protocol.record.RecordBatch;
import io.moldau.protocol.record.RecordBatchBuilder;
import io.moldau.protocol.record.RecordReader;
import io.moldau.protocol.record.Sequences;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Records of one partition that are sent together, with their callbacks; on the producer's loop. The batch is filled
 * first, then it is encoded, once; between attempts only the producer id, epoch and sequence in its header may change.
 */
final class ProducerBatch {

    /** Whether earlier attempts may have written the batch. */
    enum WriteStatus {
        /** The batch is not in the log: it was never sent, or was refused. It may get new sequence numbers. */
        NOT_WRITTEN,
        /** The batch may be in the log: only a retry with the same sequence numbers can avoid a duplicate. */
        UNCERTAIN
    }

    private final TopicPartition partition;
    private final long firstRecord;
    private final long createdAtMs;
    private final List<Delivery> deliveries;
    private final RecordBatchBuilder builder;
    private final MemoryBudget budget;
    private final boolean transactional;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private @Nullable ByteBuffer bytes;
    private boolean closed;
    private WriteStatus writeStatus = WriteStatus.NOT_WRITTEN;
    private WriteStatus statusBeforeAttempt = WriteStatus.NOT_WRITTEN;
    private int sequence = RecordBatch.NO_SEQUENCE;
    private int attempts;
    private long sendNumber;
    private long retryAtMs;
    private boolean done;

    /**
     * @param firstRecord the number of earlier records in the partition, by which batches are sorted
     * @param createdAtMs when its first record was sent, on the monotonic clock
     * @param transactional whether the batch is part of a transaction
     */
    ProducerBatch(
            TopicPartition partition,
            long firstRecord,
            long createdAtMs,
            RecordBatchBuilder builder,
            MemoryBudget budget,
            boolean transactional) {
        this(partition, firstRecord, createdAtMs, builder, budget, transactional, new ArrayList<>());
    }

    private ProducerBatch(
            TopicPartition partition,
            long firstRecord,
            long createdAtMs,
            RecordBatchBuilder builder,
            MemoryBudget budget,
            boolean transactional,
            List<Delivery> deliveries) {
        this.partition = partition;
        this.firstRecord = firstRecord;
        this.createdAtMs = createdAtMs;
        this.builder = builder;
        this.budget = budget;
        this.transactional = transactional;
        this.deliveries = deliveries;
    }

    boolean tryAppend(PendingRecord record) {
        if (closed
                || !builder.tryAppend(
                        record.delivery().timestampMs(), record.keyBuffer(), record.valueBuffer(), record.headers())) {
            closed = true;
            return false;
        }
        deliveries.add(record.delivery());
        return true;
    }

    TopicPartition partition() {
        return partition;
    }

    long firstRecord() {
        return firstRecord;
    }

    long createdAtMs() {
        return createdAtMs;
    }

    int recordCount() {
        return deliveries.size();
    }

    /** Completes when all records have their results, even if the batch is split. */
    CompletableFuture<Void> ended() {
        return ended;
    }

    /** Whether the batch accepts no more records. */
    boolean isClosed() {
        return closed || builder.isFull();
    }

    void close() {
        closed = true;
    }

    int uncompressedBytes() {
        return builder.uncompressedBytes();
    }

    /** The encoded batch; the first call compresses it. */
    ByteBuffer bytes(Codecs codecs) {
        return bytes != null ? bytes : encode(codecs, RecordBatch.NO_PRODUCER_ID, RecordBatch.NO_PRODUCER_EPOCH);
    }

    /** The size of {@link #bytes}. Encodes only to compress: a batch without its sequence needs a second checksum. */
    int sizeInBytes(Codecs codecs) {
        return builder.compresses() ? bytes(codecs).remaining() : builder.uncompressedBytes();
    }

    private ByteBuffer encode(Codecs codecs, long producerId, short epoch) {
        closed = true;
        ByteBuffer encoded = builder.build(codecs, producerId, epoch, sequence);
        if (transactional) {
            new RecordBatch().wrap(encoded, 0).setTransactional(false);
        }
        bytes = encoded;
        return encoded;
    }

    boolean hasSequence() {
        return sequence != RecordBatch.NO_SEQUENCE;
    }

    /** Sets the sequence numbers. The batch must not be in flight. */
    void assignSequence(Codecs codecs, long producerId, short epoch, int baseSequence) {
        sequence = baseSequence;
        if (bytes == null) {
            encode(codecs, producerId, epoch);
        } else {
            new RecordBatch().wrap(bytes, 0).setProducerState(producerId, epoch, baseSequence);
        }
    }

    /** Removes the sequence numbers; the next attempt sets new ones. */
    void clearSequence() {
        sequence = RecordBatch.NO_SEQUENCE;
    }

    WriteStatus writeStatus() {
        return writeStatus;
    }

    long sendNumber() {
        return sendNumber;
    }

    int attempts() {
        return attempts;
    }

    /** @param number how many batches of its partition were sent before */
    void markSent(long number) {
        attempts++;
        sendNumber = number;
        statusBeforeAttempt = writeStatus;
        writeStatus = WriteStatus.UNCERTAIN;
    }

    /** The write status before the last attempt: it still holds if that attempt wrote nothing. */
    WriteStatus statusBeforeAttempt() {
        return statusBeforeAttempt;
    }

    /** Records a failed attempt before a retry. */
    void prepareRetry(WriteStatus status, long retryAtMs) {
        this.writeStatus = status;
        this.retryAtMs = retryAtMs;
    }

    /** The earliest time of the next attempt. */
    long retryAtMs() {
        return retryAtMs;
    }

    /** Whether the records have their results. */
    boolean isDone() {
        return done;
    }

    /** @param logAppendTimeMs -1 if the records keep their timestamps */
    void succeed(long baseOffset, long logAppendTimeMs) {
        end();
        long offset = baseOffset;
        for (Delivery delivery : deliveries) {
            long timestampMs = logAppendTimeMs < 0 ? delivery.timestampMs() : logAppendTimeMs;
            delivery.succeed(new RecordMetadata(partition, offset, timestampMs));
            offset += baseOffset < 0 ? 0 : 1;
        }
        ended.complete(null);
    }

    void fail(ProduceException cause) {
        end();
        for (Delivery delivery : deliveries) {
            delivery.fail(cause);
        }
        ended.complete(null);
    }

    /** Returns the memory of all records at once; one by one that would cost more than everything else here. */
    private void end() {
        done = true;
        int units = 0;
        for (Delivery delivery : deliveries) {
            units += delivery.reservedUnits();
        }
        budget.release(units);
    }

    /**
     * Splits the batch into smaller ones, which together keep its sequence numbers, if it has any.
     *
     * @param limitBytes the uncompressed limit of a piece
     */
    List<ProducerBatch> split(Codecs codecs, RecordReader reader, Compression compression, int limitBytes) {
        RecordBatch whole = new RecordBatch().wrap(bytes(codecs), 0);
        List<ProducerBatch> pieces = new ArrayList<>();
        int taken = 0;
        for (RecordBatchBuilder part : BatchSplitter.split(whole, reader, compression, limitBytes)) {
            List<Delivery> waiting = new ArrayList<>(deliveries.subList(taken, taken + part.recordCount()));
            ProducerBatch piece = new ProducerBatch(
                    partition, firstRecord + taken, createdAtMs, part, budget, transactional, waiting);
            piece.closed = true;
            if (hasSequence()) {
                piece.assignSequence(
                        codecs, whole.producerId(), whole.producerEpoch(), Sequences.plus(sequence, taken));
            }
            pieces.add(piece);
            taken += part.recordCount();
        }
        done = true;
        CompletableFuture<Void> unused = CompletableFuture.allOf(
                        pieces.stream().map(ProducerBatch::ended).toArray(CompletableFuture[]::new))
                .thenRun(() -> ended.complete(null));
        return pieces;
    }

    @Override
    public String toString() {
        return partition + " records " + firstRecord + "-" + (firstRecord + deliveries.size() - 1);
    }
}
