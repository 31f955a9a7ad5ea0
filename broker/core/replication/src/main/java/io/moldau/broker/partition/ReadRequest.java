package io.moldau.broker.partition;

/**
 * A request to read from one partition.
 *
 * @param offset the first requested offset
 * @param currentLeaderEpoch the leader epoch the reader knows of, or −1 to skip the check (KIP-320)
 * @param lastFetchedEpoch the epoch of the reader's last record, or −1 to skip the check for divergence (KIP-595)
 * @param logStartOffset the start of a follower's log, or −1
 * @param maxBytes the limit on the returned bytes
 * @param minOneBatch whether to return the first batch even if it is larger than {@code maxBytes} (KIP-74)
 * @param mayBlock whether to read records that the page cache may lack; if not, the result has a cold slice for them
 * @param lastChecksum of a follower's last batch, or −1 if the epochs suffice to compare the logs
 */
public record ReadRequest(
        Reader reader,
        long offset,
        int currentLeaderEpoch,
        int lastFetchedEpoch,
        long logStartOffset,
        int maxBytes,
        boolean minOneBatch,
        boolean mayBlock,
        long lastChecksum) {

    private static final long UNKNOWN = -1;

    /** The same request for another offset. */
    ReadRequest at(long other) {
        return new ReadRequest(
                reader,
                other,
                currentLeaderEpoch,
                lastFetchedEpoch,
                logStartOffset,
                maxBytes,
                minOneBatch,
                mayBlock,
                UNKNOWN);
    }

    /** A consumer's request to a leader. */
    public ReadRequest(long offset, int currentLeaderEpoch, int lastFetchedEpoch, int maxBytes, boolean minOneBatch) {
        this(
                Reader.CONSUMER,
                offset,
                currentLeaderEpoch,
                lastFetchedEpoch,
                UNKNOWN,
                maxBytes,
                minOneBatch,
                true,
                UNKNOWN);
    }
}
