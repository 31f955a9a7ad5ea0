package io.moldau.broker.partition;

import io.moldau.config.RecordFormats;
import io.moldau.config.TopicConfig;
import io.moldau.protocol.metrics.Counters;
import io.moldau.protocol.record.BatchDefect;
import io.moldau.protocol.record.BatchRules;
import io.moldau.protocol.record.BatchValidator;
import io.moldau.protocol.record.Codecs;
import io.moldau.protocol.record.Compression;
import io.moldau.protocol.record.CompressionType;
import io.moldau.protocol.record.InvalidBatchException;
import io.moldau.protocol.record.LegacyMessage;
import io.moldau.protocol.record.MessageSets;
import io.moldau.protocol.record.RecordBatch;
import io.moldau.protocol.record.TimestampType;
import java.nio.ByteBuffer;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Validates a producer's batch before it is appended: its checksum, its header, and its records, if they are not
 * compressed or if compaction needs their keys. Then compresses it again if the topic has a codec of its own ({@code
 * compression.type}). A message set of format 0 or 1 becomes a batch first. Owned by the partition's loop.
 */
final class ProduceValidator {

    /**
     * Limit on the decompressed records of a batch that is compressed again, which occupies the loop. A larger batch is
     * stored as it comes.
     */
    private static final int MAX_DECOMPRESSED_BYTES = 16 << 20;

    /** Limit on the decompressed messages of a message set; a larger one is refused. */
    private final int maxConvertedBytes;

    private final BatchValidator validator;
    private final RecordBatch batch = new RecordBatch();
    private BatchRules rules;
    private final Counters<TopicMetric> metrics;
    private int maxBatchBytes;
    private RecordFormats formats;

    /** The topic's compression; null to keep the producer's. */
    private @Nullable Compression compression;

    ProduceValidator(TopicConfig config, int maxConvertedBytes, Counters<TopicMetric> metrics) {
        this.maxConvertedBytes = maxConvertedBytes;
        this.metrics = metrics;
        this.formats = RecordFormats.of(config);
        this.validator = new BatchValidator(formats.verifiesCompressed());
        this.rules = rulesOf(config);
        this.maxBatchBytes = config.maxMessageBytes();
        this.compression = compressionOf(config);
    }

    /** Applies a changed configuration. */
    void configure(TopicConfig config) {
        formats = RecordFormats.of(config);
        rules = rulesOf(config);
        maxBatchBytes = config.maxMessageBytes();
        compression = compressionOf(config);
    }

    /**
     * The batch that {@link #inspect} validated last: the producer's bytes, or a copy that is compressed as the topic
     * demands.
     */
    RecordBatch batch() {
        return batch;
    }

    /**
     * Validates the bytes between the buffer's position and limit, which must be one batch or a message set, and corrects the largest
     * timestamp in its header if no record has that timestamp.
     *
     * @return the refusal, or null if the batch may be appended
     */
    @Nullable
    AppendReply inspect(ByteBuffer records, long nowMs) {
        batch.wrap(records, records.position());
        if (records.remaining() > RecordBatch.MAGIC_AT && LegacyMessage.isLegacy(batch.magic())) {
            return inspectMessages(records, nowMs);
        }
        AppendReply refusal = validate(records.remaining(), rules, nowMs);
        if (refusal != null) {
            return refusal;
        }
        if (formats.storesLegacy()) {
            metrics.add(TopicMetric.PRODUCE_CONVERSIONS, batch.recordCount());
        }
        return compression == null || compression.type() == batch.compression()
                ? null
                : recompress(compression, MAX_DECOMPRESSED_BYTES);
    }

