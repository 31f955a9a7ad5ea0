package io.moldau.cli.placement;

import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The options of commands that copy replicas. */
final class MoveOptions {

    private static final String UNITS = "KMGT";
    private static final int KIB_BITS = 10;

    @Option(
            names = "--throttle",
            paramLabel = "<bytes>",
            converter = BytesConverter.class,
            description = "Bytes per second that each broker may copy for the move: 50M, 1G. Removed"
                    + " at the end; after an interruption the next command removes it")
    private @Nullable Long throttle;

    @Option(names = "--no-wait", description = "Return as soon as the move has begun")
    private boolean noWait;

    /** Parses sizes. */
    static final class BytesConverter implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            String upper = text.toUpperCase(Locale.ROOT).replaceFirst("I?B?(/S)?$", "");
            int unit = upper.isEmpty() ? -1 : UNITS.indexOf(upper.charAt(upper.length() - 1));
            try {
                long number = Long.parseLong(unit < 0 ? upper : upper.substring(0, upper.length() - 1));
                long bytes = Math.multiplyExact(number, 1L << (KIB_BITS * (unit + 1)));
                if (bytes > 0) {
                    return bytes;
                }
            } catch (ArithmeticException | NumberFormatException e) {
                // the message below
            }
            throw new TypeConversionException("'" + text + "' is not a number of bytes, such as 50M");
        }
    }

    /** Bytes per second, or null for no limit. */
    @Nullable
    Long throttle() {
        return throttle;
    }

    boolean isWaiting() {
        return !noWait;
    }
}
