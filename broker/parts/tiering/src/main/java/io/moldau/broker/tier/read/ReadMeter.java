package io.moldau.broker.tier.read;

/** Counts the reads of the records that only the bucket has. Any thread. */
public interface ReadMeter {
    ReadMeter NONE = new ReadMeter() {};

    /** A reader has got records of one partition. */
    default void fetchRequested(String topic) {}

    /** The bytes of those records. */
    default void fetched(String topic, long bytes) {}

    /** An attempt to get records into the cache has failed. */
    default void fetchFailed(String topic) {}
}
