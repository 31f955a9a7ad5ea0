package io.moldau.consumer;

import io.moldau.consumer.ConsumeException.Reason;
import io.moldau.consumer.fetch.PartitionEvent;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.record.BatchDefect;
import io.moldau.protocol.record.InvalidBatchException;
import io.moldau.protocol.record.LogRecord;
import io.moldau.protocol.record.RecordBatch;
import io.moldau.protocol.record.RecordBatches;
import io.moldau.protocol.record.RecordHeader;
import io.moldau.protocol.record.RecordIterator;
import io.moldau.protocol.record.RecordReader;
import io.moldau.protocol.record.TimestampType;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the records of one partition from one fetch response: checks, decompresses and deserializes them only as the
 * user polls. User's thread only; owns the records' buffer until {@link #release}.
 */
final class CompletedFetch<K, V> {

    private final PartitionEvent.Fetched fetched;
    private final Deserializer<? extends K> keys;
    private final Deserializer<? extends V> values;
    private final RecordReader reader;
    private final boolean checkCrcs;
    private final boolean readCommitted;
    private final RecordBatches batches;
    private final AbortedRecords aborted;

    /** The remaining records of the current batch; null between batches. */
    private @Nullable RecordIterator records;

    private int leaderEpoch = PartitionPosition.NO_EPOCH;
    private TimestampType timestampType = TimestampType.CREATE_TIME;
    private long position;
    private int returned;
    private long recordBytes;

    CompletedFetch(
            PartitionEvent.Fetched fetched,
            Deserializer<? extends K> keys,
            Deserializer<? extends V> values,
            RecordReader reader,
            boolean checkCrcs,
            boolean readCommitted) {
        this.fetched = fetched;
        this.keys = keys;
        this.values = values;
        this.reader = reader;
        this.checkCrcs = checkCrcs;
        this.readCommitted = readCommitted;
        this.batches = new RecordBatches(fetched.records().nioBuffer());
        this.aborted = new AbortedRecords(fetched.aborted());
        this.position = fetched.fetchOffset();
    }

    PartitionEvent.Fetched fetched() {
        return fetched;
    }

    /** The offset after everything that was returned or skipped. */
    long position() {
        return position;
    }

    /** How many records were returned. */
    int returned() {
        return returned;
    }

    /** The size of the last record that was returned: of its key, value and headers. */
    long recordBytes() {
        return recordBytes;
    }

    /** The leader epoch of the last batch, or −1. */
    int leaderEpoch() {
        return leaderEpoch;
    }

    /**
     * The next record for the user, or null after the last one.
     *
     * @throws ConsumeException if it cannot be read; {@link #position} is then that of the record, and nothing more can
     * be read
     */
    @Nullable
    ConsumerRecord<K, V> next() {
        try {
            LogRecord record = nextVisible();
            if (record == null) {
                return null;
            }
            position = record.offset();
            recordBytes = size(record);
            ConsumerRecord<K, V> result =
                    deserialize(fetched.partition(), record, timestampType, leaderEpoch, keys, values);
            position = record.offset() + 1;
            returned++;
            return result;
        } catch (InvalidBatchException e) {
            throw new ConsumeException(
                    Reason.CORRUPT,
                    fetched.partition(),
                    "corrupt batch at offset " + position + " or behind it: " + e.getMessage(),
                    e);
        }
    }

    static long size(LogRecord record) {
        long size = (long) size(record.key()) + size(record.value());
        for (int i = 0; i < record.headers().size(); i++) {
            RecordHeader header = record.headers().get(i);
            size += header.key().length() + size(header.value());
        }
        return size;
    }

    private static int size(@Nullable ByteBuffer bytes) {
        return bytes == null ? 0 : bytes.remaining();
    }

    private @Nullable LogRecord nextVisible() {
        while (true) {
            while (records != null && records.hasNext()) {
                LogRecord record = records.next();
                // Brokers send whole batches: the first records may lie before the requested offset.
                if (record.offset() >= position) {
                    return record;
                }
            }
            if (records != null) {
                records = null;
                // Compaction removes records at the end of a batch; the batch still covers their offsets.
                position = Math.max(position, batches.batch().nextOffset());
            }
            if (!batches.next()) {
                return null;
            }
            open(batches.batch());
        }
    }

    private void open(RecordBatch batch) {
        if (checkCrcs && !batch.isCrcValid()) {
            throw new InvalidBatchException(
                    BatchDefect.BAD_CRC, "checksum of batch " + batch.baseOffset() + " is wrong");
        }
        boolean hidden = readCommitted ? aborted.hides(batch, reader) : batch.isControl();
        if (hidden) {
            position = Math.max(position, batch.nextOffset());
            return;
        }
        leaderEpoch = batch.partitionLeaderEpoch();
        timestampType = batch.timestampType();
        records = reader.read(batch);
    }

    static <K, V> ConsumerRecord<K, V> deserialize(
            TopicPartition partition,
            LogRecord record,
            TimestampType timestampType,
            int leaderEpoch,
            Deserializer<? extends K> keys,
            Deserializer<? extends V> values) {
        String topic = partition.topic();
        try {
            return new ConsumerRecord<>(
                    partition,
                    record.offset(),
                    record.timestamp(),
                    timestampType,
                    leaderEpoch,
                    keys.deserialize(topic, record.key()),
                    values.deserialize(topic, record.value()),
                    copy(record.headers()));
        } catch (RuntimeException e) {
            throw new ConsumeException(
                    Reason.DESERIALIZATION, partition, "cannot deserialize offset " + record.offset(), e);
        }
    }

    /** The user keeps headers longer than this object keeps its buffer. */
    private static List<RecordHeader> copy(List<RecordHeader> headers) {
        if (headers.isEmpty()) {
            return List.of();
        }
        List<RecordHeader> copies = new ArrayList<>(headers.size());
        for (RecordHeader header : headers) {
            ByteBuffer value = header.value();
            copies.add(new RecordHeader(
                    header.key(),
                    value == null
                            ? null
                            : ByteBuffer.allocate(value.remaining())
                                    .put(value.duplicate())
                                    .flip()));
        }
        return List.copyOf(copies);
    }

    void release() {
        fetched.records().release();
    }
}
