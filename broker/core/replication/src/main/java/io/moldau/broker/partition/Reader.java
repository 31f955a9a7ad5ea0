package io.moldau.broker.partition;

import io.moldau.protocol.record.RecordBatch;
import org.jspecify.annotations.Nullable;

/** The kind of client that reads a partition. */
public sealed interface Reader {

    /** A consumer that reads uncommitted records, from leaders only. */
    Reader CONSUMER = new Consumer("", false, false);

    /** A consumer that reads committed records, from leaders only. */
    Reader COMMITTED_CONSUMER = new Consumer("", false, true);

    /**
     * A consumer. It sees records below the high watermark, or below the last stable offset.
     *
     * @param rack its rack, or empty if unknown
     * @param mayReadFollowers whether it can fetch from followers (KIP-392)
     * @param readCommitted whether it sees only records below the last stable offset (KIP-98)
     * @param format the newest record format that it knows
     * @param knowsZstd whether it may read a topic whose {@code compression.type} is zstd (KIP-110)
     * @param choice of the replica that it reads, or null to choose by its rack
     * @param comparesReplicas whether it is a broker or a tool that asks this very replica, and learns its ordered start
     */
    record Consumer(
            String rack,
            boolean mayReadFollowers,
            boolean readCommitted,
            byte format,
            boolean knowsZstd,
            @Nullable ReplicaChoice choice,
            boolean comparesReplicas)
            implements Reader {
        /** A consumer that knows every format and codec. */
        public Consumer(String rack, boolean mayReadFollowers, boolean readCommitted) {
            this(rack, mayReadFollowers, readCommitted, RecordBatch.MAGIC_V2, true, null, false);
        }
    }

    /**
     * A follower. It sees all records of the log, and the offset that it requests tells the leader its progress.
     *
     * @param brokerEpoch of its registration, or −1 if unknown
     */
    record Replica(int brokerId, long brokerEpoch) implements Reader {}
}
