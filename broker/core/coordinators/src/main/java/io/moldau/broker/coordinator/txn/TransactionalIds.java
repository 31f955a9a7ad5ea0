package io.moldau.broker.coordinator.txn;

import io.moldau.broker.coordinator.CoordinatorState;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The state of one partition of {@code __transaction_state}: each transactional id with its metadata. */
public final class TransactionalIds implements CoordinatorState<TransactionRecord> {

    private final Map<String, TransactionMetadata> metadata = new HashMap<>();

    /** The ids whose transaction is open, usually a small fraction. */
    private final Set<String> open = new TreeSet<>();

    @Override
    public void replay(TransactionRecord record) {
        String id = record.transactionalId();
        TransactionMetadata next = record.metadata();
        if (next == null) {
            metadata.remove(id);
        } else {
            metadata.put(id, next);
        }
        if (next != null && next.state().isOpen()) {
            open.add(id);
        } else {
            open.remove(id);
        }
    }

    /** Nothing here is written in transactions. */
    @Override
    public void replayPending(long producerId, TransactionRecord record) {}

    @Override
    public void endTransaction(long producerId, boolean committed) {}

    /** The metadata of an id, or null if the id is not known. */
    @Nullable
    TransactionMetadata find(String id) {
        return metadata.get(id);
    }

    /** Every id with its metadata; a view. */
    Map<String, TransactionMetadata> all() {
        return Collections.unmodifiableMap(metadata);
    }

    /** The ids whose transaction has not ended in all its partitions; a copy. */
    List<String> open() {
        return List.copyOf(open);
    }
}
