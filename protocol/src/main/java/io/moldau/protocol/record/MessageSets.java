package io.moldau.protocol.record;

import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/**
 * Reads message sets, the records of formats 0 and 1, by converting them to the records of a batch. Each method throws
 * an {@link InvalidBatchException} for bytes that are no message set, and for more decompressed bytes than its limit.
 * Stateless.
 */
public final class MessageSets {
    /**
     * What a producer has sent, as a batch.
     *
     * @param batch not compressed, with the base offset 0, in a heap buffer that the caller owns
     * @param codec with which the producer has compressed its messages
     */
    public record Produced(ByteBuffer batch, CompressionType codec) {}

    private MessageSets() {}

    /**
     * Validates and converts a produced message set: several plain messages of one format, or one wrapper. Offsets are
     * ignored, as clients fill them in differently.
     *
     * @param set from position to limit, not empty; it does not change
     * @param maxMessageBytes limit on each message, as compressed
     * @param maxBytes limit on the decompressed messages
     */
    public static Produced toBatch(ByteBuffer set, int maxMessageBytes, int maxBytes) {
        // A record is smaller than its message, so the buffer need not double beyond the messages' size.
        int mostBytes = (int)
                Math.min(Integer.MAX_VALUE - 8, (long) RecordBatch.HEADER_SIZE + Math.max(maxBytes, set.remaining()));
        var out = new GrowingBytes(RecordBatch.HEADER_SIZE + set.remaining(), mostBytes, BatchDefect.TOO_LARGE);
        out.setSize(RecordBatch.HEADER_SIZE);
        var records = new NumberedRecords(out);
        var first = new LegacyMessage().wrap(set, set.position());
        try (Codecs codecs = new Codecs()) {
            forEach(set, first.magic(), message -> {
                if (message.sizeInBytes() > maxMessageBytes) {
                    throw new InvalidBatchException(
                            BatchDefect.TOO_LARGE,
                            "a message of " + message.sizeInBytes() + " bytes > max.message.bytes=" + maxMessageBytes);
                } else if (!message.isWrapper()) {
                    records.add(message);
                } else if (message.sizeInBytes() == set.remaining()) {
                    forEachIn(message, codecs, maxBytes, records::add);
                } else {
                    throw new InvalidBatchException(
                            BatchDefect.MORE_THAN_ONE_BATCH, "a compressed message must be alone in its message set");
                }
            });
        }
        ByteBuffer batch = out.toBuffer();
        RecordBatchBuilder.writeHeader(
                batch, CompressionType.NONE, records.count, records.baseTimestamp, records.maxTimestamp);
        new RecordBatch()
                .wrap(batch, 0)
                .setProducerState(RecordBatch.NO_PRODUCER_ID, RecordBatch.NO_PRODUCER_EPOCH, RecordBatch.NO_SEQUENCE);
        return new Produced(batch, first.codec());
    }

    /** Records with consecutive offsets. */
    private static final class NumberedRecords {
        private final GrowingBytes out;
        private int count;
        private long baseTimestamp;
        private long maxTimestamp = RecordBatch.NO_TIMESTAMP;

        NumberedRecords(GrowingBytes out) {
            this.out = out;
        }

        void add(LegacyMessage message) {
            baseTimestamp = count == 0 ? message.timestamp() : baseTimestamp;
            maxTimestamp = Math.max(maxTimestamp, message.timestamp());
            message.writeRecord(message.timestamp() - baseTimestamp, count++, out);
        }
    }

    /** The records of a stored message, with deltas to the base offset and base timestamp that its batch shows. */
    static ByteBuffer records(RecordBatch stored, Codecs codecs, int maxBytes) {
        var message = new LegacyMessage().wrap(stored.buffer(), stored.position());
        var out = new GrowingBytes(stored.sizeInBytes(), Integer.MAX_VALUE - 8, BatchDefect.DECOMPRESSED_TOO_LARGE);
        if (!message.isWrapper()) {
            message.writeRecord(0, 0, out);
            return out.toBuffer();
        }
        long[] firstOffset = new long[1];
        forEachIn(message, codecs, maxBytes, inner -> {
            firstOffset[0] = out.size() == 0 ? inner.offset() : firstOffset[0];
            inner.writeRecord(inner.timestamp() - message.timestamp(), (int) (inner.offset() - firstOffset[0]), out);
        });
        return out.toBuffer();
    }

    /**
     * The checksums of the records of a stored message, all verified except that of a plain message.
     *
     * @param maxBytes limit on the decompressed messages
     */
    public static long[] checksums(RecordBatch stored, int maxBytes) {
        var message = new LegacyMessage().wrap(stored.buffer(), stored.position());
        if (!message.isWrapper()) {
            return new long[] {message.crc()};
        }
        LongStream.Builder checksums = LongStream.builder();
        try (Codecs codecs = new Codecs()) {
            forEachIn(message, codecs, maxBytes, inner -> checksums.add(inner.crc()));
        }
        return checksums.build().toArray();
    }

    private static void forEachIn(LegacyMessage wrapper, Codecs codecs, int maxBytes, Consumer<LegacyMessage> action) {
        ByteBuffer set = wrapper.decompress(codecs, maxBytes);
        if (!set.hasRemaining()) {
            throw new InvalidBatchException(BatchDefect.EMPTY, "a compressed message contains no message");
        }
        forEach(set, wrapper.magic(), inner -> {
            if (inner.isWrapper()) {
                throw new InvalidBatchException(BatchDefect.BAD_RECORD, "a compressed message contains another");
            }
            action.accept(inner);
        });
    }

    private static void forEach(ByteBuffer set, byte magic, Consumer<LegacyMessage> action) {
        var message = new LegacyMessage();
        for (int at = set.position(); at < set.limit(); at += message.sizeInBytes()) {
            if (!LegacyMessage.isWellFormed(set, at, set.limit())) {
                throw new InvalidBatchException(BatchDefect.BAD_LENGTH, "a message's lengths do not fit its bytes");
            }
            message.wrap(set, at);
            if (message.crc() != message.computeCrc()) {
                throw new InvalidBatchException(BatchDefect.BAD_CRC, "a message's checksum does not match its bytes");
            }
            if (message.magic() != magic) {
                throw new InvalidBatchException(BatchDefect.BAD_RECORD, "a message set mixes formats 0 and 1");
            }
            action.accept(message);
        }
    }
}
