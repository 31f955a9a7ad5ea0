package io.moldau.consumer;

import io.moldau.consumer.ConsumeException.Reason;
import io.moldau.consumer.share.Acknowledgements;
import io.moldau.consumer.share.Lease;
import io.moldau.consumer.share.ShareEvent;
import io.moldau.protocol.message.ShareFetchResponse.AcquiredRecords;
import io.moldau.protocol.record.BatchDefect;
import io.moldau.protocol.record.InvalidBatchException;
import io.moldau.protocol.record.LogRecord;
import io.moldau.protocol.record.RecordBatch;
import io.moldau.protocol.record.RecordBatches;
import io.moldau.protocol.record.RecordIterator;
import io.moldau.protocol.record.RecordReader;
import org.jspecify.annotations.Nullable;

/**
 * Reads the acquired records of one partition from one response. Each acquired offset is either returned, or
 * acknowledged here: as a gap if it has no record for the user, and as released if it cannot be read. User's thread only.
 */
final class AcquiredFetch {
    private final ShareEvent.Acquired acquired;
    private final RecordReader reader;
    private final boolean checkCrcs;
    private final UnsentAcknowledgements unsent;
    private final RecordBatches batches;

    /** The remaining records of the current batch; null between batches. */
    private @Nullable RecordIterator records;

    /** The first range that is not finished. */
    private int range;

    /** Every acquired offset below it is returned or acknowledged. */
    private long position;

    private long recordBytes;

    AcquiredFetch(ShareEvent.Acquired acquired, RecordReader reader, boolean checkCrcs, UnsentAcknowledgements unsent) {
        this.acquired = acquired;
        this.reader = reader;
        this.checkCrcs = checkCrcs;
        this.unsent = unsent;
        this.batches = new RecordBatches(acquired.batches().nioBuffer());
    }

    Lease lease() {
        return acquired.lease();
    }

    /** The size of the last record that was returned: of its key, value and headers. */
    long recordBytes() {
        return recordBytes;
    }

    /**
     * The next record for the user, or null after the last one.
     *
     * @throws ConsumeException if a record or a batch cannot be read; the next call continues behind it
     */
    <K, V> @Nullable ShareRecord<K, V> next(Deserializer<? extends K> keys, Deserializer<? extends V> values) {
        LogRecord record = nextAcquired();
        if (record == null) {
            return null;
        }
        recordBytes = CompletedFetch.size(record);
        RecordBatch batch = batches.batch();
        try {
            ConsumerRecord<K, V> read = CompletedFetch.deserialize(
                    lease().name(), record, batch.timestampType(), batch.partitionLeaderEpoch(), keys, values);
            position = record.offset() + 1;
            return new ShareRecord<>(read, acquired.ranges().get(range).deliveryCount(), lease());
        } catch (ConsumeException e) {
            skipTo(record.offset() + 1, AcknowledgeType.RELEASE.id());
            throw e;
        }
    }

    private @Nullable LogRecord nextAcquired() {
        while (range < acquired.ranges().size()) {
            if (records == null && !nextBatch()) {
                skipTo(Long.MAX_VALUE, Acknowledgements.GAP);
                return null;
            }
            try {
                LogRecord record = nextOfBatch();
                if (record != null) {
                    return record;
                }
            } catch (InvalidBatchException e) {
                throw corrupt(batches.batch().nextOffset(), e);
            }
        }
        return null;
    }

    private boolean nextBatch() {
        try {
            return batches.next();
        } catch (InvalidBatchException e) {
            throw corrupt(Long.MAX_VALUE, e);
        }
    }

    private @Nullable LogRecord nextOfBatch() {
        if (records == null) {
            RecordBatch batch = batches.batch();
            if (checkCrcs && !batch.isCrcValid()) {
                throw new InvalidBatchException(
                        BatchDefect.BAD_CRC, "checksum of batch " + batch.baseOffset() + " is wrong");
            }
            if (batch.isControl()) {
                return null;
            }
            records = reader.read(batch);
        }
        while (records.hasNext()) {
            LogRecord record = records.next();
            skipTo(record.offset(), Acknowledgements.GAP);
            if (range == acquired.ranges().size()) {
                break;
            }
            if (record.offset() == position
                    && position >= acquired.ranges().get(range).firstOffset()) {
                return record;
            }
        }
        records = null;
        return null;
    }

    /** Released, not rejected: the next delivery may be whole, and the delivery limit ends the attempts. */
    private ConsumeException corrupt(long end, InvalidBatchException cause) {
        records = null;
        long from = Math.max(position, acquired.ranges().get(range).firstOffset());
        skipTo(end, AcknowledgeType.RELEASE.id());
        return new ConsumeException(
                Reason.CORRUPT,
                lease().name(),
                "corrupt batch at offset " + from + " or behind it: " + cause.getMessage(),
                cause);
    }

    /** Acknowledges the acquired offsets from the position up to {@code end}, which is exclusive. */
    private void skipTo(long end, byte type) {
        for (; range < acquired.ranges().size(); range++) {
            AcquiredRecords current = acquired.ranges().get(range);
            long first = Math.max(position, current.firstOffset());
            long last = Math.min(end - 1, current.lastOffset());
            if (first <= last) {
                unsent.add(lease(), first, last, type);
            }
            if (current.lastOffset() >= end) {
                break;
            }
        }
        position = Math.max(position, end);
    }

    /** Releases the records that were not returned. */
    void releaseRest() {
        skipTo(Long.MAX_VALUE, AcknowledgeType.RELEASE.id());
    }

    /** Frees the buffer. */
    void close() {
        acquired.batches().release();
    }
}
