package io.moldau.sim.runtime;

/**
 * An event with a description for people ({@code toString}) and a fingerprint for the hash of the trace. Neither may
 * depend on the run of the JVM: no identity hash, no address.
 */
public interface Traced extends Runnable {

    /** Equal for equal events, in every run. */
    int fingerprint();

    /** An event with a fixed description. */
    static Traced of(String words, Runnable action) {
        return new Traced() {
            @Override
            public void run() {
                action.run();
            }

            @Override
            public int fingerprint() {
                return words.hashCode();
            }

            @Override
            public String toString() {
                return words;
            }
        };
    }
}
