package io.moldau.protocol.runtime;

/** The seed of a randomised test. */
public final class TestSeed {
    private static final long FIXED = 1;

    private TestSeed() {}

    /**
     * The property {@code seed}; without it a new seed with {@code -Pchaos}, and otherwise always the same. Prints a
     * new seed at once, so that the report of a failed test has it.
     */
    public static long get() {
        if (!Boolean.getBoolean("seed.random")) {
            return Long.getLong("seed", FIXED);
        }
        long seed = Long.getLong("seed", System.nanoTime());
        System.out.println("-Dseed=" + seed);
        BuildProgress.onNewSeed(seed);
        return seed;
    }
}
