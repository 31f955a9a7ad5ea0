package io.moldau.broker.coordinator;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The latest record of each key, as if the log were compacted. Confined to one thread at a time. */
final class LatestRecords implements RecordSink {

    private final Map<RecordKey, byte[]> values = new HashMap<>();
    private final PendingRecords<RecordKey, byte[]> pending = new PendingRecords<>();

    @Override
    public void accept(ByteBuffer key, @Nullable ByteBuffer value) {
        RecordKey own = RecordKey.of(key);
        pending.supersede(own);
        if (value == null) {
            values.remove(own);
        } else {
            values.put(own, RecordKey.copy(value));
        }
    }

    @Override
    public void acceptPending(long producerId, ByteBuffer key, @Nullable ByteBuffer value) {
        if (value == null) {
            pending.remove(producerId, RecordKey.of(key));
        } else {
            pending.put(producerId, RecordKey.of(key), RecordKey.copy(value));
        }
    }

    @Override
    public void endTransaction(long producerId, boolean committed) {
        if (committed) {
            values.putAll(pending.commit(producerId));
        } else {
            pending.abort(producerId);
        }
    }

    Map<RecordKey, byte[]> values() {
        return values;
    }

    /** The records of open transactions, in log order. */
    List<PendingRecords.Pending<RecordKey, byte[]>> pending() {
        return pending.inOrder();
    }
}
