package io.moldau.broker.api.fetch;

import io.moldau.broker.log.clean.BatchVisitor;
import io.moldau.broker.log.clean.ReadBuffer;
import io.moldau.broker.log.clean.SegmentBatches;
import io.moldau.broker.log.segment.CorruptSegmentException;
import io.moldau.broker.log.segment.LogSlice;
import io.moldau.broker.partition.ReadResult;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.record.BatchDefect;
import io.moldau.protocol.record.BatchFilter;
import io.moldau.protocol.record.InvalidBatchException;
import io.moldau.protocol.record.RecordBatch;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Converts the records of one fetch for a consumer that knows only format 0 or 1. Headers, transaction markers and, in
 * format 0, timestamps are left out. Blocks, so it runs off the loops. Stateless.
 *
 * <p>A response is in memory until its client has read it, so it has about {@link #MAX_BYTES}, whatever the client
 * allows. The partitions share these bytes. Another one begins each time, as these clients do not rotate theirs.
 */
final class DownConversion {
    /** A response exceeds this by less than one converted batch. */
    static final int MAX_BYTES = 1 << 20;

    /** Limit on the records of one batch, decompressed and converted. */
    private static final int MAX_BATCH_BYTES = 64 << 20;

    private static final int READ_BYTES = 64 << 10;

    /** Scatters correlation ids, whose steps may be a multiple of the number of partitions. */
    private static final int GOLDEN_RATIO = 0x9E3779B9;

    /**
     * What a consumer gets of one partition.
     *
     * @param messages empty with an error, and if the response has no room left
     * @param records how many records were converted; the others had the consumer's format already
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Converted(ErrorCode error, byte[] messages, int records) {
        static final Converted NOTHING = failed(ErrorCode.NONE);

        static Converted failed(ErrorCode error) {
            return new Converted(error, new byte[0], 0);
        }
    }

    private DownConversion() {}

    /**
     * Converts the results that have records. The caller still owns their slices.
     *
     * @param seed chooses the partition that begins
     */
    static Map<FetchTarget, Converted> run(Map<FetchTarget, ReadResult> results, byte format, int seed) {
        List<Map.Entry<FetchTarget, ReadResult>> withRecords = new ArrayList<>(results.entrySet());
        withRecords.removeIf(each -> !each.getValue().hasRecords());
        Collections.rotate(withRecords, (seed * GOLDEN_RATIO) >>> Short.SIZE);
        Map<FetchTarget, Converted> converted = new HashMap<>();
        var buffer = new ReadBuffer(READ_BYTES, MAX_BYTES);
        int room = MAX_BYTES;
        try (var filter = new BatchFilter(MAX_BATCH_BYTES)) {
            for (int i = 0; i < withRecords.size() && room > 0; i++) {
                FetchTarget target = withRecords.get(i).getKey();
                int share = Math.min(target.maxBytes(), room / (withRecords.size() - i));
                Converted partition = new Messages(filter, format, target.fetchOffset(), share)
                        .read(withRecords.get(i).getValue().slice(), buffer);
                converted.put(target, partition);
                room -= partition.messages().length;
            }
        }
        return converted;
    }

    /** The messages of one partition: its first batch, and as many more as fit. */
    private static final class Messages implements BatchVisitor {
        private final ByteArrayOutputStream out = new ByteArrayOutputStream();
        private final BatchFilter filter;
        private final byte format;
        private final long fromOffset;
        private final int maxBytes;
        private int records;
        private ErrorCode error = ErrorCode.NONE;

        Messages(BatchFilter filter, byte format, long fromOffset, int maxBytes) {
            this.filter = filter;
            this.format = format;
            this.fromOffset = fromOffset;
            this.maxBytes = maxBytes;
        }

        /** The consumer gets the records before a failure, and the error when it asks for the next. */
        Converted read(LogSlice slice, ReadBuffer buffer) {
            try {
                // It verifies checksums: converted records get new ones, which would hide damage.
                new SegmentBatches(slice.toString(), slice, buffer).readWholeBatches(this);
            } catch (CorruptSegmentException e) {
                error = ErrorCode.CORRUPT_MESSAGE;
            } catch (IOException e) {
                error = ErrorCode.KAFKA_STORAGE_ERROR;
            } catch (ApiException e) {
                error = e.error();
            }
            return out.size() == 0
                    ? Converted.failed(error)
                    : new Converted(ErrorCode.NONE, out.toByteArray(), records);
        }

        @Override
        public boolean take(RecordBatch batch) {
            if (batch.isControl()) {
                return true;
            }
            boolean fits = batch.magic() <= format;
            ByteBuffer messages;
            try {
                messages = fits ? batch.buffer().slice(batch.position(), batch.sizeInBytes()) : convert(batch);
            } catch (InvalidBatchException e) {
                error = errorOf(e.defect());
                return false;
            }
            if (out.size() > 0 && messages.remaining() > maxBytes - out.size()) {
                return false;
            }
            out.write(messages.array(), messages.arrayOffset() + messages.position(), messages.remaining());
            records += fits ? 0 : filter.keptCount();
            return out.size() == 0 || out.size() < maxBytes;
        }

        private ByteBuffer convert(RecordBatch batch) {
            for (filter.open(batch); filter.next(); ) {
                if (filter.offset() >= fromOffset) {
                    filter.keep();
                }
            }
            return filter.writeMessages(format);
        }

        private static ErrorCode errorOf(BatchDefect defect) {
            return switch (defect) {
                case UNKNOWN_CODEC -> ErrorCode.UNSUPPORTED_COMPRESSION_TYPE;
                case DECOMPRESSED_TOO_LARGE -> ErrorCode.UNSUPPORTED_FOR_MESSAGE_FORMAT;
                default -> ErrorCode.CORRUPT_MESSAGE;
            };
        }
    }
}
