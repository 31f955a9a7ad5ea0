package io.moldau.report.action;

import io.moldau.admin.Futures;
import io.moldau.admin.LogAdmin;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.report.Instants;
import io.moldau.report.RefusalException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/** The position to which a group is reset. */
public sealed interface ResetTarget {

    /** The offset of this position in each partition, possibly outside of its log. */
    Map<TopicPartition, Long> offsets(List<ResetRange> logs, LogAdmin admin);

    /** The oldest record. */
    record Earliest() implements ResetTarget {
        @Override
        public Map<TopicPartition, Long> offsets(List<ResetRange> logs, LogAdmin admin) {
            return each(logs, ResetRange::start);
        }
    }

    /** The log end offset. */
    record Latest() implements ResetTarget {
        @Override
        public Map<TopicPartition, Long> offsets(List<ResetRange> logs, LogAdmin admin) {
            return each(logs, ResetRange::end);
        }
    }

    /** The committed offset; the log end offset where the group has none. */
    record Current() implements ResetTarget {
        @Override
        public Map<TopicPartition, Long> offsets(List<ResetRange> logs, LogAdmin admin) {
            return each(logs, log -> log.committed() == null ? log.end() : log.committed());
        }
    }

    /** This offset. */
    record AtOffset(long offset) implements ResetTarget {
        @Override
        public Map<TopicPartition, Long> offsets(List<ResetRange> logs, LogAdmin admin) {
            return each(logs, log -> offset);
        }
    }

    /** An offset for each partition; the log end offset of any other. */
    record Chosen(Map<TopicPartition, Long> chosen) implements ResetTarget {
        @Override
        public Map<TopicPartition, Long> offsets(List<ResetRange> logs, LogAdmin admin) {
            return chosen;
        }
    }

    /** The first record with this timestamp or a later one; the log end offset where there is none. */
    record AtTime(Instant time) implements ResetTarget {
        @Override
        public Map<TopicPartition, Long> offsets(List<ResetRange> logs, LogAdmin admin) {
            Map<TopicPartition, Long> found = Futures.await(
                    admin.offsetsAt(logs.stream().map(ResetRange::partition).toList(), time.toEpochMilli()));
            return each(logs, log -> found.getOrDefault(log.partition(), log.end()));
        }
    }

    /** This many offsets after the committed one, or before it when negative. */
    record ShiftBy(long count) implements ResetTarget {
        @Override
        public Map<TopicPartition, Long> offsets(List<ResetRange> logs, LogAdmin admin) {
            return each(logs, log -> {
                if (log.committed() == null) {
                    throw new RefusalException(
                            "the group has no committed offset in " + log.partition() + ": use --to");
                }
                return log.committed() + count;
            });
        }
    }

    private static Map<TopicPartition, Long> each(List<ResetRange> logs, ToLongFunction<ResetRange> offset) {
        return logs.stream()
                .collect(Collectors.toMap(ResetRange::partition, offset::applyAsLong, (a, b) -> b, HashMap::new));
    }

    /**
     * Parses what a user typed: {@code beginning}, {@code end} (or as Kafka's tools say, {@code earliest}, {@code
     * latest}), {@code current}, an offset, a time such as {@code 2026-11-01T10:00}, or how long ago, such as {@code
     * 90s}, {@code 15m}, {@code 2h}, {@code 7d} or {@code PT1H30M}.
     *
     * @param now the time to which "ago" is relative
     * @param zone of a time without a zone
     * @throws RefusalException when it is none of these
     */
    static ResetTarget parse(String text, Instant now, ZoneId zone) {
        return switch (text) {
            case "beginning", "earliest" -> new Earliest();
            case "end", "latest" -> new Latest();
            case "current" -> new Current();
            default -> text.matches("\\d{1,18}") ? new AtOffset(Long.parseLong(text)) : parseTime(text, now, zone);
        };
    }

    private static ResetTarget parseTime(String text, Instant now, ZoneId zone) {
        try {
            return new AtTime(Instants.parse(text, now, zone));
        } catch (DateTimeException | ArithmeticException e) {
            throw new RefusalException(
                    "'" + text + "' is not beginning, end, current, an offset, a time such as 2026-11-01T10:00,"
                            + " or how long ago, such as 15m or PT1H30M",
                    e);
        }
    }
}
