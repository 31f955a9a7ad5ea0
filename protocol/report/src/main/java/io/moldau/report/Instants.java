package io.moldau.report;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.util.Optional;

/** Parses the times that users type. */
public final class Instants {

    private Instants() {}

    /**
     * Also parses how long before {@code now}, such as {@code 90s}, {@code 15m}, {@code 2h}, {@code 7d} or {@code
     * PT1H30M}.
     */
    public static Instant parse(String text, Instant now, ZoneId zone) {
        Optional<Duration> ago =
                text.startsWith("P") ? Optional.of(Duration.parse(text)) : Quantity.parseDuration(text);
        return ago.map(now::minus).orElseGet(() -> parse(text, zone));
    }

    /**
     * Parses a time such as {@code 2026-11-01}, {@code 2026-11-01T10:00} or {@code 2026-11-01T10:00:00Z}.
     *
     * @param zone of a time without a zone
     * @throws java.time.DateTimeException when it is none of these
     */
    public static Instant parse(String text, ZoneId zone) {
        if (text.indexOf('T') < 0) {
            return LocalDate.parse(text).atStartOfDay(zone).toInstant();
        }
        if (text.matches(".*(Z|[+-]\\d\\d:?\\d\\d)")) {
            return OffsetDateTime.parse(text).toInstant();
        }
        return LocalDateTime.parse(text).atZone(zone).toInstant();
    }
}
