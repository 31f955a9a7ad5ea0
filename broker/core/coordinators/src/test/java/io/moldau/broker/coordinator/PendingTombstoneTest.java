package io.moldau.broker.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

/** A checkpoint agrees with the coordinator that a tombstone deletes what waits in a transaction. */
class PendingTombstoneTest {

    @Test
    void aCommitBringsNoDeletedRecordBack() {
        LatestRecords records = new LatestRecords();
        records.acceptPending(7, ByteBuffer.wrap(new byte[] {1}), ByteBuffer.wrap(new byte[] {2}));
        records.accept(ByteBuffer.wrap(new byte[] {1}), null);
        records.endTransaction(7, true);

        assertThat(records.values()).isEmpty();
    }
}
