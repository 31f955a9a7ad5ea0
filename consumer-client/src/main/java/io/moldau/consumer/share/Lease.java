package io.moldau.consumer.share;

import io.moldau.protocol.api.TopicPartition;

/** The locks that one response has given this member in one partition. Any thread. */
public final class Lease {
    private final SharedPartition partition;
    private final ShareSession session;
    private final int generation;
    private final long receivedMs;
    private final int lockMs;

    Lease(SharedPartition partition, ShareSession session, long receivedMs, int lockMs) {
        this.partition = partition;
        this.session = session;
        this.generation = session.generation();
        this.receivedMs = receivedMs;
        this.lockMs = lockMs;
    }

    /** The partition of the records. */
    public TopicPartition name() {
        return partition.name();
    }

    /** How long the leader keeps a lock that is not renewed. */
    public int lockMs() {
        return lockMs;
    }

    /** Whether the locks have surely ended, unless they were renewed; {@code nowMs} is monotonic. */
    public boolean isOver(long nowMs) {
        return isSessionOver() || nowMs - receivedMs >= lockMs;
    }

    boolean isSessionOver() {
        return session.generation() != generation;
    }

    SharedPartition partition() {
        return partition;
    }

    ShareSession session() {
        return session;
    }
}
