package io.moldau.broker.log;

/**
 * Where a leader epoch ends.
 *
 * @param endOffset exclusive; -1 if it is unknown
 */
public record EpochEnd(int epoch, long endOffset) {
    /** The log does not know the requested epoch. */
    public static final EpochEnd UNKNOWN = new EpochEnd(LeaderEpochs.NO_EPOCH, LeaderEpochs.NO_OFFSET);
}
