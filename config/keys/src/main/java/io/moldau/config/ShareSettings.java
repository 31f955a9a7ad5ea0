package io.moldau.config;

import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToIntFunction;

/**
 * What the coordinator and the leaders apply to one share group (KIP-932). Immutable.
 *
 * @param heartbeatIntervalMs the longest interval that a member is given
 * @param assignmentIntervalMs the shortest time between two assignments
 * @param maxSize the most members
 * @param maxSessions the most share sessions of a broker, of all groups together
 * @param deliveryLimit how often a record is delivered at most
 * @param maxLocks the most records of one partition that are in delivery
 * @param backoffMs the wait before the second delivery of a record; 0 for no wait before any
 * @param maxBackoffMs the longest wait; positive
 * @param deadLetterTopic empty for none
 * @param copiesDeadLetters whether a dead letter has the key and the value of its record
 */
public record ShareSettings(
        int sessionTimeoutMs,
        int heartbeatIntervalMs,
        int assignmentIntervalMs,
        int maxSize,
        int maxSessions,
        int lockDurationMs,
        int deliveryLimit,
        int maxLocks,
        boolean readCommitted,
        boolean renewEnabled,
        Start start,
        int backoffMs,
        int maxBackoffMs,
        String deadLetterTopic,
        boolean copiesDeadLetters) {
    static final String START = "share.auto.offset.reset";
    static final String BACKOFF = "moldau.share.redelivery.backoff.ms";
    static final String MAX_BACKOFF = "moldau.share.redelivery.backoff.max.ms";
    static final String DEAD_LETTERS = "errors.deadletterqueue.topic.name";

    private static final int HOUR_MS = 3_600_000;

    /**
     * Where a group begins in a partition that is new to it.
     *
     * @param durationMs how far back from now, for {@link Kind#BY_DURATION}; not negative
     */
    public record Start(Kind kind, long durationMs) {
        private static final String BY_DURATION = "by_duration:";

        /** The values of {@code share.auto.offset.reset}. */
        public enum Kind {
            EARLIEST,
            LATEST,
            BY_DURATION
        }

        /** Empty for a duration that is malformed, negative, or too long to count in milliseconds. */
        static Optional<Start> parse(String text) {
            if (!text.startsWith(BY_DURATION)) {
                return Optional.of(new Start(text.equals("earliest") ? Kind.EARLIEST : Kind.LATEST, 0));
            }
            try {
                Duration back = Duration.parse(text.substring(BY_DURATION.length()));
                return back.isNegative() ? Optional.empty() : Optional.of(new Start(Kind.BY_DURATION, back.toMillis()));
            } catch (DateTimeParseException | ArithmeticException e) {
                return Optional.empty();
            }
        }
    }

    /** The settings of every group that has none of its own. */
    public static ShareSettings of(Settings broker) {
        return GroupOverrides.ofShareGroup(Map.of(), broker);
    }

    /**
     * A group with these keys on a broker with the defaults, but without that broker's bounds.
     *
     * @throws ConfigException if a key is unknown, or a value is one that no broker allows
     */
    public static ShareSettings of(Map<String, String> groupKeys) {
        ConfigValidation validation = new ConfigValidation();
        validation.values(KeyTable.group(), groupKeys);
        validation.warnings().forEach(validation::problem);
        validation.throwIfRefused();
        Settings group = GroupOverrides.settings(groupKeys, Settings.of(KeyTable.broker(), Map.of()));
        return of(group, group::getInt);
    }

    /** @param bounded gives the value of a key for which the broker has bounds */
    static ShareSettings of(Settings group, ToIntFunction<String> bounded) {
        int sessionMs = bounded.applyAsInt("share.session.timeout.ms");
        int maxBackoffMs = group.getInt(MAX_BACKOFF);
        return new ShareSettings(
                sessionMs,
                ConsumerProtocolConfig.inTime(bounded.applyAsInt("share.heartbeat.interval.ms"), sessionMs),
                bounded.applyAsInt("share.assignment.interval.ms"),
                group.broker().getInt("group.share.max.size"),
                group.broker().getInt("group.share.max.share.sessions"),
                bounded.applyAsInt("share.record.lock.duration.ms"),
                bounded.applyAsInt("share.delivery.count.limit"),
                bounded.applyAsInt("share.partition.max.record.locks"),
                group.getString("share.isolation.level").equals("read_committed"),
                group.getBoolean("share.renew.acknowledge.enable"),
                Start.parse(group.getString(START)).orElse(new Start(Start.Kind.LATEST, 0)),
                group.getInt(BACKOFF),
                maxBackoffMs == 0 ? HOUR_MS : maxBackoffMs,
                group.getString(DEAD_LETTERS),
                group.getBoolean("errors.deadletterqueue.copy.record.enable"));
    }

    /** The milliseconds for which no member gets a record after so many deliveries of it have failed. */
    public long backoffMs(int deliveryCount) {
        return deliveryCount < 1
                ? 0
                : Math.min(maxBackoffMs, (long) backoffMs << Math.min(deliveryCount - 1, Integer.SIZE - 1));
    }
}
