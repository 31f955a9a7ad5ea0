package io.moldau.broker.coordinator;

/**
 * Decides when a replica loads its state as a warm-up: after the 1st, 2nd, 4th ... checkpoint of a loop, up to the
 * 512th. The JVM needs several times as long for the first load as for a later one, whose code is compiled; and an
 * unreadable checkpoint is better discovered while another broker leads. Owned by one loop.
 */
final class WarmUps {

    private static final int LAST_CHECKPOINT = 1 << 9;

    private int checkpoints;

    /** Counts a checkpoint, and returns whether a warm-up load follows it. */
    boolean isDue() {
        if (checkpoints == LAST_CHECKPOINT) {
            return false;
        }
        checkpoints++;
        return Integer.bitCount(checkpoints) == 1;
    }
}
