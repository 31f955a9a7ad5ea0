package io.moldau.producer;

import io.moldau.config.ProducerConfig;
import io.moldau.producer.ProduceException.Reason;
import io.moldau.producer.ProducerBatch.WriteStatus;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.record.Codecs;
import io.moldau.protocol.record.Compression;
import io.moldau.protocol.record.RecordReader;
import io.moldau.protocol.runtime.Clock;
import java.util.List;
import java.util.function.IntToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides from a response, or its absence, what happens to a batch: it is delivered, retried, split or failed; on the
 * producer's loop.
 *
 * <p>A failed batch that had sequence numbers leaves a gap in its partition's numbers, so the numbering must start
 * again.
 */
final class BatchOutcomes {
    private static final Logger LOG = LoggerFactory.getLogger(BatchOutcomes.class);

    private final ProducerConfig config;
    private final Compression compression;
    private final Cluster cluster;
    private final ProducerIds ids;
    private final Codecs codecs;
    private final BatchBuffers buffers;
    private final ProducerMetrics metrics;
    private final RecordReader reader = new RecordReader(Integer.MAX_VALUE - 8);
    private final Clock clock;
    private final IntToLongFunction backoffMs;

    /**
     * @param codecs for batches that are split
     * @param backoffMs the delay before a retry, by the number of failures of a batch
     */
    BatchOutcomes(
            ProducerConfig config,
            Compression compression,
            Cluster cluster,
            ProducerIds ids,
            Codecs codecs,
            BatchBuffers buffers,
            ProducerMetrics metrics,
            Clock clock,
            IntToLongFunction backoffMs) {
        this.config = config;
        this.compression = compression;
        this.cluster = cluster;
        this.ids = ids;
        this.codecs = codecs;
        this.buffers = buffers;
        this.metrics = metrics;
        this.clock = clock;
        this.backoffMs = backoffMs;
    }

    void close() {
        reader.close();
    }

    /** The leader has responded. */
    void onResponse(PartitionQueue queue, ProducerBatch batch, Cluster.PartitionResponse response) {
        ErrorCode error = response.error();
        switch (error) {
            case NONE -> {
                completeBatch(queue, batch, response.baseOffset(), response.logAppendTimeMs());
                // The response proves that this request is written; that of an earlier attempt may still be queued.
                if (batch.attempts() == 1) {
                    buffers.recycle(batch.bytes(codecs).array());
                }
            }
            // The batch is in the log, but so far back that the leader no longer knows its offset.
            case DUPLICATE_SEQUENCE_NUMBER -> completeBatch(queue, batch, RecordMetadata.UNKNOWN_OFFSET, -1);
            case OUT_OF_ORDER_SEQUENCE_NUMBER, UNKNOWN_PRODUCER_ID -> onOutOfSequence(queue, batch, response);
            case INVALID_PRODUCER_EPOCH -> {
                ids.renew(queue.sequences().producerId());
                onOutOfSequence(queue, batch, response);
            }
            case MESSAGE_TOO_LARGE -> onTooLarge(queue, batch, response);
            default -> onError(queue, batch, response);
        }
    }

    /** There will be no response, because of acks=0. */
    void onSentWithoutAcks(PartitionQueue queue, ProducerBatch batch) {
        completeBatch(queue, batch, RecordMetadata.UNKNOWN_OFFSET, -1);
    }

    /** The connection closed before the response. */
    void onDisconnect(PartitionQueue queue, ProducerBatch batch, String why) {
        cluster.refresh(queue.partition().topic());
        ProduceException cause = new ProduceException(
                Reason.TIMED_OUT, batch + " got no answer: " + why, ErrorCode.NETWORK_EXCEPTION, null);
        retry(queue, batch, WriteStatus.UNCERTAIN, cause);
    }

    /** Fails a batch for which a retry would not help. */
    void failBatch(PartitionQueue queue, ProducerBatch batch, ProduceException cause) {
        queue.remove(batch);
        if (batch.hasSequence()) {
            queue.sequences().markGap();
        }
        if (!batch.isDone()) {
            LOG.debug("Giving up {}: {}", batch, cause.getMessage());
            metrics.recordError(batch);
            batch.fail(cause);
        }
    }