    private @Nullable AppendReply inspectMessages(ByteBuffer messages, long nowMs) {
        byte format = batch.magic();
        MessageSets.Produced produced;
        try {
            produced = MessageSets.toBatch(messages, maxBatchBytes, maxConvertedBytes);
        } catch (InvalidBatchException e) {
            count(e.defect(), messages.remaining());
            return AppendReply.failed(e.defect().errorCode(), e.getMessage());
        }
        batch.wrap(produced.batch(), 0);
        // The limit on the size applies to what is stored, which the log checks.
        var anySize = new BatchRules(
                Integer.MAX_VALUE,
                rules.timestampType(),
                rules.timestampBeforeMaxMs(),
                rules.timestampAfterMaxMs(),
                rules.keysRequired());
        AppendReply refusal = validate(batch.sizeInBytes(), anySize, nowMs);
        if (refusal != null) {
            return refusal;
        }
        metrics.add(TopicMetric.PRODUCE_CONVERSIONS, format == formats.stored() ? 0 : batch.recordCount());
        Compression wanted = compression == null ? Compression.of(produced.codec()) : compression;
        return wanted.type() == CompressionType.NONE ? null : recompress(wanted, Integer.MAX_VALUE);
    }

    private @Nullable AppendReply validate(int availableBytes, BatchRules rules, long nowMs) {
        BatchDefect defect = validator.check(batch, availableBytes, rules, nowMs);
        if (defect != null) {
            count(defect);
            return AppendReply.failed(defect.errorCode(), describe(defect));
        }
        defect = validator.checkRecords(batch, rules, nowMs);
        if (defect != null) {
            count(defect);
            return AppendReply.refused(defect.errorCode(), describe(defect), validator.badRecords());
        }
        if (rules.timestampType() == TimestampType.CREATE_TIME && validator.maxTimestamp() != batch.maxTimestamp()) {
            // Lookups by timestamp, retention and the expiry of producer ids rely on the header.
            batch.setMaxTimestamp(TimestampType.CREATE_TIME, validator.maxTimestamp());
        }
        return null;
    }

    private @Nullable AppendReply recompress(Compression wanted, int maxDecompressedBytes) {
        BatchDefect defect;
        try (Codecs codecs = new Codecs()) {
            batch.wrap(codecs.recompress(batch, wanted, maxDecompressedBytes), 0);
            defect = batch.sizeInBytes() > maxBatchBytes ? BatchDefect.TOO_LARGE : null;
        } catch (InvalidBatchException e) {
            defect = e.defect() == BatchDefect.DECOMPRESSED_TOO_LARGE ? null : e.defect();
        }
        if (defect == null) {
            return null;
        }
        count(defect);
        return AppendReply.failed(defect.errorCode(), describe(defect));
    }

    private void count(BatchDefect defect) {
        count(defect, defect == BatchDefect.TOO_LARGE ? batch.sizeInBytes() : 0);
    }

    private void count(BatchDefect defect, int bytes) {
        if (defect == BatchDefect.TOO_LARGE) {
            metrics.add(TopicMetric.BYTES_REJECTED, bytes);
            return;
        }
        metrics.increment(TopicMetric.FAILED_PRODUCE_REQUESTS);
        TopicMetric kind = TopicMetric.of(defect);
        if (kind != null) {
            metrics.increment(kind);
        }
    }

    private String describe(BatchDefect defect) {
        return switch (defect) {
            case TOO_LARGE ->
                "a batch of %d bytes > max.message.bytes=%d".formatted(batch.sizeInBytes(), maxBatchBytes);
            case BAD_LENGTH -> "the batch's length does not fit its bytes";
            case BAD_CRC -> "the batch's checksum does not match its bytes";
            case UNSUPPORTED_MAGIC -> "unknown record format %d".formatted(batch.magic());
            case UNREADABLE_LZ4_FRAME -> "lz4 blocks must be independent of each other: Java clients read no others";
            case MORE_THAN_ONE_BATCH -> "more than one batch for one partition";
            default -> defect.name().toLowerCase(Locale.ROOT).replace('_', ' ');
        };
    }

    private static @Nullable Compression compressionOf(TopicConfig config) {
        return switch (config.compressionType()) {
            case "producer" -> null;
            case "uncompressed" -> Compression.NONE;
            default -> Compression.ofConfig(config.compressionType(), config.compressionLevel());
        };
    }

    private static BatchRules rulesOf(TopicConfig config) {
        TopicConfig.Timestamps timestamps = config.timestamps();
        return new BatchRules(
                config.maxMessageBytes(),
                timestamps.logAppendTime() ? TimestampType.LOG_APPEND_TIME : TimestampType.CREATE_TIME,
                timestamps.maxBeforeMs(),
                timestamps.maxAfterMs(),
                config.compaction().enabled());
    }
}
