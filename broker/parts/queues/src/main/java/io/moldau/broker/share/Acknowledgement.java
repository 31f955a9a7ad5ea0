package io.moldau.broker.share;

/**
 * What a member says of consecutive offsets.
 *
 * @param lastOffset inclusive
 * @param types one for all offsets, or one for each; each is one of the constants
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record Acknowledgement(long firstOffset, long lastOffset, byte[] types) {
    /** The offset has no record. */
    public static final byte GAP = 0;

    public static final byte ACCEPT = 1;
    public static final byte RELEASE = 2;
    public static final byte REJECT = 3;

    /** The member needs more time (KIP-1222). */
    public static final byte RENEW = 4;

    byte typeAt(long offset) {
        return types[types.length == 1 ? 0 : (int) (offset - firstOffset)];
    }

    /** The last of the offsets from this one on that have its type. */
    long lastLike(long offset) {
        if (types.length == 1) {
            return lastOffset;
        }
        int index = (int) (offset - firstOffset);
        while (index + 1 < types.length && types[index + 1] == types[index]) {
            index++;
        }
        return firstOffset + index;
    }
}
