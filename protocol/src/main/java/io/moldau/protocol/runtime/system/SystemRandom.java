package io.moldau.protocol.runtime.system;

import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/** The chance of a real client. */
public final class SystemRandom {

    private SystemRandom() {}

    /**
     * A generator for one thread, with a seed of its own; not for secrets. {@link RandomGenerator#getDefault} would fail
     * on Java 17 in an isolated class loader, and without the module {@code jdk.random}.
     */
    public static RandomGenerator create() {
        return new SplittableRandom();
    }
}
