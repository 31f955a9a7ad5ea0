package io.moldau.broker.coordinator.group.common;

import io.moldau.broker.coordinator.Journal;
import io.moldau.broker.coordinator.group.record.GroupRecord;
import io.moldau.broker.coordinator.group.record.GroupRecord.OffsetTombstone;
import io.moldau.protocol.api.ErrorCode;
import java.util.List;
import java.util.function.Consumer;

/**
 * Appends any number of tombstones, in batches that are small enough for the log. Stops at the first batch that the log
 * refuses; the tombstones before it stay valid.
 */
public final class Tombstones {

    public static final int BATCH = 500;

    private final Consumer<ErrorCode> onReplicated;
    private int unanswered = 1;
    private ErrorCode failure = ErrorCode.NONE;

    private Tombstones(Consumer<ErrorCode> onReplicated) {
        this.onReplicated = onReplicated;
    }

    /**
     * Appends all records, in order.
     *
     * @param onReplicated runs once: with NONE when every in-sync replica has all records, otherwise with the first
     *     error
     */
    public static void append(
            Journal<GroupRecord> journal, List<GroupRecord> records, Consumer<ErrorCode> onReplicated) {
        Tombstones run = new Tombstones(onReplicated);
        for (int from = 0; from < records.size() && run.failure == ErrorCode.NONE; from += BATCH) {
            run.unanswered++;
            journal.append(records.subList(from, Math.min(records.size(), from + BATCH)), run::onAnswer);
        }
        // Counted as one more answer, so that answers during the loop do not complete the run.
        run.onAnswer(ErrorCode.NONE);
    }

    /** How many of the records are tombstones of offsets. */
    public static long countOffsets(List<GroupRecord> records) {
        return records.stream().filter(OffsetTombstone.class::isInstance).count();
    }

    private void onAnswer(ErrorCode error) {
        if (failure == ErrorCode.NONE) {
            failure = error;
        }
        if (--unanswered == 0) {
            onReplicated.accept(failure);
        }
    }
}
