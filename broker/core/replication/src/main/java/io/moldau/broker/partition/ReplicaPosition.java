package io.moldau.broker.partition;

/**
 * The position of a follower's next fetch.
 *
 * @param endOffset the log end offset
 * @param lastEpoch the latest epoch of the log, or −1 if it has none
 * @param logStartOffset the log start offset
 * @param lastChecksum see {@link ReadRequest#lastChecksum}
 */
public record ReplicaPosition(long endOffset, int lastEpoch, long logStartOffset, long lastChecksum) {}
