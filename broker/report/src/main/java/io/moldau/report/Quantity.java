package io.moldau.report;

import io.moldau.config.Units;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;

/** Sizes and durations as people read them. */
public final class Quantity {

    private static final String[] SIZES = {"bytes", "KiB", "MiB", "GiB", "TiB", "PiB"};
    private static final int KIB = 1024;

    private static final long SECOND = 1000;
    private static final long MINUTE = 60 * SECOND;
    private static final long HOUR = 60 * MINUTE;
    private static final long DAY = 24 * HOUR;

    private Quantity() {}

    /** A size such as "1.5 GiB". */
    public static String bytes(long bytes) {
        double value = bytes;
        int unit = 0;
        while (Math.abs(value) >= KIB && unit < SIZES.length - 1) {
            value /= KIB;
            unit++;
        }
        String number = String.format(Locale.ROOT, value < 10 && unit > 0 ? "%.1f" : "%.0f", value);
        return (number.endsWith(".0") ? number.substring(0, number.length() - 2) : number) + " " + SIZES[unit];
    }

    /** A duration in its two largest units, such as "2 d 3 h" or "4 min". */
    public static String duration(long ms) {
        if (ms < SECOND) {
            return ms + " ms";
        } else if (ms < MINUTE) {
            return ms / SECOND + " s";
        } else if (ms < HOUR) {
            return two(ms / MINUTE, " min", ms % MINUTE / SECOND, " s");
        }
        return ms < DAY ? two(ms / HOUR, " h", ms % HOUR / MINUTE, " min") : two(ms / DAY, " d", ms % DAY / HOUR, " h");
    }

    /** Parses a duration as {@link Units#duration} does; empty for other text. */
    public static Optional<Duration> parseDuration(String text) {
        return Units.duration(text);
    }

    private static String two(long large, String largeUnit, long small, String smallUnit) {
        return large + largeUnit + (small == 0 ? "" : " " + small + smallUnit);
    }

    /**
     * The value of a key whose name ends with its unit, in the unit that people use; empty if the raw value is just as
     * readable.
     */
    public static String ofSetting(String key, String value) {
        boolean isDuration = key.endsWith(".ms");
        if (!isDuration && !key.endsWith(".bytes")) {
            return "";
        }
        long number;
        try {
            number = Long.parseLong(value);
        } catch (NumberFormatException e) {
            return "";
        }
        if (number == Long.MAX_VALUE) {
            return "no limit";
        }
        boolean isMisleading = isDuration && number < MINUTE && number % SECOND != 0;
        return number < SECOND || isMisleading ? "" : isDuration ? duration(number) : bytes(number);
    }
}
