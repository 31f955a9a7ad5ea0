package io.moldau.consumer.fetch;

import io.moldau.protocol.api.TopicPartition;

/**
 * Fetch state of one partition: the next offset, and what keeps the partition from being fetched. It lives from one
 * seek or assignment to the next, so its generation is constant. On the loop only.
 */
final class PartitionFetch {

    /** Buffered responses per partition: one that the user's thread reads, and one prefetched. */
    static final int MAX_BUFFERED = 2;

    private sealed interface State {}

    /** The first offset is being looked up. */
    private record AwaitingOffset() implements State {}

    /** Fetched from {@code offset} on, after a record of {@code lastEpoch} or −1, not before {@code notBeforeMs}. */
    private record Fetching(long offset, int lastEpoch, long notBeforeMs) implements State {}

    /** After an error that only the user can resolve. */
    private record Stopped() implements State {}

    private final TopicPartition name;
    private final int generation;
    private final EndOffsets ends;
    private State state = new AwaitingOffset();
    private boolean paused;

    /** Responses that the user's thread has not released, and their bytes. */
    private int buffered;

    private long bufferedBytes;

    PartitionFetch(TopicPartition name, int generation, boolean paused, EndOffsets ends) {
        this.name = name;
        this.generation = generation;
        this.paused = paused;
        this.ends = ends;
    }

    TopicPartition name() {
        return name;
    }

    int generation() {
        return generation;
    }

    EndOffsets ends() {
        return ends;
    }

    boolean isAwaitingOffset() {
        return state instanceof AwaitingOffset;
    }

    /** @param lastEpoch leader epoch of the record before the offset, or −1 */
    void becomeFetching(long offset, int lastEpoch) {
        state = new Fetching(offset, lastEpoch, 0);
    }

    void becomeStopped() {
        state = new Stopped();
    }

    void setPaused(boolean paused) {
        this.paused = paused;
    }

    /** Delays the next fetch after a failed one. */
    void backOff(long untilMs) {
        if (state instanceof Fetching fetching) {
            state = new Fetching(fetching.offset(), fetching.lastEpoch(), untilMs);
        }
    }

    boolean mayFetch(long nowMs) {
        return state instanceof Fetching fetching
                && !paused
                && buffered < MAX_BUFFERED
                && fetching.notBeforeMs() <= nowMs;
    }

    /** The offset to fetch next; only while {@link #mayFetch}. */
    long offset() {
        return fetching().offset();
    }

    /** The leader epoch of the record before that offset, or −1. */
    int lastEpoch() {
        return fetching().lastEpoch();
    }

    private Fetching fetching() {
        if (state instanceof Fetching fetching) {
            return fetching;
        }
        throw new IllegalStateException(name + " has no offset");
    }

    /** Whether the partition still waits for the response to a fetch from {@code offset}. */
    boolean expects(int fetchGeneration, long offset) {
        return fetchGeneration == generation && state instanceof Fetching fetching && fetching.offset() == offset;
    }

    /** Records before {@code nextOffset} are on their way to the user's thread. */
    void onFetched(long nextOffset, int lastEpoch, int bytes) {
        buffered++;
        bufferedBytes += bytes;
        state = new Fetching(nextOffset, lastEpoch, 0);
    }

    void onReleased(int bytes) {
        buffered--;
        bufferedBytes -= bytes;
    }

    /** Bytes that the user's thread holds until the partition is resumed. */
    long pausedBytes() {
        return paused ? bufferedBytes : 0;
    }
}
