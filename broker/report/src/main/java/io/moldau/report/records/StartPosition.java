package io.moldau.report.records;

import io.moldau.report.Instants;
import java.math.BigInteger;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The position in each partition from which to read: an end, an offset, a time, or a number of records before the end.
 */
public sealed interface StartPosition {

    /** The offsets to start from, within the range that each log has. */
    Map<Integer, Long> offsets(RecordReader reader, String topic, List<Integer> partitions);

    /** The oldest record. */
    record Beginning() implements StartPosition {
        @Override
        public Map<Integer, Long> offsets(RecordReader reader, String topic, List<Integer> partitions) {
            return reader.beginnings(topic, partitions);
        }
    }

    /** The log end offset: only records that arrive from now on. */
    record End() implements StartPosition {
        @Override
        public Map<Integer, Long> offsets(RecordReader reader, String topic, List<Integer> partitions) {
            return reader.ends(topic, partitions);
        }
    }

    /** This offset, or the nearest one in the log. */
    record AtOffset(long offset) implements StartPosition {
        @Override
        public Map<Integer, Long> offsets(RecordReader reader, String topic, List<Integer> partitions) {
            Map<Integer, Long> ends = reader.ends(topic, partitions);
            Map<Integer, Long> offsets = new HashMap<>();
            reader.beginnings(topic, partitions)
                    .forEach((partition, beginning) -> offsets.put(
                            partition, Math.max(beginning, Math.min(offset, ends.getOrDefault(partition, offset)))));
            return offsets;
        }
    }

    /**
     * A number that also looks like a time, such as 20261225. It is an offset only if the log of a partition has it.
     *
     * @param asTime how to write that time
     */
    record OffsetOrTime(long offset, String asTime) implements StartPosition {
        @Override
        public Map<Integer, Long> offsets(RecordReader reader, String topic, List<Integer> partitions) {
            Map<Integer, Long> nearest = new AtOffset(offset).offsets(reader, topic, partitions);
            if (!nearest.containsValue(offset)) {
                throw new IllegalArgumentException(doubt());
            }
            return nearest;
        }

        /** Why the number is refused where no log has this offset, and what to write. */
        public String doubt() {
            return offset + " looks like a time, and no partition has this offset: write " + asTime + " or offset:"
                    + offset;
        }
    }

    /** The first record with this timestamp or a later one. */
    record AtTime(long timestampMs) implements StartPosition {
        @Override
        public Map<Integer, Long> offsets(RecordReader reader, String topic, List<Integer> partitions) {
            return reader.offsetsAt(topic, partitions, timestampMs);
        }
    }

    /** This many offsets before the log end offset of each partition. */
    record Tail(long count) implements StartPosition {
        @Override
        public Map<Integer, Long> offsets(RecordReader reader, String topic, List<Integer> partitions) {
            Map<Integer, Long> beginnings = reader.beginnings(topic, partitions);
            Map<Integer, Long> offsets = new HashMap<>();
            reader.ends(topic, partitions)
                    .forEach((partition, end) ->
                            offsets.put(partition, Math.max(beginnings.getOrDefault(partition, 0L), end - count)));
            return offsets;
        }
    }

    /**
     * Parses what a user typed, in any case: {@code beginning} or {@code earliest}, {@code end} or {@code latest},
     * {@code end-5} for a {@link Tail}, an offset as {@code 42} or {@code offset:42}, or a time that {@link Instants}
     * reads.
     *
     * @param now the time to which "ago" is relative
     * @param zone of a time without a zone
     * @throws IllegalArgumentException when it is none of these
     */
    static StartPosition parse(String text, Instant now, ZoneId zone) {
        String word = text.strip().toLowerCase(Locale.ROOT);
        if (word.equals("beginning") || word.equals("earliest")) {
            return new Beginning();
        }
        if (word.equals("end") || word.equals("latest")) {
            return new End();
        }
        if (word.matches("(end|latest)-\\d{1,18}")) {
            return new Tail(Long.parseLong(word.substring(word.indexOf('-') + 1)));
        }
        if (word.matches("(offset:)?\\d{1,18}")) {
            long offset = Long.parseLong(word.substring(word.indexOf(':') + 1));
            return Instants.explicitForm(word)
                    .<StartPosition>map(asTime -> new OffsetOrTime(offset, asTime))
                    .orElse(new AtOffset(offset));
        }
        if (word.matches("(offset:)?\\d{19}")) {
            BigInteger offset = new BigInteger(word.substring(word.indexOf(':') + 1));
            if (offset.bitLength() < Long.SIZE) {
                // Nanoseconds since 1970 have as many digits.
                return word.startsWith("offset:")
                        ? new AtOffset(offset.longValue())
                        : new OffsetOrTime(offset.longValue(), "epoch-ms:" + word.substring(0, 13));
            }
        }
        try {
            // In a request, negative timestamps stand for the ends of the log.
            return new AtTime(Math.max(0, Instants.parse(text, now, zone).toEpochMilli()));
        } catch (DateTimeException e) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not beginning, end, end-5, an offset, a time such as 2026-11-01T10:00, or how"
                            + " long ago, such as 15m or 1h30m",
                    e);
        }
    }
}
