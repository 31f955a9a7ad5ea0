package io.moldau.broker.share.letters;

import io.moldau.broker.share.DeadLetters.Letter;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.record.Codecs;
import io.moldau.protocol.record.Compression;
import io.moldau.protocol.record.InvalidBatchException;
import io.moldau.protocol.record.LogRecord;
import io.moldau.protocol.record.RecordBatch;
import io.moldau.protocol.record.RecordBatchBuilder;
import io.moldau.protocol.record.RecordBatches;
import io.moldau.protocol.record.RecordHeader;
import io.moldau.protocol.record.RecordIterator;
import io.moldau.protocol.record.RecordReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Fills one batch with the first of some dead letters, in their order. One thread at a time. */
final class LetterBatch {
    /** The header that tells a letter without its copy from the copy of an empty record. */
    static final String NO_COPY = "__dlq.errors.copy.missing";

    static final String GONE = "the record is gone";
    static final String TOO_LARGE = "the record is too large";
    static final String UNREADABLE = "the record is unreadable";

    /** Several letters share a batch up to this size. */
    static final int BYTES = 256 * 1024;

    private final String group;
    private final TopicPartition source;
    private final List<Letter> letters;
    private final int maxBytes;
    private final long wallMs;
    private final RecordBatchBuilder builder;

    /** The first of the letters that the batch lacks, and the first such offset in it. */
    private int index;

    private long offset;
    private boolean isFull;

    /**
     * @param letters at least one, in the order of their offsets
     * @param maxBytes the largest batch that the target takes
     */
    LetterBatch(String group, TopicPartition source, List<Letter> letters, int maxBytes, long wallMs) {
        this.group = group;
        this.source = source;
        this.letters = letters;
        this.maxBytes = maxBytes;
        this.wallMs = wallMs;
        this.builder = new RecordBatchBuilder(Compression.NONE, 1024, Math.min(BYTES, maxBytes));
        this.offset = letters.get(0).firstOffset();
    }

    /**
     * Adds the letters below an offset without their records.
     *
     * @param whyNoCopy null if the group wants no copies
     */
    void addBelow(long endOffset, @Nullable String whyNoCopy) {
        while (wantsBelow(endOffset)) {
            add(null, null, headers(whyNoCopy));
        }
    }

    /**
     * Adds the letters up to the end of some batches of the source, with copies. Decompresses, so not on a loop.
     *
     * @param batches begin with the first that the log has from the first letter's offset on
     * @param maxDecompressedBytes of one batch
     */
    void addCopies(ByteBuffer batches, int maxDecompressedBytes) {
        try (var reader = new RecordReader(maxDecompressedBytes)) {
            for (var each = new RecordBatches(batches); wantsBelow(Long.MAX_VALUE) && each.next(); ) {
                RecordBatch batch = each.batch();
                // A compressed message of format 0 or 1 does not tell its first offset.
                if (wantsBelow(batch.nextOffset())) {
                    addBelow(batch.nextOffset(), copy(batch, reader) ? GONE : UNREADABLE);
                }
            }
        }
    }

    private boolean copy(RecordBatch batch, RecordReader reader) {
        if (!batch.isCrcValid()) {
            return false;
        }
        try {
            for (RecordIterator records = reader.read(batch); records.hasNext() && wantsBelow(batch.nextOffset()); ) {
                LogRecord record = records.next();
                addBelow(record.offset(), GONE);
                if (wantsBelow(record.offset() + 1)) {
                    copy(record);
                }
            }
            return true;
        } catch (InvalidBatchException e) {
            return false;
        }
    }

    private void copy(LogRecord record) {
        List<RecordHeader> headers = headers(null);
        if (RecordBatchBuilder.estimateBatchBytes(size(record.key()), size(record.value()), headers) > maxBytes) {
            add(null, null, headers(TOO_LARGE));
        } else {
            add(record.key(), record.value(), headers);
        }
    }

    private static int size(@Nullable ByteBuffer field) {
        return field == null ? 0 : field.remaining();
    }

    private boolean wantsBelow(long endOffset) {
        return !isFull && index < letters.size() && offset < endOffset;
    }

    private void add(@Nullable ByteBuffer key, @Nullable ByteBuffer value, List<RecordHeader> headers) {
        if (!builder.tryAppend(wallMs, key, value, headers)) {
            isFull = true;
        } else if (offset++ == letters.get(index).lastOffset() && ++index < letters.size()) {
            offset = letters.get(index).firstOffset();
        }
    }

    private List<RecordHeader> headers(@Nullable String whyNoCopy) {
        Letter letter = letters.get(index);
        List<RecordHeader> headers = new ArrayList<>();
        headers.add(header("__dlq.errors.topic", source.topic()));
        headers.add(header("__dlq.errors.partition", Integer.toString(source.partition())));
        headers.add(header("__dlq.errors.offset", Long.toString(offset)));
        headers.add(header("__dlq.errors.group", group));
        headers.add(header("__dlq.errors.delivery.count", Integer.toString(letter.deliveryCount())));
        headers.add(header(
                "__dlq.errors.message",
                letter.rejected() ? "Offset rejected by client." : "Offset delivery count exceeded the threshold."));
        if (whyNoCopy != null) {
            headers.add(header(NO_COPY, whyNoCopy));
        }
        return headers;
    }

    private static RecordHeader header(String key, String value) {
        return RecordHeader.of(key, value.getBytes(StandardCharsets.UTF_8));
    }

    boolean isEmpty() {
        return builder.recordCount() == 0;
    }

    /** Closes the batch, which has a letter. */
    byte[] build() {
        try (var codecs = new Codecs()) {
            ByteBuffer batch = builder.build(
                    codecs, RecordBatch.NO_PRODUCER_ID, RecordBatch.NO_PRODUCER_EPOCH, RecordBatch.NO_SEQUENCE);
            byte[] bytes = new byte[batch.remaining()];
            batch.get(bytes);
            return bytes;
        }
    }

    /** The letters that the batch lacks. */
    List<Letter> rest() {
        List<Letter> rest = new ArrayList<>(letters.subList(index, letters.size()));
        if (!rest.isEmpty()) {
            Letter begun = rest.get(0);
            rest.set(0, new Letter(offset, begun.lastOffset(), begun.deliveryCount(), begun.rejected()));
        }
        return rest;
    }
}
