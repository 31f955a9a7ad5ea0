package io.moldau.http.history;

/** What a series measures. */
public enum Measure {
    RECORDS_PER_SECOND,
    BYTES_PER_SECOND,
    DISK_BYTES,
    LAG;

    /** Whether a value is the mean since the sample before it, and not the state at its moment. */
    public boolean isRate() {
        return this == RECORDS_PER_SECOND || this == BYTES_PER_SECOND;
    }
}
