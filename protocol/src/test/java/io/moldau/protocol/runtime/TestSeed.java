package io.moldau.protocol.runtime;

/** The seed of a randomised test that runs in every build. */
public final class TestSeed {
    private static final long FIXED = 1;

    private TestSeed() {}

    /** The property {@code seed}; without it a new seed with {@code -Pchaos}, and otherwise always the same. */
    public static long get() {
        return Long.getLong("seed", Boolean.getBoolean("seed.random") ? System.nanoTime() : FIXED);
    }
}
