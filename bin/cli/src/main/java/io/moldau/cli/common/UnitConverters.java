package io.moldau.cli.common;

import io.moldau.config.KeyTable;
import io.moldau.config.Units;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads the durations and sizes of a command line with {@link Units}. */
public final class UnitConverters {

    private UnitConverters() {}

    /** A duration; a number without a unit counts seconds. */
    public static final class Seconds implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            return duration(text, ChronoUnit.SECONDS);
        }
    }

    /** A duration; a number without a unit counts minutes. */
    public static final class Minutes implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            return duration(text, ChronoUnit.MINUTES);
        }
    }

    /** A size in bytes. */
    public static final class Bytes implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            return Units.bytes(text).orElseThrow(() -> notBytes(text));
        }
    }

    /** Bytes per second, above 0. */
    public static final class BytesPerSecond implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            return Units.bytesPerSecond(text).filter(rate -> rate > 0).orElseThrow(() -> notBytes(text));
        }
    }

    /** Settings with the plain numbers that Kafka reads; tells the user each number that replaces a typed value. */
    public static Map<String, String> plain(KeyTable table, Map<String, String> typed, Console console) {
        Map<String, String> plain = Units.plain(table, typed);
        typed.forEach((key, text) -> tell(key, text, plain.getOrDefault(key, text), console));
        return plain;
    }

    /** Like {@link #plain}, for a quota in bytes per second. */
    public static String plainRate(String key, String typed, Console console) {
        String plain = Units.bytesPerSecond(typed).map(String::valueOf).orElse(typed);
        tell(key, typed, plain, console);
        return plain;
    }

    private static void tell(String key, String typed, String plain, Console console) {
        if (!plain.equals(typed)) {
            console.err().println(key + ": " + typed + " is " + plain);
        }
    }

    private static Duration duration(String text, ChronoUnit ofNumber) {
        return text.matches("[+-]?\\d{1,10}")
                ? Duration.of(Long.parseLong(text), ofNumber)
                : Units.duration(text)
                        .orElseThrow(() -> new TypeConversionException(
                                "'" + text + "' is not a duration, such as 500ms, 90s or 1h30m"));
    }

    private static TypeConversionException notBytes(String text) {
        return new TypeConversionException("'" + text + "' is not a number of bytes, such as 50M or 1.5G");
    }
}
