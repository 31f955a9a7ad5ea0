package io.moldau.broker.maintenance.scan;

/**
 * The speed of the steps of an attempt or of a broker. Time counts only while a step is in flight: waiting for a slow
 * client makes no straggler, but a step without a response does. On the scans' loop.
 */
final class StepRate {
    private int inFlight;
    private long bytes;

    /** The sum of the steps' end times minus the sum of their start times. */
    private long balanceMs;

    void onSent(long nowMs) {
        inFlight++;
        balanceMs -= nowMs;
    }

    void onResponse(long scannedBytes, long nowMs) {
        inFlight--;
        balanceMs += nowMs;
        bytes += scannedBytes;
    }

    int inFlight() {
        return inFlight;
    }

    long runtimeMs(long nowMs) {
        return balanceMs + inFlight * nowMs;
    }

    /** Infinite before any time has passed. */
    double bytesPerMs(long nowMs) {
        long runtimeMs = runtimeMs(nowMs);
        return runtimeMs == 0 ? Double.POSITIVE_INFINITY : (double) bytes / runtimeMs;
    }
}
