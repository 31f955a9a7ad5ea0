package io.moldau.broker.coordinator.txn;

import io.moldau.broker.coordinator.Journal;
import io.moldau.protocol.api.ErrorCode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The transactional ids of one partition while this broker leads it, and their transitions, which go through the log.
 * The metadata changes when the leader's log has the record. Until every in-sync replica has it the id is pending, and
 * no other transition of the id begins, except that more partitions are added. Owned by the partition's loop.
 */
final class TransactionStateManager {

    private final TransactionalIds ids;
    private final Journal<TransactionRecord> journal;

    /** By id, how many of its transitions are not replicated. */
    private final Map<String, Integer> pending = new HashMap<>();

    TransactionStateManager(TransactionalIds ids, Journal<TransactionRecord> journal) {
        this.ids = ids;
        this.journal = journal;
    }

    /** The metadata of an id, or null if it has none. */
    @Nullable
    TransactionMetadata find(String id) {
        return ids.find(id);
    }

    /** Every id with its metadata; a view. */
    Map<String, TransactionMetadata> all() {
        return ids.all();
    }

    /** The ids whose transaction has not ended in all its partitions; a copy. */
    List<String> open() {
        return ids.open();
    }

    boolean isPending(String id) {
        return pending.containsKey(id);
    }

    /** Blocks other transitions while the caller prepares the next one, until {@link #release}. */
    void reserve(String id) {
        pending.merge(id, 1, Integer::sum);
    }

    void release(String id) {
        pending.computeIfPresent(id, (key, count) -> count == 1 ? null : count - 1);
    }

    /**
     * Makes a transition.
     *
     * @param onReplicated runs on the loop, once, now or later: NONE when every in-sync replica has the record. After
     *     an error {@link #find} shows whether the transition was refused or may still take effect
     */
    void append(String id, TransactionMetadata next, Consumer<ErrorCode> onReplicated) {
        reserve(id);
        journal.append(List.of(new TransactionRecord(id, next)), error -> {
            release(id);
            onReplicated.accept(forClient(error));
        });
    }

    /**
     * Gives an answer that follows from {@link #find} without a transition, once this broker proves that it is still
     * the coordinator. The proof is a record that repeats the id's metadata: a replaced leader cannot replicate it. The
     * id does not become pending, so a fenced producer cannot hold up its successor.
     *
     * @param reply runs on the loop, once, now or later: with {@code answer}, or with an error as for {@link #append}
     */
    void confirm(String id, ErrorCode answer, Consumer<ErrorCode> reply) {
        journal.append(
                List.of(new TransactionRecord(id, find(id))),
                error -> reply.accept(error == ErrorCode.NONE ? answer : forClient(error)));
    }

    private static ErrorCode forClient(ErrorCode error) {
        return error == ErrorCode.MESSAGE_TOO_LARGE || error == ErrorCode.RECORD_LIST_TOO_LARGE
                ? ErrorCode.UNKNOWN_SERVER_ERROR
                : error;
    }

    /** Removes an id. One record per batch: ids may be so long that few of them fit. */
    void remove(String id, Consumer<ErrorCode> onReplicated) {
        journal.append(List.of(new TransactionRecord(id, null)), onReplicated);
    }

    /** Replies when every in-sync replica has all that {@link #find} shows now. */
    void await(Consumer<ErrorCode> onReplicated) {
        journal.awaitReplicated(onReplicated);
    }

    /**
     * The epoch under which this broker leads the partition: leaders refuse markers of coordinators with a lower one.
     */
    int coordinatorEpoch() {
        return journal.leaderEpoch();
    }
}
