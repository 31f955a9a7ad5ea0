package io.moldau.broker.coordinator.group.common;

import io.moldau.broker.coordinator.Journal;
import io.moldau.broker.coordinator.group.record.GroupRecord;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import java.util.List;
import java.util.function.Consumer;

/** One group's access to the journal. Knows whether its records are replicated, so that a quiet group never waits. */
public final class GroupLog {
    private final Journal<GroupRecord> journal;

    /** Counts the appends; what the coordinator has loaded is the first. */
    private long appended = 1;

    private long replicated;

    public GroupLog(Journal<GroupRecord> journal) {
        this.journal = journal;
    }

    /**
     * Appends all records or none.
     *
     * @throws ApiException if the log refuses them
     */
    public void append(List<GroupRecord> records) {
        check(tryAppend(records));
    }

    /** Like {@link #append}, but returns false, and appends nothing, if the records are too many for one batch. */
    public boolean appendIfTheyFit(List<GroupRecord> records) {
        ErrorCode error = tryAppend(records);
        if (GroupErrors.isTooLarge(error)) {
            return false;
        }
        check(error);
        return true;
    }

    /** Like {@link #append}, in as many batches as the log needs; those before a refused one stay. */
    public void appendInParts(List<GroupRecord> records) {
        ErrorCode error = records.isEmpty() ? ErrorCode.NONE : tryAppend(records);
        if (GroupErrors.isTooLarge(error) && records.size() > 1) {
            appendInParts(records.subList(0, records.size() / 2));
            appendInParts(records.subList(records.size() / 2, records.size()));
        } else {
            check(error);
        }
    }

    private ErrorCode tryAppend(List<GroupRecord> records) {
        long number = ++appended;
        ErrorCode[] soFar = {ErrorCode.NONE};
        journal.append(records, error -> {
            soFar[0] = error;
            confirm(number, error);
        });
        return soFar[0];
    }

    private static void check(ErrorCode error) {
        if (GroupErrors.isTooLarge(error)) {
            throw new ApiException(
                    ErrorCode.UNKNOWN_SERVER_ERROR,
                    "a record of the group is larger than max.message.bytes of __consumer_offsets");
        } else if (error != ErrorCode.NONE) {
            throw new ApiException(error, "the coordinator cannot write to its log");
        }
    }

    /** Reports, now or later, when every in-sync replica has the group's records, or the journal's error. */
    public void whenReplicated(Consumer<ErrorCode> reply) {
        if (replicated == appended) {
            reply.accept(ErrorCode.NONE);
            return;
        }
        long number = appended;
        journal.awaitReplicated(error -> {
            confirm(number, error);
            reply.accept(error);
        });
    }

    private void confirm(long number, ErrorCode error) {
        if (error == ErrorCode.NONE) {
            replicated = Math.max(replicated, number);
        }
    }
}
