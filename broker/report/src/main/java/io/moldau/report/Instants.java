package io.moldau.report;

import io.moldau.config.Units;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the times that users type. */
public final class Instants {

    private static final Pattern TIME = Pattern.compile(
            "(?<date>\\d{4}-\\d\\d-\\d\\d)(?:(?:T| +)(?<time>\\d\\d?:\\d\\d(?::\\d\\d(?:[.,]\\d{1,9})?)?)"
                    + " *(?<zone>Z|UTC|GMT|[+-]\\d\\d(?::?\\d\\d)?|[a-z]+/[\\w/+-]+)?)?",
            Pattern.CASE_INSENSITIVE);
    private static final Pattern EPOCH = Pattern.compile("epoch-(ms|s):(\\d{1,15})", Pattern.CASE_INSENSITIVE);
    private static final Pattern DIGITS_OF_A_DATE = Pattern.compile(
            "(20\\d\\d)(0[1-9]|1[0-2])(0[1-9]|[12]\\d|3[01])(?:([01]\\d|2[0-3])([0-5]\\d)([0-5]\\d)?)?");

    /** The years 2010 to 2099. Other numbers, such as 9999999999999 for "the end", do not look like times. */
    private static final long FIRST_LIKELY_SECOND = 1_262_304_000L;

    private static final long LAST_LIKELY_SECOND = 4_102_444_799L;

    private Instants() {}

    /**
     * Also parses {@code now}, and how long before it, as {@link Units#duration} reads it: {@code 15m}, {@code 1h30m}
     * or {@code 2 days ago}.
     */
    public static Instant parse(String text, Instant now, ZoneId zone) {
        if (text.strip().equalsIgnoreCase("now")) {
            return now;
        }
        return Units.duration(text.strip().replaceFirst("(?i) ago$", ""))
                .map(now::minus)
                .orElseGet(() -> parse(text, zone));
    }

    /**
     * Parses a time such as {@code 2026-11-01}, {@code 2026-11-01 10:00}, {@code 2026-11-01T10:00:00+0100}, {@code
     * 2026-11-01 10:00 Europe/Prague} or {@code epoch-ms:1793527200000}. A number alone is no time.
     *
     * @param zone of a time without a zone
     * @throws DateTimeException when it is none of these
     */
    public static Instant parse(String text, ZoneId zone) {
        Matcher epoch = EPOCH.matcher(text.strip());
        if (epoch.matches()) {
            long number = Long.parseLong(epoch.group(2));
            return epoch.group(1).equalsIgnoreCase("s") ? Instant.ofEpochSecond(number) : Instant.ofEpochMilli(number);
        }
        Matcher parts = TIME.matcher(text.strip());
        if (!parts.matches()) {
            throw new DateTimeException("'" + text + "' is not a time");
        }
        LocalDate date = LocalDate.parse(parts.group("date"));
        String time = parts.group("time");
        if (time == null) {
            return date.atStartOfDay(zone).toInstant();
        }
        String named = parts.group("zone");
        return date.atTime(LocalTime.parse((time.indexOf(':') == 1 ? "0" : "") + time.replace(',', '.')))
                .atZone(named == null ? zone : ZoneId.of(named.contains("/") ? named : named.toUpperCase(Locale.ROOT)))
                .toInstant();
    }

    /**
     * How to write the time that a number looks like: {@code 2026-12-25} for {@code 20261225}, or the number with
     * {@code epoch-ms:} or {@code epoch-s:} before it. Empty for other text.
     */
    public static Optional<String> explicitForm(String number) {
        Matcher date = DIGITS_OF_A_DATE.matcher(number);
        if (date.matches()) {
            String time = date.group(4) == null ? "" : date.group(6) == null ? "T$4:$5" : "T$4:$5:$6";
            return Optional.of(date.replaceFirst("$1-$2-$3" + time));
        }
        if (!number.matches("\\d{10}|\\d{13}")) {
            return Optional.empty();
        }
        long seconds = Long.parseLong(number.substring(0, 10));
        return seconds < FIRST_LIKELY_SECOND || seconds > LAST_LIKELY_SECOND
                ? Optional.empty()
                : Optional.of((number.length() == 10 ? "epoch-s:" : "epoch-ms:") + number);
    }
}
