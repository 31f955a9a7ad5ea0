package io.moldau.broker.tier.upload;

/** Counts the uploads and deletions of a broker's remote segments, by topic. Called on any loop. */
public interface UploadMeter {
    /** Counts nothing. */
    UploadMeter NONE = new UploadMeter() {};

    default void copyRequested(String topic) {}

    /** A manifest lists a further segment, whose records have this size. */
    default void copied(String topic, long bytes) {}

    default void copyFailed(String topic) {}

    default void deleteRequested(String topic, int segments) {}

    default void deleteFailed(String topic) {}
}
