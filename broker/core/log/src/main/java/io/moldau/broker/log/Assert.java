package io.moldau.broker.log;

import io.moldau.protocol.runtime.BrokenStateException;

/**
 * Checks what the broker's own code guarantees, whatever files and peers contain. Always on; allocates only to throw a
 * {@link BrokenStateException}, whose message has the owner of the state and the claim. Any thread.
 */
public final class Assert {
    private Assert() {}

    public static void that(boolean holds, Object owner, String claim) {
        if (!holds) {
            throw broken(owner, claim);
        }
    }

    public static void atMost(long value, long limit, Object owner, String claim) {
        if (value > limit) {
            throw broken(owner, claim + " (" + value + " > " + limit + ")");
        }
    }

    private static BrokenStateException broken(Object owner, String claim) {
        String message = owner + ": assertion failed: " + claim;
        return new BrokenStateException(message, new IllegalStateException(message));
    }
}
