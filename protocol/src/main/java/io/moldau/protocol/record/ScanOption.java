package io.moldau.protocol.record;

import java.util.Set;

/** The bits of the field {@code options} in the requests of a scan. */
public enum ScanOption {
    /** The pattern is a text, not a regular expression. */
    FIXED_STRING(0),
    IGNORE_CASE(1),
    /** Selects the records in which the pattern is not found. */
    INVERT(2),
    /** Returns the number of matches without the records. */
    COUNT_ONLY(3),
    IN_KEY(4),
    IN_VALUE(5),
    IN_HEADERS(6),
    /** Starts no speculative attempts. */
    NO_SPECULATION(7);

    private final int mask;

    ScanOption(int bit) {
        this.mask = 1 << bit;
    }

    /** The value of the field with these options. */
    public static short encode(Set<ScanOption> options) {
        return (short) options.stream().mapToInt(option -> option.mask).sum();
    }

    /** Whether a value of the field has this option. */
    public boolean isIn(short options) {
        return (options & mask) != 0;
    }
}
