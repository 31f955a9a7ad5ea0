package io.moldau.report.action;

import io.moldau.admin.Futures;
import io.moldau.admin.LogAdmin;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.report.RefusalException;
import io.moldau.report.records.StartPosition;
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

    /** A number that also looks like a time. It is an offset only if one of the logs has it. */
    record OffsetOrTime(StartPosition.OffsetOrTime typed) implements ResetTarget {
        @Override
        public Map<TopicPartition, Long> offsets(List<ResetRange> logs, LogAdmin admin) {
            if (logs.stream().noneMatch(log -> log.clamp(typed.offset()) == typed.offset())) {
                throw new RefusalException(typed.doubt());
            }
            return each(logs, log -> typed.offset());
        }
    }

    /** This many offsets before the log end offset, or the oldest record of a shorter log. */
    record Tail(long count) implements ResetTarget {
        @Override
        public Map<TopicPartition, Long> offsets(List<ResetRange> logs, LogAdmin admin) {
            return each(logs, log -> log.clamp(log.end() - count));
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
     * Parses what a user typed: {@code current}, or a {@link StartPosition}.
     *
     * @param now the time to which "ago" is relative
     * @param zone of a time without a zone
     * @throws RefusalException when it is none of these
     */
    static ResetTarget parse(String text, Instant now, ZoneId zone) {
        if (text.strip().equalsIgnoreCase("current")) {
            return new Current();
        }
        try {
            return at(StartPosition.parse(text, now, zone));
        } catch (IllegalArgumentException e) {
            throw new RefusalException(String.valueOf(e.getMessage()).replace("end, end-5", "end, current, end-5"), e);
        }
    }

    private static ResetTarget at(StartPosition position) {
        if (position instanceof StartPosition.AtOffset at) {
            return new AtOffset(at.offset());
        } else if (position instanceof StartPosition.OffsetOrTime number) {
            return new OffsetOrTime(number);
        } else if (position instanceof StartPosition.AtTime at) {
            return new AtTime(Instant.ofEpochMilli(at.timestampMs()));
        } else if (position instanceof StartPosition.Tail tail) {
            return new Tail(tail.count());
        }
        return position instanceof StartPosition.Beginning ? new Earliest() : new Latest();
    }
}
