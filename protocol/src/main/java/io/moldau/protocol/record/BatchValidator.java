package io.moldau.protocol.record;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Validates produced batches for a broker. {@link #check} reads the header and the checksummed bytes once; it never
 * decompresses, and allocates nothing. {@link #checkRecords} also checks the records, and decompresses them only if
 * necessary.
 *
 * <p>Confined to one thread at a time; keeps no reference to a batch.
 */
public final class BatchValidator {
    /** The shortest record: one byte each for length, attributes, both deltas, key, value and header count. */
    static final int MIN_RECORD_BYTES = 7;

    /** zstd compresses a block of 128 KiB equal bytes to four bytes: no codec has a higher ratio. */
    private static final long MAX_COMPRESSION_RATIO = 32 * 1024;

    private static final int MIN_LENGTH = RecordBatch.HEADER_SIZE - RecordBatch.LENGTH_OVERHEAD;

    /** Limit on the decompressed records of a batch whose keys are checked; a larger batch is refused. */
    private static final int MAX_KEYED_BYTES = 64 << 20;

    /** The limit if only the max timestamp is needed; a larger batch gets the timestamp of its first record. */
    private static final int MAX_TIMED_BYTES = 8 << 20;

    /** Limit on the list of invalid records, as a batch may contain millions. */
    private static final int MAX_BAD_RECORDS = 10_000;

    private final RecordCursor cursor = new RecordCursor();
    private final List<Integer> badRecords = new ArrayList<>(0);
    private final boolean decompressesAll;
    private long maxTimestamp;

    /** A validator that decompresses only what it must. */
    public BatchValidator() {
        this(false);
    }

    /** @param decompressesAll whether {@link #checkRecords} checks the records of every compressed batch */
    public BatchValidator(boolean decompressesAll) {
        this.decompressesAll = decompressesAll;
    }

    /**
     * Checks the header against the bytes and the topic's rules. For a batch with a wrong checksum the result is always
     * BAD_CRC, because a producer may retry such a batch.
     *
     * @param batch the batch at the start of a partition's records
     * @param availableBytes size of all records of the partition
     * @return the defect, or null if the batch may be appended
     */
    public @Nullable BatchDefect check(RecordBatch batch, int availableBytes, BatchRules rules, long nowMs) {
        BatchDefect defect = checkExtent(batch, availableBytes, rules);
        if (defect == null) {
            defect = batch.isCrcValid() ? null : BatchDefect.BAD_CRC;
        }
        if (defect == null) {
            defect = checkContents(batch);
        }
        if (defect == null) {
            defect = checkTimestamps(batch, rules, nowMs);
        }
        return defect;
    }

    /**
     * Checks lengths, offsets, keys and timestamps of each record. For a compressed batch it trusts the header, unless
     * the topic requires keys, or the header's max timestamp is below its base timestamp: some clients leave it at -1.
     * The batch must have passed {@link #check}.
     *
     * @return the defect of {@link #badRecords()}, or null; then {@link #maxTimestamp()} is the right value for the
     *     header
     */
    public @Nullable BatchDefect checkRecords(RecordBatch batch, BatchRules rules, long nowMs) {
        badRecords.clear();
        maxTimestamp = batch.maxTimestamp();
        int start = batch.position() + RecordBatch.HEADER_SIZE;
        int size = batch.sizeInBytes() - RecordBatch.HEADER_SIZE;
        if (!batch.isCompressed()) {
            return walk(batch, batch.buffer(), start, start + size, rules, nowMs);
        }
        boolean timed = rules.timestampType() == TimestampType.LOG_APPEND_TIME || maxTimestamp >= batch.baseTimestamp();
        boolean wanted = decompressesAll || rules.keysRequired();
        if (timed && !wanted) {
            return null;
        }
        int maxBytes = wanted ? MAX_KEYED_BYTES : MAX_TIMED_BYTES;
        try (Codecs codecs = new Codecs()) {
            ByteBuffer records = codecs.decompress(batch.compression(), batch.buffer(), start, size, maxBytes);
            return walk(batch, records, 0, records.limit(), rules, nowMs);
        } catch (InvalidBatchException e) {
            if (e.defect() == BatchDefect.DECOMPRESSED_TOO_LARGE && !rules.keysRequired()) {
                maxTimestamp = timed ? maxTimestamp : batch.baseTimestamp();
                return null;
            }
            return e.defect();
        }
    }

    /**
     * Continues after a record that only violates the topic's rules: the response lists every record with the same
     * defect.
     */
    private @Nullable BatchDefect walk(
            RecordBatch batch, ByteBuffer records, int start, int end, BatchRules rules, long nowMs) {
        BatchDefect found = null;
        int index = 0;
        maxTimestamp = RecordBatch.NO_TIMESTAMP;
        cursor.wrap(records, start, end);
        try {
            for (int count = batch.recordCount(); index < count; index++) {
                cursor.nextRecord();
                if (cursor.offsetDelta() != index) {
                    return broken(BatchDefect.BAD_RECORD, index);
                }
                long timestamp = batch.baseTimestamp() + cursor.timestampDelta();
                maxTimestamp = Math.max(maxTimestamp, timestamp);
                BatchDefect defect = brokenRule(timestamp, rules, nowMs);
                if (defect != null && (found == null || found == defect) && badRecords.size() < MAX_BAD_RECORDS) {
                    found = defect;
                    badRecords.add(index);
                }
            }
            return cursor.atEnd() ? found : broken(BatchDefect.BAD_RECORD, index);
        } catch (InvalidBatchException e) {
            return broken(e.defect(), index);
        }
    }

    private @Nullable BatchDefect brokenRule(long timestamp, BatchRules rules, long nowMs) {
        if (rules.keysRequired() && !cursor.hasKey()) {
            return BatchDefect.MISSING_KEY;
        }
        return rules.allowsTimestamp(timestamp, nowMs) ? null : BatchDefect.BAD_TIMESTAMP;
    }

    private BatchDefect broken(BatchDefect defect, int index) {
        badRecords.clear();
        badRecords.add(index);
        return defect;
    }

    /**
     * The indexes of the records that the last {@link #checkRecords} refused, the first 10,000 at most; empty if the
     * defect is not in a single record. The caller owns the list.
     */
    public List<Integer> badRecords() {
        return List.copyOf(badRecords);
    }

    /**
     * The largest timestamp of the batch that {@link #checkRecords} accepted: from its records if they were checked,
     * otherwise from the header.
     */
    public long maxTimestamp() {
        return maxTimestamp;
    }

    private static @Nullable BatchDefect checkExtent(RecordBatch batch, int availableBytes, BatchRules rules) {
        if (availableBytes == 0) {
            return BatchDefect.EMPTY;
        }
        if (availableBytes <= RecordBatch.MAGIC_AT) {
            return BatchDefect.BAD_LENGTH;
        }
        // Older formats have the magic byte at the same position, and their messages may be shorter than this header.
        if (batch.magic() != RecordBatch.MAGIC_V2) {
            return BatchDefect.UNSUPPORTED_MAGIC;
        }
        int length = batch.length();
        if (length < MIN_LENGTH || length > availableBytes - RecordBatch.LENGTH_OVERHEAD) {
            return BatchDefect.BAD_LENGTH;
        }
        if (batch.sizeInBytes() < availableBytes) {
            return BatchDefect.MORE_THAN_ONE_BATCH;
        }
        return batch.sizeInBytes() > rules.maxBatchBytes() ? BatchDefect.TOO_LARGE : null;
    }

    private static @Nullable BatchDefect checkContents(RecordBatch batch) {
        int codec = batch.attributes() & CompressionType.ID_MASK;
        if (!CompressionType.isKnown(codec)) {
            return BatchDefect.UNKNOWN_CODEC;
        }
        BatchDefect frameDefect = codec == CompressionType.LZ4.id() ? Lz4Codec.frameDefect(batch) : null;
        if (frameDefect != null) {
            return frameDefect;
        }
        if (batch.baseOffset() != 0) {
            return BatchDefect.NONZERO_BASE_OFFSET;
        }
        int count = batch.recordCount();
        if (count <= 0 || batch.lastOffsetDelta() != count - 1 || count > maxRecords(batch, codec)) {
            return BatchDefect.BAD_COUNT;
        }
        if (batch.isControl()) {
            return BatchDefect.CONTROL_FROM_CLIENT;
        }
        // Without a producer id, epoch and sequence have no meaning: some clients send -1, others 0.
        boolean identified = batch.hasProducerId();
        if (identified ? batch.producerEpoch() < 0 || batch.baseSequence() < 0 : batch.isTransactional()) {
            return BatchDefect.BAD_PRODUCER_STATE;
        }
        return null;
    }

    private static long maxRecords(RecordBatch batch, int codec) {
        long payload = (long) batch.sizeInBytes() - RecordBatch.HEADER_SIZE;
        return (codec == CompressionType.NONE.id() ? payload : payload * MAX_COMPRESSION_RATIO) / MIN_RECORD_BYTES;
    }

    /**
     * The header has the first and the largest timestamp: enough to check the upper limit, a sample for the lower one.
     */
    private static @Nullable BatchDefect checkTimestamps(RecordBatch batch, BatchRules rules, long nowMs) {
        boolean allowed = batch.timestampType() == TimestampType.CREATE_TIME
                && rules.allowsTimestamp(batch.maxTimestamp(), nowMs)
                && (batch.hasDeleteHorizon() || rules.allowsTimestamp(batch.baseTimestamp(), nowMs));
        return allowed ? null : BatchDefect.BAD_TIMESTAMP;
    }
}
