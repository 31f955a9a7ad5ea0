package io.moldau.config;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.DateTimeException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses durations and sizes as people type them. Files and the metadata store hold plain numbers, because Kafka reads
 * nothing else; commands convert before they send. Any thread.
 */
public final class Units {

    /** No duration or size is longer, and arithmetic on a longer number is slow. */
    private static final int MAX_CHARS = 100;

    private static final String NUMBER = "(\\d+(?:\\.\\d+)?) *";
    private static final Pattern DURATION_PART = Pattern.compile(NUMBER + "([a-z]+) *");
    private static final Pattern SIZE = Pattern.compile(NUMBER + "(?:([kmgtp])(?:i?b?)|b|bytes?)?");
    private static final Pattern THOUSANDS = Pattern.compile("[1-9]\\d{0,2}([,_]\\d{3})+");
    private static final String SIZE_PREFIXES = "kmgtp";
    private static final int KIB_BITS = 10;

    private static final Pattern KEY_OF_BYTES = Pattern.compile(
            "\\bbytes\\b|(buffer|request|receive)\\.size$|^batch\\.size$|^buffer\\.memory$|throttled\\.rate$");

    /** A unit of time, and how people and the last word of a key write it. */
    private record UnitOfTime(long ms, List<String> names) {}

    private static final List<UnitOfTime> TIME_UNITS = List.of(
            new UnitOfTime(1, List.of("ms", "millisecond", "milliseconds")),
            new UnitOfTime(1_000, List.of("s", "sec", "secs", "second", "seconds")),
            new UnitOfTime(60_000, List.of("m", "min", "mins", "minute", "minutes")),
            new UnitOfTime(3_600_000, List.of("h", "hr", "hrs", "hour", "hours")),
            new UnitOfTime(86_400_000, List.of("d", "day", "days")),
            new UnitOfTime(604_800_000, List.of("w", "week", "weeks")));

    private Units() {}

    /**
     * Parses a duration such as {@code 500ms}, {@code 1h30m}, {@code 1.5 days} or {@code PT1H30M}.
     *
     * @return whole milliseconds, from 0; empty for other text, such as a number without a unit, or {@code 1M}, which
     *     may be a minute or a month
     */
    public static Optional<Duration> duration(String text) {
        String typed = text.strip();
        if (typed.isEmpty() || typed.length() > MAX_CHARS || typed.matches(NUMBER + "M")) {
            return Optional.empty();
        }
        String lower = typed.toLowerCase(Locale.ROOT);
        try {
            return lower.startsWith("p")
                    ? Optional.of(Duration.ofMillis(Duration.parse(typed).toMillis()))
                            .filter(duration -> !duration.isNegative())
                    : sumOfParts(lower);
        } catch (ArithmeticException | DateTimeException e) {
            return Optional.empty();
        }
    }

    /** Units must shrink from part to part: {@code 1h30h} is a slip. */
    private static Optional<Duration> sumOfParts(String text) {
        BigDecimal ms = BigDecimal.ZERO;
        long previousUnit = Long.MAX_VALUE;
        Matcher part = DURATION_PART.matcher(text);
        for (int at = 0; at < text.length(); at = part.end()) {
            long unit = part.region(at, text.length()).lookingAt() ? unitMs(part.group(2)) : 0;
            if (unit == 0 || unit >= previousUnit) {
                return Optional.empty();
            }
            ms = ms.add(new BigDecimal(part.group(1)).multiply(BigDecimal.valueOf(unit)));
            previousUnit = unit;
        }
        return Optional.of(Duration.ofMillis(ms.longValueExact()));
    }

    /** 0 for a word that is no unit of time. */
    private static long unitMs(String name) {
        return TIME_UNITS.stream()
                .filter(unit -> unit.names().contains(name))
                .mapToLong(UnitOfTime::ms)
                .findFirst()
                .orElse(0);
    }

    /**
     * Parses a size such as {@code 4096}, {@code 1.5G}, {@code 1 GB} or {@code 512MiB}. Each prefix is 1024 times the
     * one before it, with or without the {@code i}, as in Kafka's defaults and the JVM's options.
     *
     * @return bytes, from 0, rounded to a whole number; empty for other text
     */
    public static Optional<Long> bytes(String text) {
        Matcher size = SIZE.matcher(text.strip().toLowerCase(Locale.ROOT));
        if (text.length() > MAX_CHARS || !size.matches()) {
            return grouped(text);
        }
        String prefix = size.group(2);
        if (prefix == null && size.group(1).contains(".")) {
            return Optional.empty(); // 1.000 is a thousand in many countries
        }
        long factor = prefix == null ? 1 : 1L << (KIB_BITS * (SIZE_PREFIXES.indexOf(prefix) + 1));
        try {
            return Optional.of(new BigDecimal(size.group(1))
                    .multiply(BigDecimal.valueOf(factor))
                    .setScale(0, RoundingMode.HALF_UP)
                    .longValueExact());
        } catch (ArithmeticException e) {
            return Optional.empty();
        }
    }

    /** Like {@link #bytes}, and takes {@code /s} at the end. */
    public static Optional<Long> bytesPerSecond(String text) {
        return bytes(text.strip().replaceFirst("/[sS]$", ""));
    }

    /** A whole number with its thousands apart, such as {@code 1,000,000}. */
    private static Optional<Long> grouped(String text) {
        String digits = text.strip().replaceAll("[,_]", "");
        return digits.matches("\\d{1,18}") && THOUSANDS.matcher(text.strip()).matches()
                ? Optional.of(Long.valueOf(digits))
                : Optional.empty();
    }

    /**
     * Converts settings to the numbers that Kafka reads: {@code retention.ms=7d} to {@code retention.ms=604800000}.
     *
     * @return the same keys in the same order; a value without a unit that fits its key is unchanged, so that
     *     validation judges it
     */
    public static Map<String, String> plain(KeyTable table, Map<String, String> typed) {
        Map<String, String> plain = new LinkedHashMap<>();
        typed.forEach((name, text) -> plain.put(
                name,
                number(table.findOrUnknown(name), text).map(String::valueOf).orElse(text)));
        return plain;
    }

    /** The whole number, in the unit that the key's name states, that a text with a unit, or a size, stands for. */
    static Optional<Long> number(ConfigKey key, String text) {
        if (!key.type().isNumber()) {
            return Optional.empty();
        }
        String name = key.name();
        if (KEY_OF_BYTES.matcher(name).find()) {
            return name.endsWith(".rate") || name.endsWith(".per.second") ? bytesPerSecond(text) : bytes(text);
        }
        long unit = unitMs(name.substring(name.lastIndexOf('.') + 1));
        Optional<Long> grouped = key.type() == ConfigType.DOUBLE ? Optional.empty() : grouped(text);
        return unit == 0 || grouped.isPresent()
                ? grouped
                : duration(text)
                        .map(Duration::toMillis)
                        .filter(ms -> ms % unit == 0)
                        .map(ms -> ms / unit);
    }
}
