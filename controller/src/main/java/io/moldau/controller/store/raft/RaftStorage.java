package io.moldau.controller.store.raft;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The port to what a member of the quorum must remember over a crash: its vote, its log and its last snapshot.
 *
 * <p>Every method blocks. One thread at a time calls them. Arrays are shared and must not be changed.
 */
@SuppressWarnings("ArrayRecordComponent") // changes are carried, never compared
public interface RaftStorage extends Closeable {

    /** One change of what is stored. */
    sealed interface Change {}

    /** Replaces what the engine remembers about this member and the first members of its quorum. */
    record Identity(byte[] data) implements Change {}

    /** Replaces the current term, and the member that got the vote of that term or {@link #NOBODY}. */
    record Vote(int term, int votedFor) implements Change {
        public static final int NOBODY = -1;
    }

    /** Appends an entry. Its index follows that of the last entry or, without one, of the snapshot; the first is 1. */
    record Entry(long index, int term, byte[] data) implements Change {}

    /** Removes the entries from an index on. The snapshot stays. */
    record Truncation(long fromIndex) implements Change {}

    /**
     * Replaces the snapshot and the entries up to {@code index}. Later entries stay only if the log has the entry with
     * this index and term (Raft, Figure 13).
     */
    record Snapshot(long index, int term, byte[] members, List<byte[]> chunks) implements Change {}

    /**
     * The result of all changes so far.
     *
     * @param identity empty for a new member
     * @param entries those after the snapshot, in order
     */
    record Stored(byte[] identity, Vote vote, @Nullable Snapshot snapshot, List<Entry> entries) {}

    /**
     * Reads what is stored; all of it is durable on return. Called once, before any other method.
     *
     * @throws IOException also if a completed write is damaged: a member that forgets must not take part
     */
    Stored open() throws IOException;

    /**
     * Applies the changes in order. They are durable on return; a crash before that keeps all of them or none.
     *
     * @throws IOException if this write or an earlier one has failed: the member must stop
     * @throws IllegalArgumentException if an index does not fit the log
     */
    void write(List<? extends Change> changes) throws IOException;

    /**
     * Replaces all that is stored by the result of the changes, atomically, and keeps a copy of it for the operator.
     *
     * @return the name of that copy; empty if nothing was stored
     */
    Optional<String> replace(List<? extends Change> changes) throws IOException;
}
