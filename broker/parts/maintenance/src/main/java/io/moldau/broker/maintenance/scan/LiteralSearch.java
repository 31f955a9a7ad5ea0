package io.moldau.broker.maintenance.scan;

import io.moldau.protocol.record.FieldPredicate;
import java.util.Arrays;

/** Finds a short text in bytes with Horspool's algorithm (1980). Allocates nothing while it searches. Immutable. */
final class LiteralSearch implements FieldPredicate {
    /** The worst case compares each byte of the input this many times. */
    static final int MAX_BYTES = 64;

    private static final int BYTE_VALUES = 256;

    private final byte[] literal;

    /** The form in which each byte is compared. */
    private final byte[] folded = new byte[BYTE_VALUES];

    /** How far the search moves on, by the input byte under the end of the literal. */
    private final byte[] shifts = new byte[BYTE_VALUES];

    /**
     * @param text only its first {@link #MAX_BYTES} count
     * @param ignoreCase applies to the letters of ASCII
     */
    LiteralSearch(byte[] text, boolean ignoreCase) {
        this.literal = new byte[Math.min(text.length, MAX_BYTES)];
        for (int b = 0; b < BYTE_VALUES; b++) {
            folded[b] = (byte) (ignoreCase && b >= 'A' && b <= 'Z' ? Character.toLowerCase(b) : b);
        }
        Arrays.fill(shifts, (byte) literal.length);
        for (int i = 0; i < literal.length; i++) {
            literal[i] = folded[text[i] & 0xff];
            if (i < literal.length - 1) {
                shifts[literal[i] & 0xff] = (byte) (literal.length - 1 - i);
            }
        }
        for (int b = 0; b < BYTE_VALUES; b++) {
            shifts[b] = shifts[folded[b] & 0xff];
        }
    }

    @Override
    public boolean test(byte[] bytes, int from, int length) {
        int last = literal.length - 1;
        for (int at = from + last; at < from + length; at += shifts[bytes[at] & 0xff]) {
            int equal = 0;
            while (equal <= last && folded[bytes[at - equal] & 0xff] == literal[last - equal]) {
                equal++;
            }
            if (equal > last) {
                return true;
            }
        }
        return false;
    }
}
