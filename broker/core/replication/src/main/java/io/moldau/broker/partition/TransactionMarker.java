package io.moldau.broker.partition;

import io.moldau.protocol.record.ControlRecord;

/**
 * The marker that a transaction coordinator writes to every partition of a transaction to commit or abort it (KIP-98).
 *
 * @param hasNextEpoch whether the epoch is that of the producer's next transaction, which the end of a transaction has
 *     raised (KIP-890); otherwise the records of the transaction may have the same epoch
 */
public record TransactionMarker(long producerId, short producerEpoch, boolean hasNextEpoch, ControlRecord marker) {

    public boolean isCommit() {
        return marker.type() == ControlRecord.Type.COMMIT;
    }
}
