package io.moldau.report.records;

import io.moldau.report.Instants;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.List;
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
     * Parses what a user typed: {@code beginning}, {@code end}, {@code end-5} for a {@link Tail}, an offset, or a time
     * such as {@code 2026-11-01}, {@code 2026-11-01T10:00} or {@code 2026-11-01T10:00:00Z}.
     *
     * @param zone of a time without a zone
     * @throws IllegalArgumentException when it is none of these
     */
    static StartPosition parse(String text, ZoneId zone) {
        if (text.equals("beginning")) {
            return new Beginning();
        }
        if (text.equals("end")) {
            return new End();
        }
        if (text.matches("end-\\d{1,18}")) {
            return new Tail(Long.parseLong(text.substring("end-".length())));
        }
        if (text.matches("\\d{1,18}")) {
            return new AtOffset(Long.parseLong(text));
        }
        try {
            return new AtTime(Instants.parse(text, zone).toEpochMilli());
        } catch (DateTimeException e) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not beginning, end, end-5, an offset, or a time such as 2026-11-01T10:00", e);
        }
    }
}