    private void completeBatch(PartitionQueue queue, ProducerBatch batch, long baseOffset, long logAppendTimeMs) {
        queue.remove(batch);
        queue.sequences().confirm();
        if (!batch.isDone()) {
            batch.succeed(baseOffset, logAppendTimeMs);
        }
    }

    /**
     * The leader expected another sequence number. While an earlier batch has no result yet that is normal: this batch
     * fits when it is retried in order. In both cases it is not in the log: a leader recognises a repetition of the
     * last batches it wrote. If all earlier batches have results, the leader has lost batches that it had acknowledged,
     * and a new producer epoch begins.
     */
    private void onOutOfSequence(PartitionQueue queue, ProducerBatch batch, Cluster.PartitionResponse response) {
        boolean hadGap = queue.sequences().hasGap();
        boolean isLost = !hadGap && !queue.hasUnansweredBefore(batch);
        // Only the coordinator gives a transactional producer a new epoch, after the transaction.
        if (!batch.hasSequence() || (isLost && config.transactionalId() != null)) {
            failBatch(queue, batch, refusal(batch, response));
            return;
        }
        if (isLost) {
            LOG.info("{}: leader answered {}; numbering anew", batch, response.error());
            queue.sequences().markGap();
        }
        retry(queue, batch, WriteStatus.NOT_WRITTEN, refusal(batch, response));
    }

    /**
     * The leader refuses the batch because of its size. An earlier attempt may be in the log: the limit can change in
     * between.
     */
    private void onTooLarge(PartitionQueue queue, ProducerBatch batch, Cluster.PartitionResponse response) {
        if (batch.hasSequence() && batch.statusBeforeAttempt() == WriteStatus.UNCERTAIN) {
            String what = batch + " is too large now, and an earlier attempt may have stored it";
            failBatch(queue, batch, new ProduceException(Reason.TIMED_OUT, what, response.error(), null));
            return;
        }
        if (batch.recordCount() == 1 || batch.isDone()) {
            failBatch(queue, batch, refusal(batch, response));
            return;
        }
        List<ProducerBatch> pieces = batch.split(codecs, reader, compression, config.batchBytes());
        LOG.debug("{} is too large for its leader: cut into {}", batch, pieces.size());
        metrics.recordSplit();
        queue.replace(batch, pieces);
    }

    private void onError(PartitionQueue queue, ProducerBatch batch, Cluster.PartitionResponse response) {
        if (!response.error().isRetriable()) {
            failBatch(queue, batch, refusal(batch, response));
            return;
        }
        cluster.refresh(queue.partition().topic());
        // A refusal says nothing about earlier attempts, which another leader may have written.
        WriteStatus writeStatus =
                isBeforeAppend(response.error()) ? batch.statusBeforeAttempt() : WriteStatus.UNCERTAIN;
        retry(queue, batch, writeStatus, refusal(batch, response));
    }

    private void retry(PartitionQueue queue, ProducerBatch batch, WriteStatus writeStatus, ProduceException cause) {
        if (batch.isDone() || batch.attempts() > config.retries()) {
            failBatch(queue, batch, cause);
            return;
        }
        LOG.debug("Repeating {}: {}", batch, cause.getMessage());
        metrics.recordRetry(batch);
        batch.prepareRetry(writeStatus, clock.monotonicMs() + backoffMs.applyAsLong(batch.attempts()));
        queue.putBack(batch);
    }

    /**
     * Whether leaders return this error only for batches that they have not appended. Most errors can also occur while
     * a batch waits for followers: a leader that steps down returns NOT_LEADER_OR_FOLLOWER for batches that its
     * successor may have.
     */
    private static boolean isBeforeAppend(ErrorCode error) {
        return error == ErrorCode.NOT_ENOUGH_REPLICAS || error == ErrorCode.CORRUPT_MESSAGE;
    }

    private static ProduceException refusal(ProducerBatch batch, Cluster.PartitionResponse response) {
        String detail = response.message() == null ? response.error().message() : response.message();
        return ProduceException.refused(response.error(), batch + ": " + response.error() + ": " + detail);
    }
}
