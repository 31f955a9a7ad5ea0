package io.moldau.report;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Waits between two checks of a cluster; tests do not wait. */
public interface Pause {

    /** Waits; an interrupt ends the wait and stays set. */
    void sleep(Duration duration);

    /** The wait of a command's process. */
    static void real(Duration duration) {
        try {
            TimeUnit.NANOSECONDS.sleep(duration.toNanos());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
