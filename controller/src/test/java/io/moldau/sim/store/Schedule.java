package io.moldau.sim.store;

import java.util.random.RandomGenerator;

/** Virtual time as the simulated store sees it. */
public interface Schedule {

    /** The generator of every random choice. */
    RandomGenerator chance();

    /** Runs an event once, after a delay; {@code label} describes it in the trace. */
    void after(long delayMicros, String label, Runnable event);
}
